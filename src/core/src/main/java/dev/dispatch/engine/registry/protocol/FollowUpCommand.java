package dev.dispatch.engine.registry.protocol;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.application.FollowUp;
import dev.dispatch.engine.roster.application.NewWorkers;
import dev.dispatch.engine.roster.application.OutboxRow;
import dev.dispatch.engine.roster.application.OutboxRow.Operation;
import dev.dispatch.engine.roster.application.WorkerRoster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The commands and the query that carry {@linkplain FollowUp follow-ups} to their targets without a store, in the order of their use. */
public interface FollowUpCommand extends WorkerCommand<Integer> {

    /**
     * The next follow-ups for one target. Only the first can be a put, because a put must read its worker first. Only the last can terminate the target.
     *
     * @param endsTarget whether one of these follow-ups or a later one terminates the target
     */
    record Batch(List<FollowUp> followUps, boolean endsTarget) {

        private static final int MAX_SIZE = 100;

        private static Batch startOf(List<FollowUp> all) {
            int size = 1;
            while (size < Math.min(MAX_SIZE, all.size())
                    && !is(Operation.PUT, all.get(size))
                    && !is(Operation.TERMINATE, all.get(size - 1))) {
                size++;
            }
            return new Batch(
                    List.copyOf(all.subList(0, size)), all.stream().anyMatch(each -> is(Operation.TERMINATE, each)));
        }

        private static boolean is(Operation operation, FollowUp followUp) {
            return followUp.row().operation() == operation;
        }
    }

    record Batches(List<Batch> all) {}

    /** Asks the source for one batch for each target. */
    record Find() implements RosterQuery<Batches> {

        private record Target(String kind, String name) {}

        @Override
        public Batches run(Roster roster) {
            Map<Target, List<FollowUp>> byTarget = ((WorkerRoster) roster)
                    .messages()
                    .followUps()
                    .collect(Collectors.groupingBy(
                            each -> new Target(
                                    each.row().roster().kind(), each.row().name()),
                            LinkedHashMap::new,
                            Collectors.toList()));
            return new Batches(byTarget.values().stream().map(Batch::startOf).toList());
        }
    }

    /**
     * Answers how many of these follow-ups the source lacks. A query can see the result of a turn before the backups do, and a failover could still undo that turn.
     * This command changes nothing, but its answer waits for the backups.
     */
    record Verify(Set<UUID> fingerprints) implements FollowUpCommand {

        public static Verify of(Batches found) {
            return new Verify(found.all().stream()
                    .flatMap(batch -> batch.followUps().stream())
                    .map(Verify::fingerprint)
                    .collect(Collectors.toSet()));
        }

        /** Another attempt of the turn gives its follow-ups the same ids, but other times. */
        private static UUID fingerprint(FollowUp followUp) {
            UUID id = followUp.id();
            return new UUID(
                    id.getMostSignificantBits(),
                    id.getLeastSignificantBits() ^ followUp.row().createdAt());
        }

        @Override
        public Integer run(WorkerRoster roster) {
            long present = roster.messages()
                    .followUps()
                    .map(Verify::fingerprint)
                    .filter(fingerprints::contains)
                    .count();
            return fingerprints.size() - (int) present;
        }
    }

    /**
     * Applies the follow-ups of a batch to their target until one must wait, and answers how many are done. Their ids deduplicate them.
     *
     * @param replacement the command for a put whose worker exists; else null
     * @param limit of the mailbox
     */
    record Apply(List<FollowUp> followUps, @Nullable UpdateWorker replacement, int limit, long now)
            implements FollowUpCommand {

        @Override
        public Integer run(WorkerRoster roster) {
            int done = 0;
            for (FollowUp followUp : followUps) {
                if (roster.processedCommands().answerTo(followUp.id(), now) == null && !tryOn(roster, followUp)) {
                    break;
                }
                roster.processedCommands().record(followUp.id(), 1, now);
                done++;
            }
            return done;
        }

        private boolean tryOn(WorkerRoster roster, FollowUp followUp) {
            OutboxRow row = followUp.row();
            WorkerSelection target = WorkerSelection.named(List.of(row.name()));
            switch (row.operation()) {
                case SEND -> {
                    return roster.messages().forward(Objects.requireNonNull(row.message()), row.worker(), limit, now);
                }
                case PUT -> {
                    if (roster.find(row.name()) != null) {
                        return replacement != null && !replacement.isConflict(replacement.run(roster));
                    }
                    enlist(roster, followUp);
                }
                case ENLIST -> enlist(roster, followUp);
                case RUN -> roster.control(followUp.id(), target, WorkerRoster.Control.RUN, now);
                case TERMINATE -> roster.terminate(followUp.id(), target, now);
            }
            return true;
        }

        private void enlist(WorkerRoster roster, FollowUp followUp) {
            roster.enlist(
                    followUp.id(),
                    NewWorkers.of(List.of(Objects.requireNonNull(followUp.row().worker()))),
                    now);
        }

        /** A backup that has missed a change must still apply just what the owner has applied. */
        @Override
        public RosterCommand<Integer> forBackups(Integer done) {
            return done == 0 && replacement != null
                    ? replacement.forBackups(WorkerRoster.UpdateResult.OUTDATED.ordinal())
                    : new Apply(List.copyOf(followUps.subList(0, done)), replacement, Integer.MAX_VALUE, now);
        }

        @Override
        public EntryProcessor<Integer, Roster, @Nullable Integer> operation() {
            return new RefusableOperation(this);
        }
    }

    /** Removes applied follow-ups from their source. Idempotent. */
    record Confirm(List<UUID> ids) implements FollowUpCommand {

        @Override
        public Integer run(WorkerRoster roster) {
            roster.messages().confirmFollowUps(ids);
            return ids.size();
        }
    }
}
