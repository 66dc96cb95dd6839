package dev.dispatch.simulation;

import dev.dispatch.simulation.SimulatedReceivers.Target;
import dev.dispatch.simulation.SimulatedWorkers.Origin;
import dev.dispatch.simulation.SimulatedWorkers.State;
import dev.dispatch.worker.WorkerMessage;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One message of a simulation, and what its sender and its receiver have seen of it. */
final class SimulatedMessage {

    /** What the product carries. */
    record Payload(int number, @Nullable String key) implements WorkerMessage<State> {
        @Override
        public @Nullable String idempotencyKey() {
            return key;
        }
    }

    enum Way {
        SEND,
        CALL,
        ON_COMMIT,
        AFTER_TURN
    }

    /** What the receiver does with the message. */
    enum Behavior {
        SUCCEEDS,
        /** Fails or hangs in some attempts. */
        FLAKY,
        /** Fails in each attempt. */
        POISON,
        REJECTED,
        FINISHES
    }

    /** What the sender was told. */
    enum Answer {
        UNKNOWN,
        ACKNOWLEDGED,
        /** Nothing has changed. */
        REFUSED,
        /** A call has thrown the failure of its message. */
        FAILED
    }

    /** Grows with each message of the simulation. */
    final int number;

    final String sender;
    final Way way;
    final Target target;
    final @Nullable String key;
    final Behavior behavior;

    /** Equal for messages with the same target and key, and else unique. */
    final String identity;

    Answer answer = Answer.UNKNOWN;
    boolean wasInOutage;

    /** The state that a call has returned. */
    @Nullable
    Origin returned;

    SimulatedMessage(int number, String sender, Way way, Target target, @Nullable String key, Behavior behavior) {
        this.number = number;
        this.sender = sender;
        this.way = way;
        this.target = target;
        this.key = key;
        this.behavior = behavior;
        this.identity = target + "/" + Objects.requireNonNullElse(key, number);
    }

    Payload payload() {
        return new Payload(number, key);
    }

    /** Whether the sender has gone through the outbox or a follow-up, instead of talking to the shard. */
    boolean isRelayed() {
        return way == Way.ON_COMMIT || way == Way.AFTER_TURN;
    }

    boolean sharesKeyWith(SimulatedMessage other) {
        return identity.equals(other.identity) && number != other.number;
    }

    /** Order holds for one sender that uses one way, unless the outcome of the earlier message is unknown. */
    boolean mustPrecede(SimulatedMessage other) {
        return number < other.number
                && target == other.target
                && way == other.way
                && sender.equals(other.sender)
                && (isRelayed() || answer == Answer.ACKNOWLEDGED);
    }

    @Override
    public String toString() {
        return "m%d (%s by %s to %s%s, %s, %s)"
                .formatted(number, way, sender, target, key == null ? "" : ", key " + key, behavior, answer);
    }
}
