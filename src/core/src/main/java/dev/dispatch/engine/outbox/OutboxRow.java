package dev.dispatch.engine.outbox;

import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.application.NewWorker;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change of a worker in the outbox.
 *
 * @param id 0 until the row is written
 * @param createdAt the time of the call, in epoch milliseconds
 * @param worker the state and first deadline for ENLIST and PUT; null for the other operations
 */
public record OutboxRow(
        long id,
        RosterId roster,
        Operation operation,
        long createdAt,
        String name,
        @Nullable NewWorker worker) {

    /** The methods of {@code OnCommit}. The names are stored. */
    public enum Operation {
        ENLIST,
        PUT,
        RUN,
        TERMINATE;

        /** Empty if this version does not know the name. */
        static Optional<Operation> named(String name) {
            return Stream.of(values()).filter(each -> each.name().equals(name)).findAny();
        }
    }
}
