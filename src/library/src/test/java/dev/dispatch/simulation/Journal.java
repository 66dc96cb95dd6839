package dev.dispatch.simulation;

import dev.dispatch.simulation.SimulatedReceivers.Target;
import dev.dispatch.simulation.SimulatedWorkers.Origin;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The attempts that one copy of a shard has committed, as far as they have handled or sent messages. Only the checks
 * use a journal. It follows its shard to other replicas and through the store, so it tells which attempts count after a
 * failover, even if their worker has ended.
 *
 * @param steps the oldest first
 */
record Journal(List<Step> steps) {

    static final Journal EMPTY = new Journal(List.of());

    /**
     * A successful attempt.
     *
     * @param state what the attempt has returned
     * @param message null for a scheduled turn
     */
    record Step(Target worker, Origin state, @Nullable SimulatedMessage message, List<SimulatedMessage> followUps) {}

    Journal plus(Step step) {
        return new Journal(Stream.concat(steps.stream(), Stream.of(step)).toList());
    }

    Stream<SimulatedMessage> handled() {
        return steps.stream().map(Step::message).filter(Objects::nonNull);
    }
}
