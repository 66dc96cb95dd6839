package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.cluster.protocol.UpdateCommand.UpdateWorker;
import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.ShardMail;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.memory.AnswerCodec;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.storeless.FollowUps;
import dev.dispatch.engine.shard.worker.FollowUp;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.OutboxRow.Operation;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The commands and the query that carry {@linkplain FollowUp follow-ups} to their targets without a store, in the order
 * of their use.
 */
public sealed interface FollowUpCommand extends ShardCommand<Integer> {
    @Override
    default AnswerCodec<Integer> answers() {
        return AnswerCodec.COUNT;
    }

    /**
     * The next follow-ups for one target. Only the first can be a put, because a put must read its worker first. Only
     * the last can terminate the target.
     *
     * @param ignoresLimit whether the messages may exceed {@code max-messages}; see {@link FollowUps#ignoresLimit}
     */
    record Batch(List<FollowUp> followUps, boolean ignoresLimit) {

        private static final int MAX_SIZE = 100;

        private static Batch startOf(List<FollowUp> all, boolean ignoresLimit) {
            int size = 1;
            while (size < all.size()
                    && !is(Operation.PUT, all.get(size))
                    && !is(Operation.TERMINATE, all.get(size - 1))) {
                size++;
            }
            return new Batch(List.copyOf(all.subList(0, size)), ignoresLimit);
        }

        private static boolean is(Operation operation, FollowUp followUp) {
            return followUp.row().operation() == operation;
        }
    }

    record Batches(List<Batch> all, List<Message> unchecked, List<Message> awaitingSuccessor) {}

    /** Asks the source for one batch for each target, and for the first messages whose keys the store must check. */
    record Find() implements ShardQuery<Batches> {

        @Override
        public Batches run(Shard shard) {
            ShardMail mail = shard.mail();
            FollowUps queue = mail.followUps();
            return new Batches(
                    queue.firstOfEachTarget(Batch.MAX_SIZE)
                            .map(first -> Batch.startOf(first, queue.ignoresLimit(first.getFirst())))
                            .toList(),
                    mail.unchecked().limit(Batch.MAX_SIZE).toList(),
                    mail.awaitingSuccessor().limit(Batch.MAX_SIZE).toList());
        }
    }

    /**
     * Answers how many of these follow-ups the source lacks. A query can see the result of a turn before the backups
     * do, and a failover could still undo that turn. This command changes nothing, but its answer waits for the
     * backups.
     */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    record Verify(List<UUID> ids, long[] createdAt) implements FollowUpCommand {

        public static Verify of(Batches found) {
            List<FollowUp> all = found.all().stream()
                    .flatMap(batch -> batch.followUps().stream())
                    .toList();
            return new Verify(
                    all.stream().map(FollowUp::id).toList(),
                    all.stream().mapToLong(each -> each.row().createdAt()).toArray());
        }

        @Override
        public Integer run(Shard shard, long now) {
            int missing = 0;
            for (int i = 0; i < createdAt.length; i++) {
                FollowUp present = shard.mail().followUps().find(ids.get(i));
                // Another attempt of the turn gives its follow-ups the same ids, but other times
                missing += present != null && present.row().createdAt() == createdAt[i] ? 0 : 1;
            }
            return missing;
        }
    }

    /**
     * Applies the follow-ups of a batch to their target until one must wait, and answers how many are done. Their ids
     * deduplicate them.
     *
     * @param replacement the command for a put whose worker exists; else null
     * @param limit of the mailbox
     */
    record Apply(List<FollowUp> followUps, @Nullable UpdateWorker replacement, int limit) implements FollowUpCommand {
        @Override
        public Integer run(Shard shard, long now) {
            int done = 0;
            for (FollowUp followUp : followUps) {
                // After the receipt is forgotten, the processed command still stops a late copy
                FollowUps target = shard.mail().followUps();
                boolean isNew = !target.hasReceipt(followUp)
                        && shard.processedCommands().answerTo(followUp.id()) == null;
                if (isNew && !tryOn(shard, followUp, now)) {
                    break;
                }
                shard.processedCommands().record(followUp.id(), 1);
                target.addReceipt(followUp, now);
                done++;
            }
            return done;
        }

        private boolean tryOn(Shard shard, FollowUp followUp, long now) {
            OutboxRow row = followUp.row();
            Selection target = Selection.of(row.name());
            switch (row.operation()) {
                case SEND -> {
                    return shard.mail()
                            .forward(Objects.requireNonNull(row.message()), row.worker(), KeyCheck.NONE, limit, now);
                }
                case PUT -> {
                    if (shard.find(row.name()) != null) {
                        return replacement != null && !replacement.isConflict(replacement.run(shard, now));
                    }
                    enlist(shard, followUp, now);
                }
                case ENLIST -> enlist(shard, followUp, now);
                case RUN, PAUSE, RESUME ->
                    shard.commands()
                            .control(
                                    followUp.id(),
                                    target,
                                    CommandHandler.Control.valueOf(
                                            row.operation().name()),
                                    now);
                case TERMINATE -> shard.terminate(followUp.id(), target, now);
            }
            return true;
        }

        private static void enlist(Shard shard, FollowUp followUp, long now) {
            shard.commands()
                    .enlist(
                            followUp.id(),
                            NewWorkers.of(List.of(
                                    Objects.requireNonNull(followUp.row().worker()))),
                            now);
        }

        /** A backup that has missed a change must still apply just what the owner has applied. */
        @Override
        public ShardCommand<?> forBackups(Integer done) {
            return done == 0 && replacement != null
                    ? replacement.forBackups(CommandHandler.UpdateResult.OUTDATED)
                    : new Apply(List.copyOf(followUps.subList(0, done)), replacement, Integer.MAX_VALUE);
        }
    }

    /** Asks a source for the names and ids of its follow-ups for workers that are being erased. */
    record FindFor(String kind, NameFilter names) implements ShardQuery<Forget> {
        @Override
        public Forget run(Shard shard) {
            return Forget.of(shard.mail().followUps().allFor(kind, names));
        }
    }

    /** Removes applied follow-ups from their source. Idempotent. */
    record Confirm(List<UUID> ids) implements FollowUpCommand {

        @Override
        public Integer run(Shard shard, long now) {
            ids.forEach(shard.mail().followUps()::remove);
            return ids.size();
        }
    }

    /** Removes the receipts of confirmed follow-ups from their targets, which have these names. Idempotent. */
    record Forget(List<String> names, List<UUID> ids) implements FollowUpCommand {

        public static Forget of(List<FollowUp> confirmed) {
            return new Forget(
                    confirmed.stream().map(each -> each.row().name()).toList(),
                    confirmed.stream().map(FollowUp::id).toList());
        }

        @Override
        public Integer run(Shard shard, long now) {
            for (int i = 0; i < ids.size(); i++) {
                shard.mail().followUps().removeReceipt(names.get(i), ids.get(i));
            }
            return ids.size();
        }
    }
}
