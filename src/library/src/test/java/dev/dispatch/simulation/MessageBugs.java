package dev.dispatch.simulation;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.protocol.SendCommand;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.RemovedMessage;
import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.TurnResult;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Plants those of the {@linkplain PlantedBug bugs} that concern messages. */
record MessageBugs(WorkerSimulation world) {

    /** Replaces the command of a call that has arrived at the owner. */
    ShardCommand<?> tamper(ShardCommand<?> command, Shard shard) {
        if (!(command instanceof SendCommand.Send send)) {
            return command;
        }
        Integer answer = shard.processedCommands().answerTo(send.command());
        boolean isForgotten = answer != null
                && world.bug
                        == (send.isConflict(send.answers().decode(answer))
                                ? PlantedBug.REFUSAL_IS_FORGOTTEN
                                : PlantedBug.SEND_IS_FORGOTTEN);
        return new SendCommand.Send(
                isForgotten ? world.newId() : send.command(),
                send.message(),
                send.initial(),
                send.key(),
                world.bug == PlantedBug.SEND_IGNORES_LIMIT ? Integer.MAX_VALUE : send.limit());
    }

    /** Replaces what the backup runs after the owner has run this command. */
    @SuppressWarnings("unchecked") // nobody reads the answer of a backup
    <R extends @Nullable Object> @Nullable EntryProcessor<Integer, Shard, R> tamperBackup(
            @Nullable EntryProcessor<Integer, Shard, R> replay, Object command) {
        return world.bug == PlantedBug.BACKUP_CHECKS_LIMIT
                        && (Object) replay instanceof ShardCommand.Timed<?> timed
                        && !timed.isAwaited()
                        && timed.command() instanceof SendCommand.Accept
                ? new ShardCommand.Timed<>((ShardCommand<R>) command, timed.wallTime(), timed.clusterTime(), false)
                : replay;
    }

    /** Replaces the result of a message before it is sent. */
    TurnResult tamper(TurnResult result) {
        TurnResult.Outcome outcome = result.outcome();
        Deadline next = result.next();
        Deadline later = Deadline.chosen(world.time.now() + 1_000, next.schedule());
        if (world.bug == PlantedBug.MESSAGE_IS_NOT_RETRIED && outcome == TurnResult.Outcome.FAILED) {
            outcome = TurnResult.Outcome.GAVE_UP;
        } else if (world.bug == PlantedBug.MESSAGE_IS_RETRIED_FOREVER && outcome == TurnResult.Outcome.GAVE_UP) {
            outcome = TurnResult.Outcome.FAILED;
            next = later;
        } else if (world.bug == PlantedBug.MESSAGE_DELAYS_THE_TURN && outcome == TurnResult.Outcome.COMPLETED) {
            next = later;
        }
        TurnResult.Effects effects = result.effects();
        if (world.bug == PlantedBug.PIPELINE_IS_NOT_REPORTED && effects != null) {
            effects = new TurnResult.Effects(effects.followUps(), effects.key(), effects.successor());
        }
        return new TurnResult(
                result.name(),
                result.token(),
                result.turnKey(),
                result.state(),
                next,
                result.failure(),
                outcome,
                result.tookMillis(),
                result.trace(),
                result.cause(),
                effects);
    }

    /** Replaces the answer to a poll. */
    Poll.Answer tamper(Poll.Answer answer) {
        return world.bug != PlantedBug.UNSAVED_KEY_IS_IGNORED
                ? answer
                : new Poll.Answer(
                        answer.due().stream().map(MessageBugs::withoutRepeat).toList(),
                        answer.revoked(),
                        answer.nextTurnAt(),
                        answer.nextCallAt(),
                        answer.waitingSince(),
                        answer.hasSuspect(),
                        answer.awaitsSave(),
                        answer.recordedAt(),
                        answer.isAtRecordedOwner(),
                        answer.events(),
                        answer.pipelines());
    }

    private static WorkerSnapshot withoutRepeat(WorkerSnapshot worker) {
        WorkerEntry entry = worker.entry();
        WorkerEntry.Attempt given = Objects.requireNonNull(entry.attempt());
        WorkerEntry.Attempt attempt = new WorkerEntry.Attempt(
                given.token(),
                given.turnKey(),
                given.process(),
                given.instance(),
                given.dueAt(),
                given.since(),
                given.trace(),
                given.message(),
                null);
        WorkerEntry changed = new WorkerEntry(
                entry.state(),
                entry.version(),
                entry.lastDueAt(),
                entry.tookMillis(),
                entry.holds(),
                entry.runs(),
                entry.waitReason(),
                entry.crashes(),
                entry.failure(),
                attempt,
                entry.schedule(),
                entry.plannedAt(),
                entry.edit(),
                entry.pendingEnlist(),
                entry.history());
        return new WorkerSnapshot(
                worker.name(), changed, worker.enlistedAt(), worker.turns(), worker.nextTurnAt(), 0, null);
    }

    /** Replaces a checkpoint before its commit is sent. */
    ShardCheckpoint tamper(ShardCheckpoint checkpoint) {
        ShardCheckpoint.Mail mail = checkpoint.mail();
        PlantedBug bug = world.bug;
        if (bug == PlantedBug.FOLLOW_UP_PRECEDES_SAVE) {
            mail.followUps().forEach(world.database.rows::addToOutbox);
        } else if (bug == PlantedBug.REPLY_PRECEDES_SAVE) {
            world.instances.forEach(instance -> instance.acknowledgments.receive(checkpoint.acknowledgments().stream()
                    .filter(each -> each.reply() != null && each.caller().equals(instance.process))
                    .toList()));
        }
        List<Envelope> messages = new ArrayList<>(mail.messages());
        List<RemovedMessage> removed =
                new ArrayList<>(bug == PlantedBug.REMOVAL_IS_NOT_SAVED ? List.of() : mail.removed());
        if (bug == PlantedBug.DEAD_LETTER_IS_DELETED) {
            messages.stream()
                    .filter(Envelope::isDead)
                    .forEach(dead -> removed.add(new RemovedMessage(dead.name(), dead.id())));
            messages.removeIf(Envelope::isDead);
        } else if (bug == PlantedBug.LOAD_REVERSES_MAILBOX) {
            messages.replaceAll(each -> new Envelope(
                    each.message(),
                    -each.position(),
                    each.status(),
                    each.dueAt(),
                    each.attempts(),
                    each.failingSince(),
                    each.failure()));
        }
        boolean lacksFollowUps = bug == PlantedBug.FOLLOW_UP_IS_NOT_SAVED || bug == PlantedBug.FOLLOW_UP_PRECEDES_SAVE;
        return new ShardCheckpoint(
                checkpoint.from(),
                checkpoint.to(),
                checkpoint.workers(),
                checkpoint.isFull(),
                checkpoint.skipped(),
                checkpoint.receipts(),
                new ShardCheckpoint.Mail(
                        messages,
                        removed,
                        bug == PlantedBug.KEY_IS_NOT_SAVED ? List.of() : mail.keys(),
                        lacksFollowUps ? List.of() : mail.followUps(),
                        mail.erasures()),
                checkpoint.acknowledgments());
    }
}
