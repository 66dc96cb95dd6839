package dev.dispatch.simulation;

import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.state.MessageCodec;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.turn.TurnInternals;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.simulation.SimulatedMessage.Payload;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** The application of a simulation. Each state is unique, and knows the one that it was made from. */
final class SimulatedWorkers {
    static final String KIND = "simulated";

    static final long CRON_MILLIS = 3_000;

    /** Enough to pause a worker that ends the only instance, whose first crash nobody counts. */
    private static final int MAX_KILLED = 4;

    private static final Schedule RARE_IN_NEWER_VERSION = Schedule.every(Duration.ofSeconds(15));
    static final StateCodec<State> CODEC =
            new StateCodec<>(JsonMapper.shared(), JsonMapper.shared().constructType(State.class));

    private static final MessageCodec MESSAGES = MessageCodec.of(JsonMapper.shared(), Payload.class);

    /** How a worker behaves; also its name. */
    enum Role {
        FREQUENT(Schedule.every(Duration.ofMillis(500))),
        RARE(Schedule.every(Duration.ofSeconds(40))),
        ONCE(Schedule.once()),
        /** One turn, which takes seconds. */
        SLOW(Schedule.once()),
        CRON(Schedule.cron("*/3 * * * * *", ZoneOffset.UTC)),
        FAILING(Schedule.every(Duration.ofSeconds(2))),
        /** Often hangs until it is interrupted. */
        HANGING(Schedule.every(Duration.ofSeconds(5))),
        /** Often hangs, and ignores the interrupt for a while. */
        STUCK(Schedule.every(Duration.ofSeconds(10))),
        FINISHING(Schedule.every(Duration.ofSeconds(1))),
        /** Ends its process. */
        KILLER(Schedule.once());

        @SuppressWarnings("ImmutableEnumChecker") // it is immutable
        final Schedule schedule;

        Role(Schedule schedule) {
            this.schedule = schedule;
        }
    }

    /** {@code stamp} is the place of its {@link Origin}. */
    record State(Role role, int stamp) {}

    /**
     * How a state was made.
     *
     * @param token of the attempt; null for an update or a new worker
     * @param dueAt of the turn; else the same as {@code at}
     * @param nextCronAt when the next turn is due if the worker follows cron
     */
    record Origin(
            int stamp, @Nullable Origin parent, @Nullable Long token, long at, long dueAt, long nextCronAt) {
        /** The stamp of the state with which the worker was enlisted. */
        int first() {
            return parent == null ? stamp : parent.first();
        }

        @Override
        public String toString() {
            return "#" + stamp;
        }

        boolean isFrom(@Nullable Long attempt) {
            return token != null && token.equals(attempt);
        }

        boolean follows(Origin other) {
            return stamp == other.stamp || (parent != null && stamp > other.stamp && parent.follows(other));
        }
    }

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final List<Origin> origins = new ArrayList<>();
    private int killed;

    SimulatedWorkers(WorkerSimulation world) {
        this.world = world;
        this.time = world.time;
    }

    Origin origin(WorkerSnapshot worker) {
        return origins.get(stamp(worker));
    }

    static int stamp(WorkerSnapshot worker) {
        return number(worker.entry().state());
    }

    /** The only number in some JSON, outside its strings. A parser would be much slower. */
    static int number(byte[] json) {
        int number = 0;
        boolean isInString = false;
        for (byte each : json) {
            isInString ^= each == '"';
            number = !isInString && Character.isDigit(each) ? 10 * number + each - '0' : number;
        }
        return number;
    }

    static String describe(@Nullable WorkerSnapshot worker) {
        if (worker == null) {
            return "none";
        }
        WorkerEntry entry = worker.entry();
        return "%s #%d (enlisted %d, turns %d, next %d, version %d, held %d, losses %d%s%s%s)"
                .formatted(
                        worker.name(),
                        stamp(worker),
                        worker.enlistedAt(),
                        worker.turns(),
                        worker.nextTurnAt(),
                        entry.version(),
                        entry.heldUntil(),
                        entry.crashes(),
                        entry.paused() ? ", paused" : "",
                        entry.attempt() == null
                                ? ""
                                : ", runs at " + entry.attempt().process(),
                        worker.isAlive() ? "" : ", ended");
    }

    Origin origin(State state) {
        return origins.get(state.stamp());
    }

    /**
     * The states that one commit makes, if it leads from {@code old} to {@code last}; the oldest first. Only a pipeline
     * makes several, and they all come from one attempt.
     */
    List<Origin> committedTogether(Origin old, Origin last) {
        List<Origin> states = new ArrayList<>(List.of(last));
        for (Origin state = last.parent();
                world.isPipelined && state != null && state.stamp() > old.stamp() && state.isFrom(last.token());
                state = state.parent()) {
            states.add(0, state);
        }
        return states;
    }

    State first(SimulatedInstance instance, Role role) {
        return state(role, null, null, time.now(), nextCronAt(instance));
    }

    State updated(State state) {
        return state(
                state.role(), origin(state), null, time.now(), origin(state).nextCronAt());
    }

    State next(SimulatedInstance instance, State state, Turn turn) {
        return state(
                state.role(),
                origin(state),
                TurnInternals.token(turn),
                turn.dueAt().toEpochMilli(),
                nextCronAt(instance));
    }

    private State state(Role role, @Nullable Origin parent, @Nullable Long token, long dueAt, long nextCronAt) {
        origins.add(new Origin(origins.size(), parent, token, time.now(), dueAt, nextCronAt));
        return new State(role, origins.size() - 1);
    }

    private static long nextCronAt(SimulatedInstance instance) {
        return (instance.clock.millis() / CRON_MILLIS + 1) * CRON_MILLIS;
    }

    WorkerKind<State> kind(SimulatedInstance instance) {
        boolean isNewer = instance.process.getLeastSignificantBits() % 2 == 0;
        Worker<State> worker = new Receiver<State, Payload>() {
            @Override
            public State turn(State state, Turn turn) throws InterruptedException {
                time.requireRunning();
                if (instance.isAlive && SimulatedCustomers.has(turn.name())) {
                    return world.customers.take(instance, state, null, turn);
                }
                if (instance.isAlive && SimulatedTransactions.has(turn.name())) {
                    return world.transactions.turn(instance, state, turn);
                }
                if (instance.isAlive && SimulatedReceivers.has(turn.name())) {
                    return world.receivers.take(instance, state, null, turn);
                }
                return instance.isAlive ? take(instance, state, turn) : state;
            }

            @Override
            public State receive(State state, Payload payload, Turn turn) throws InterruptedException {
                time.requireRunning();
                if (SimulatedCustomers.has(turn.name())) {
                    return instance.isAlive ? world.customers.take(instance, state, payload, turn) : state;
                }
                SimulatedMessage message = world.senders.all.get(payload.number());
                return instance.isAlive ? world.receivers.take(instance, state, message, turn) : state;
            }

            @Override
            public @Nullable State initial(String name) {
                return world.receivers.initial(instance, name);
            }

            @Override
            public Schedule schedule(State state) {
                return isNewer && state.role() == Role.RARE
                        ? RARE_IN_NEWER_VERSION
                        : world.customers.deadlines.getOrDefault(state, state.role().schedule);
            }
        };
        WorkerKind<State> kind = new WorkerKind<>(KIND, () -> worker, CODEC, world.scenario.settings());
        return world.scenario.targets().isEmpty()
                ? kind
                : kind.withMessages(MESSAGES).annotated(world.isPipelined, true);
    }

    /** Ends some attempts by a snooze, right after they have begun. */
    boolean snoozes(SimulatedInstance instance, Turn turn) {
        boolean snoozes = world.erasesAndSnoozes && !world.haveFaultsEnded && world.random.nextInt(6) == 0;
        if (snoozes) {
            turn.snooze(Duration.ofMillis(world.random.nextInt(500)));
            world.turns.ended(instance, turn, false);
        }
        return snoozes;
    }

    private State take(SimulatedInstance instance, State state, Turn turn) throws InterruptedException {
        world.turns.began(instance, turn, origin(state), null);
        if (state.role() != Role.KILLER && snoozes(instance, turn)) {
            return state;
        }
        boolean misbehaves = !world.haveFaultsEnded && world.random.nextBoolean();
        switch (state.role()) {
            case SLOW -> time.sleepInterruptibly(world.random.nextInt(2_500));
            case HANGING -> time.sleepInterruptibly(misbehaves ? 60_000 : 10);
            case STUCK -> time.sleep(misbehaves ? world.random.nextInt(8_000) : 10);
            case KILLER -> {
                if (!world.haveFaultsEnded && ++killed <= MAX_KILLED) {
                    world.faults.crash(instance);
                }
            }
            default -> {
                if (world.random.nextInt(4) == 0) {
                    time.sleepInterruptibly(world.random.nextInt(400));
                }
            }
        }
        time.sleepUntil(instance::responds);
        boolean isInterrupted = Thread.interrupted() && state.role() != Role.STUCK;
        boolean fails = misbehaves && (state.role() == Role.FAILING || world.random.nextInt(20) == 0);
        world.turns.ended(instance, turn, !isInterrupted && !fails);
        if (isInterrupted) {
            throw new InterruptedException();
        } else if (fails) {
            throw new IllegalStateException("Out of order");
        } else if (state.role() == Role.FINISHING && world.random.nextInt(4) == 0) {
            turn.finish();
        }
        return next(instance, state, turn);
    }
}
