package dev.dispatch.engine.outbox;

import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.RosterId;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A change of a worker in the outbox.
 *
 * @param id 0 until the row is written
 * @param createdAt the time of the call, in epoch milliseconds
 * @param worker its name and, to enlist or put it, its state and first deadline
 */
public record OutboxRow(long id, RosterId roster, Operation operation, long createdAt, Result worker) {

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
