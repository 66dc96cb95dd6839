package dev.dispatch.simulation;

import dev.dispatch.simulation.SimulatedMessage.Behavior;
import dev.dispatch.simulation.SimulatedWorkers.Role;
import dev.dispatch.simulation.SimulatedWorkers.State;
import dev.dispatch.worker.MessageRejectedException;
import dev.dispatch.worker.Turn;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The workers of a simulation that take messages. They also take scheduled turns, and send follow-ups from both kinds
 * of attempts.
 */
final class SimulatedReceivers {

    /** How a receiver begins and ends; also its name. */
    enum Target {
        /** A message creates it, and it never ends. */
        STEADY(Role.FREQUENT),
        /** A message creates it, also after it has finished or was terminated. */
        REVIVING(Role.ONCE),
        /** Refuses messages unless it is enlisted. */
        ENLISTED(Role.FINISHING);

        /** Gives it its schedule. */
        final Role role;

        Target(Role role) {
            this.role = role;
        }

        boolean mayEnd() {
            return this != STEADY;
        }
    }

    private static final List<String> NAMES =
            Stream.of(Target.values()).map(Target::name).toList();

    private final WorkerSimulation world;

    SimulatedReceivers(WorkerSimulation world) {
        this.world = world;
    }

    static boolean has(String name) {
        return NAMES.contains(name);
    }

    @Nullable
    State initial(SimulatedInstance instance, String name) {
        return has(name) && Target.valueOf(name) != Target.ENLISTED
                ? world.workers.first(instance, Target.valueOf(name).role)
                : null;
    }

    /** Runs one attempt; {@code message} is null for a scheduled turn. */
    State take(SimulatedInstance instance, State state, @Nullable SimulatedMessage message, Turn turn)
            throws InterruptedException {
        Target self = Target.valueOf(turn.name());
        world.turns.began(instance, turn, world.workers.origin(state), message);
        if (world.workers.snoozes(instance, turn)) {
            return state;
        }
        List<SimulatedMessage> followUps = world.senders.followUp(instance, self, turn);
        Behavior behavior = message == null ? behaviorOfTurn(self) : message.behavior;
        boolean misbehaves = behavior == Behavior.FLAKY && !world.haveFaultsEnded && world.random.nextBoolean();
        if (world.random.nextInt(5) == 0) {
            world.time.sleepInterruptibly(misbehaves && message != null ? 60_000 : world.random.nextInt(100));
        }
        world.time.sleepUntil(instance::responds);
        boolean isInterrupted = Thread.interrupted();
        boolean fails = misbehaves || behavior == Behavior.POISON;
        world.turns.ended(instance, turn, !isInterrupted && !fails && behavior != Behavior.REJECTED);
        if (isInterrupted) {
            throw new InterruptedException();
        } else if (behavior == Behavior.REJECTED) {
            throw new MessageRejectedException("Not welcome");
        } else if (fails) {
            if (message == null || behavior == Behavior.POISON) {
                turn.retryAfter(Duration.ofMillis(20)); // ten backoffs would outlast the schedule
            }
            throw new IllegalStateException("Out of order");
        } else if (behavior == Behavior.FINISHES && self.mayEnd()) {
            turn.finish();
        }
        State next = world.workers.next(instance, state, turn);
        if (message != null || !followUps.isEmpty()) {
            world.journals.offer(new Journal.Step(self, world.workers.origin(next), message, followUps));
        }
        return next;
    }

    private Behavior behaviorOfTurn(Target self) {
        return world.random.nextInt(8) > 0 ? Behavior.SUCCEEDS : self.mayEnd() ? Behavior.FINISHES : Behavior.FLAKY;
    }
}
