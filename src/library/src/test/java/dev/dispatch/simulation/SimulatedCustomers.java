package dev.dispatch.simulation;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.storeless.MailSnapshot;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.tables.SimulatedRows;
import dev.dispatch.simulation.SimulatedMessage.Behavior;
import dev.dispatch.simulation.SimulatedMessage.Payload;
import dev.dispatch.simulation.SimulatedMessage.Way;
import dev.dispatch.simulation.SimulatedReceivers.Target;
import dev.dispatch.simulation.SimulatedWorkers.Role;
import dev.dispatch.simulation.SimulatedWorkers.State;
import dev.dispatch.worker.MailboxFullException;
import dev.dispatch.worker.MessageRejectedException;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives workers a state, messages, dead letters, keys and waiting changes, and erases them. Checks that nothing of them
 * is left or comes back, and that a new worker of the same name stays. Each customer has a name of its own, and the
 * other invariants leave these workers out.
 */
final class SimulatedCustomers {
    /** Stands for each message of a customer, and is in no census. */
    static final SimulatedMessage ANY_MESSAGE =
            new SimulatedMessage(-1, "customers", Way.SEND, Target.REVIVING, null, Behavior.SUCCEEDS);

    private static final String PREFIX = "customer-";
    private static final int REJECTED = 1;
    private static final int FAILING = 2;
    private static final int NO_NAMESAKE = -1;

    private final WorkerSimulation world;

    /** The names whose erasure has returned, each with the stamp of the worker that was enlisted afterwards. */
    private final Map<String, Integer> erased = new TreeMap<>();

    /** The names whose new worker is acknowledged. */
    private final List<String> namesakes = new ArrayList<>();

    /** The first states that have a deadline instead of the schedule of their role. */
    final Map<State, Schedule> deadlines = new HashMap<>();

    private int customers;
    private int keys;

    SimulatedCustomers(WorkerSimulation world) {
        this.world = world;
    }

    static boolean has(String name) {
        return name.startsWith(PREFIX);
    }

    /** Begins the life of a customer, unless the last one is still under way. */
    void begin() {
        world.senders.run("customers", instance -> live(instance, PREFIX + customers++));
    }

    private void live(SimulatedInstance instance, String name) {
        Role role = world.any(List.of(Role.ONCE, Role.FREQUENT));
        State first = world.workers.first(instance, role);
        if (role == Role.ONCE) {
            deadlines.put(first, Schedule.at(Instant.ofEpochMilli(instance.clock.millis() + 300)));
        }
        // A call with an unknown outcome may rightly take effect after the erasure
        boolean isKnown = call(instance, workers -> workers.enlist(name, first));
        for (int left = world.random.nextInt(6); left > 0 && isKnown; left--) {
            isKnown = call(instance, workers -> change(instance, workers, name));
            instance.sleep(world.random.nextBoolean() ? 0 : world.random.nextInt(300));
        }
        world.log("%s erases %s", instance, name);
        boolean isFirstTry = call(instance, workers -> workers.erase(name));
        if ((isFirstTry || call(instance, workers -> workers.erase(name))) && isKnown) {
            world.log("%s has erased %s", instance, name);
            erased.put(name, NO_NAMESAKE);
            checkStore();
            if (world.guarantees.keepsAttemptsApart(name)) {
                world.owned(world.key(name)).forEach(replica -> check(name, replica));
            }
            // A late copy of a failed erasure may rightly hit the new worker
            if (isFirstTry && world.random.nextBoolean()) {
                enlistNamesake(instance, name);
            }
        }
    }

    private void change(SimulatedInstance instance, Workers<State> workers, String name) {
        switch (world.random.nextInt(6)) {
            case 0 -> workers.pause(name);
            case 1 -> workers.terminate(name);
            case 2, 3 -> {
                if (world.scenario.hasStore()) {
                    commitPut(instance, name);
                }
            }
            default -> {
                if (!world.scenario.targets().isEmpty()) {
                    workers.send(name, new Payload(world.random.nextInt(3), "key " + keys++));
                }
            }
        }
    }

    private void commitPut(SimulatedInstance instance, String name) {
        long now = instance.clock.millis();
        State state = world.workers.first(instance, Role.ONCE);
        NewWorker worker = new NewWorker(
                name,
                SimulatedWorkers.CODEC.write(state),
                instance.kind.timing(state).afterEnlistment(now, 0));
        ShardId shard = new ShardId(SimulatedWorkers.KIND, world.key(name));
        OutboxRow row = new OutboxRow(
                world.database.rows.nextOutboxId(), shard, OutboxRow.Operation.PUT, now, name, worker, null);
        world.log("PUT of %s with #%d commits", name, state.stamp());
        world.database.rows.outbox.put(row.id(), row);
        world.transactions.wakeRelays(List.of(row));
    }

    private void enlistNamesake(SimulatedInstance instance, String name) {
        State state = world.workers.first(instance, Role.ONCE);
        erased.put(name, state.stamp());
        if (call(instance, workers -> workers.enlist(name, state))) {
            namesakes.add(name);
        }
    }

    /** Returns false if the outcome is unknown. */
    private boolean call(SimulatedInstance instance, Consumer<Workers<State>> call) {
        try {
            call.accept(instance.workers());
        } catch (NoSuchElementException | MailboxFullException e) {
            world.log("%s is refused: %s", instance, e.getMessage());
        } catch (WorkersUnavailableException e) {
            world.log("%s fails: %s", instance, e.getMessage());
            return false;
        }
        return true;
    }

    /** Takes a turn or handles a message. Its follow-up would bring the worker back if it survived the erasure. */
    State take(SimulatedInstance instance, State state, @Nullable Payload message, Turn turn) {
        instance.sleep(world.random.nextBoolean() ? 0 : world.random.nextInt(500));
        if (message != null && message.number() == REJECTED) {
            throw new MessageRejectedException("Not welcome");
        }
        if (message != null && message.number() == FAILING && turn.attempt() < 3) {
            throw new IllegalStateException("Out of order");
        }
        if (!world.isQuiet && state.stamp() != erased.getOrDefault(turn.name(), NO_NAMESAKE)) {
            instance.workers().afterTurn(turn).enlist(turn.name(), world.workers.first(instance, Role.CRON));
        }
        return state;
    }

    /** Follows each attempt to save, so it also covers a crash of all instances at any time. */
    void checkStore() {
        if (!world.scenario.hasStore() || !world.guarantees.keepsCommits()) {
            return;
        }
        SimulatedRows rows = world.database.rows;
        erased.keySet()
                .forEach(name -> require(
                        name,
                        "the store",
                        Stream.of(
                                Stream.ofNullable(rows.worker(name)).filter(this::isErased),
                                rows.outbox.values().stream()
                                        .filter(row -> row.name().equals(name)),
                                rows.mail
                                        .messages()
                                        .filter(envelope -> envelope.name().equals(name)),
                                rows.mail.keys().filter(key -> key.name().equals(name)))));
    }

    /** The cluster must have recovered. */
    void checkEnd() {
        for (String name : erased.keySet()) {
            if (world.scenario.hasStore() ? world.guarantees.keepsCommits() : world.guarantees.keepsMemory(name)) {
                world.instances.stream()
                        .map(instance -> instance.member.replicas[world.key(name)])
                        .filter(replica -> replica.isComplete && !replica.hasGap)
                        .forEach(replica -> check(name, replica));
                world.owned(world.key(name)).forEach(replica -> check(name, replica));
            }
        }
        for (String name : namesakes) {
            world.require(
                    Invariant.ACKNOWLEDGED_CHANGE_STAYS,
                    world.find(name) != null || !world.guarantees.keepsCall(name, world.outageReportedAt != 0),
                    () -> "the new " + name + " is gone");
        }
    }

    private void check(String name, SimulatedReplica replica) {
        Shard shard = replica.shard();
        if (shard != null) {
            MailSnapshot mail = shard.snapshot().mail();
            require(
                    name,
                    "a shard",
                    Stream.of(
                            Stream.of(
                                            Stream.ofNullable(shard.find(name)),
                                            Stream.ofNullable(shard.lastEnd(name)),
                                            shard.recentlyEnded().stream())
                                    .flatMap(Function.identity())
                                    .filter(worker -> worker.name().equals(name) && isErased(worker)),
                            Stream.of(mail.messages(), mail.keys(), mail.followUps())
                                    .flatMap(List::stream)
                                    .filter(each -> each.name().equals(name))));
        }
    }

    private boolean isErased(WorkerSnapshot worker) {
        return SimulatedWorkers.stamp(worker) != Objects.requireNonNull(erased.get(worker.name()));
    }

    private void require(String name, String place, Stream<Stream<?>> leftovers) {
        List<?> found = leftovers.flatMap(each -> each).toList();
        world.require(
                Invariant.ERASED_WORKER_IS_GONE,
                found.isEmpty(),
                () -> "%s has %s of %s".formatted(place, found, name));
    }
}
