package dev.dispatch.bench.messages;

import java.util.List;
import java.util.stream.Stream;

/**
 * What instances have measured in a window.
 *
 * @param messages how many the load has sent, without the occasional calls to other workers
 * @param nanos how long these messages took
 * @param waitMicros the duration of each measured call or transaction
 */
public record Outcome(long messages, long nanos, List<Long> waitMicros) {

    /** Adds the outcome of another instance in the same window. */
    public Outcome beside(Outcome other) {
        return new Outcome(messages + other.messages, Math.max(nanos, other.nanos), waitsWith(other));
    }

    /** Adds the outcome of later work. */
    Outcome then(Outcome next) {
        return new Outcome(messages + next.messages, nanos + next.nanos, waitsWith(next));
    }

    private List<Long> waitsWith(Outcome other) {
        return Stream.concat(waitMicros.stream(), other.waitMicros.stream()).toList();
    }
}
