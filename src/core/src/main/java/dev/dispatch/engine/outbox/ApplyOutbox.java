package dev.dispatch.engine.outbox;

import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.OutboxReceipt;
import dev.dispatch.engine.roster.application.Mark;
import dev.dispatch.engine.roster.application.WorkerRoster;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies rows of the outbox, one of each name, and answers the ids of those that must wait; see {@link WorkerRoster#applyOutboxRow}.
 */
public record ApplyOutbox(Mark from, List<Change> changes, long now) implements WorkerCommand<long[]> {

    /** Any answer of a command. */
    public static final int ANY = -1;

    /**
     * What a row asks for.
     *
     * @param command null if the sender cannot apply the row, which then waits
     * @param expected the answer of the command if the row is done
     */
    public record Change(
            OutboxReceipt row, @Nullable RosterCommand<Integer> command, int expected, boolean isFollowed) {

        private boolean tryOn(WorkerRoster roster) {
            return command != null && (command.run(roster) == expected || expected == ANY);
        }
    }

    @Override
    public long[] run(WorkerRoster roster) {
        LongStream.Builder waiting = LongStream.builder();
        for (Change change : changes) {
            if (!roster.applyOutboxRow(change.row(), from, () -> change.tryOn(roster), change.isFollowed(), now)) {
                waiting.add(change.row().id());
            }
        }
        return waiting.build().toArray();
    }
}
