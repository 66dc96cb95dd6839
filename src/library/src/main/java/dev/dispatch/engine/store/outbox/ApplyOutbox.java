package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.Mark;
import dev.dispatch.engine.model.OutboxHandler;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.roster.OutboxReceipt;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Applies rows of the outbox, and answers the ordinal of a {@link Result} for each; see {@link WorkerRoster#applyOutboxRow}. */
public record ApplyOutbox(Mark from, List<Change> changes, long now, long clusterTime)
        implements WorkerCommand<long[]> {

    /** Any answer of a command. */
    public static final int ANY = -1;

    public enum Result {
        WAITING,
        /** The row was applied before, and no save has deleted it yet. */
        REPEATED,
        APPLIED
    }

    /**
     * What a row asks for.
     *
     * @param previous the row of the same worker that must be applied first; null if the outbox has none. So a backup that has missed
     *     a command keeps the order
     * @param command null if the sender cannot apply the row, which then waits
     * @param expected the answer of the command if the row is done
     * @param releasesWorker whether the worker takes turns while this row waits, because the row waits for room
     */
    public record Change(
            OutboxReceipt row,
            @Nullable OutboxReceipt previous,
            @Nullable RosterCommand<Integer> command,
            int expected,
            boolean releasesWorker,
            boolean isFollowed) {

        private boolean tryOn(WorkerRoster roster) {
            return command != null && (command.run(roster) == expected || expected == ANY);
        }
    }

    @Override
    public long[] run(WorkerRoster roster) {
        roster.setTime(now, clusterTime);
        long[] results = new long[changes.size()];
        // A row that commits late can wait before applied ones, so the check of the previous row is not enough
        Set<String> blocked = new HashSet<>();
        for (int index = 0; index < results.length; index++) {
            Change change = changes.get(index);
            Result result = blocked.contains(change.row().name()) ? Result.WAITING : apply(change, roster);
            if (result == Result.WAITING) {
                blocked.add(change.row().name());
            }
            results[index] = result.ordinal();
        }
        return results;
    }

    private Result apply(Change change, WorkerRoster roster) {
        OutboxHandler outbox = roster.outbox();
        if (change.previous() != null && !outbox.hasApplied(change.previous())) {
            return Result.WAITING;
        }
        Result success = outbox.hasApplied(change.row()) ? Result.REPEATED : Result.APPLIED;
        BooleanSupplier attempt = () -> change.tryOn(roster);
        boolean isApplied = change.releasesWorker()
                ? outbox.applyMessage(change.row(), from, attempt, change.isFollowed(), now)
                : roster.applyOutboxRow(change.row(), from, attempt, change.isFollowed(), now);
        return isApplied ? success : Result.WAITING;
    }
}
