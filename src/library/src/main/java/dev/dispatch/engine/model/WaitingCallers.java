package dev.dispatch.engine.model;

import dev.dispatch.engine.model.SaveLog.Change;
import dev.dispatch.engine.model.value.Acknowledgment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The callers that wait until the store has their changes of a roster. They are not replicated. After a failover, a
 * caller repeats its call at the new owner, so its answer and its acknowledgment come from the same replica.
 */
final class WaitingCallers {
    /** {@code number} is that of the mark after the call, and {@code names} selects the workers of the call. */
    private record Caller(UUID process, long ticket, long number, Supplier<Predicate<String>> names) {}

    private final List<Caller> callers = new ArrayList<>();

    void add(UUID process, long ticket, long number, Supplier<Predicate<String>> names) {
        callers.add(new Caller(process, ticket, number, names));
    }

    /** Removes the callers that the checkpoint with this number has acknowledged. */
    void removeSaved(long number) {
        callers.removeIf(caller -> caller.number() < number);
    }

    /** What the callers are told after a save that leaves out these rejected workers. */
    List<Acknowledgment> acknowledgments(Collection<Change> rejected) {
        return callers.stream()
                .map(caller -> new Acknowledgment(caller.process(), caller.ticket(), rejection(caller, rejected)))
                .toList();
    }

    private static String rejection(Caller caller, Collection<Change> rejected) {
        if (rejected.isEmpty()) {
            return ""; // spares decoding the names of the call
        }
        Predicate<String> isOfCall = caller.names().get();
        return rejected.stream()
                .filter(change -> isOfCall.test(change.name()))
                .findFirst()
                .map(change -> "%s (%s)".formatted(change.name(), change.rejection()))
                .orElse("");
    }
}
