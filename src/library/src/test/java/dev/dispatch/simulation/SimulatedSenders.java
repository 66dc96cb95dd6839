package dev.dispatch.simulation;

import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.simulation.SimulatedMessage.Answer;
import dev.dispatch.simulation.SimulatedMessage.Behavior;
import dev.dispatch.simulation.SimulatedMessage.Way;
import dev.dispatch.simulation.SimulatedReceivers.Target;
import dev.dispatch.simulation.SimulatedWorkers.State;
import dev.dispatch.worker.MailboxFullException;
import dev.dispatch.worker.MessageFailedException;
import dev.dispatch.worker.OnCommit;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends messages in all four ways, and pauses, updates and terminates their receivers meanwhile. */
final class SimulatedSenders {

    /**
     * A key for an absent worker without an initial state needs the store, so the message is refused during an outage.
     */
    static final String UNCHECKED = "Cannot check the key";

    private static final int THREADS = 3;
    private static final int BURST = 50;

    /** In the order of their numbers. */
    final List<SimulatedMessage> all = new ArrayList<>();

    private final WorkerSimulation world;
    private final Map<UUID, SimulatedMessage> byId = new HashMap<>();

    /** The instance of each thread that is running. */
    private final Map<String, SimulatedInstance> busy = new HashMap<>();

    private boolean isInTransaction;

    SimulatedSenders(WorkerSimulation world) {
        this.world = world;
    }

    /** A saved dead letter has no body, so each save must show its messages here first. */
    SimulatedMessage find(Message message) {
        if (SimulatedCustomers.has(message.name())) {
            return SimulatedCustomers.ANY_MESSAGE;
        }
        if (message.hasBody()) {
            byId.put(message.id(), all.get(SimulatedWorkers.number(message.body())));
        }
        return Objects.requireNonNull(byId.get(message.id()));
    }

    /** Begins a random activity, unless its thread is still busy. */
    void act() {
        if (world.scenario.targets().isEmpty() || !hasBudget()) {
            return;
        }
        Target target = world.any(world.scenario.targets());
        int choice = world.random.nextInt(10);
        // Without more calls of enlist, this receiver would be absent, and refuse nearly all messages
        boolean isMissing = target == Target.ENLISTED && world.find(target.name()) == null;
        if (choice < 2 || (isMissing && world.random.nextInt(3) > 0)) {
            run("operator", instance -> operate(instance, target));
        } else if (choice < 4 && world.scenario.hasStore()) {
            beginTransaction(target);
        } else {
            String sender = "thread " + world.random.nextInt(THREADS);
            Way way = world.any(List.of(Way.SEND, Way.SEND, Way.CALL));
            run(sender, instance -> {
                for (int left = world.random.nextInt(1, 4); left > 0 && !world.isQuiet; left--) {
                    send(instance, anyMessage(sender, way, target));
                }
            });
        }
    }

    /** Each save checks all messages, so their number is limited. Each fault allows a burst. */
    private boolean hasBudget() {
        long seconds = (world.time.now() - VirtualTime.START) / 1_000;
        return !world.isQuiet && all.size() < BURST * (1L + world.faults.injected.size()) + seconds;
    }

    /** Runs a task at any instance, unless the last task of this thread still runs. */
    void run(String thread, Consumer<SimulatedInstance> task) {
        List<SimulatedInstance> awake =
                world.instances.stream().filter(SimulatedInstance::isAwake).toList();
        SimulatedInstance last = busy.get(thread);
        if (!awake.isEmpty() && (last == null || !last.isAlive)) {
            SimulatedInstance instance = world.any(awake);
            busy.put(thread, instance);
            instance.spawn(0, () -> {
                task.accept(instance);
                busy.remove(thread, instance);
            });
        }
    }

    boolean isBusy() {
        return isInTransaction || busy.values().stream().anyMatch(instance -> instance.isAlive);
    }

    SimulatedMessage message(String sender, Way way, Target target, @Nullable String key, Behavior behavior) {
        SimulatedMessage message = new SimulatedMessage(all.size(), sender, way, target, key, behavior);
        all.add(message);
        return message;
    }

    private SimulatedMessage anyMessage(String sender, Way way, Target target) {
        // Most keys repeat soon, and some much later
        int latest = all.size() / 10;
        String key = world.random.nextInt(3) > 0
                ? null
                : "k" + (world.random.nextInt(4) > 0 ? latest : world.random.nextInt(latest + 1));
        return message(
                sender,
                way,
                target,
                key,
                world.random.nextInt(3) > 0 ? Behavior.SUCCEEDS : world.any(List.of(Behavior.values())));
    }

    /** Blocks until a {@code send} or a {@code call} has ended. */
    void send(SimulatedInstance instance, SimulatedMessage message) {
        world.log("%s sends %s", instance, message);
        long beganAt = world.time.now();
        // A call also waits for its receiver, which may be paused
        boolean mustSucceed = message.way == Way.SEND ? world.progress.mustServe(instance) : world.hasRecovered;
        String text = "";
        try {
            if (message.way == Way.SEND) {
                instance.workers().send(message.target.name(), message.payload());
            } else {
                message.returned =
                        world.workers.origin(instance.workers().call(message.target.name(), message.payload()));
            }
            message.answer = Answer.ACKNOWLEDGED;
        } catch (MessageFailedException e) {
            text = e.toString();
            message.answer = Answer.FAILED;
        } catch (NoSuchElementException | MailboxFullException e) {
            text = e.toString();
            message.answer = Answer.REFUSED;
        } catch (WorkersUnavailableException e) {
            text = e.toString();
            boolean isUnchecked = text.endsWith(UNCHECKED)
                    && message.target == Target.ENLISTED
                    && !world.hasRecovered
                    && world.messages.hasFoundNoWorker(message);
            message.answer = text.endsWith(Gate.REFUSED) || isUnchecked ? Answer.REFUSED : Answer.UNKNOWN;
            world.require(
                    Invariant.CALL_SUCCEEDS,
                    !mustSucceed || isUnchecked || instance.isLeaving,
                    () -> message + ": " + e);
        }
        message.wasInOutage = world.outageReportedAt >= beganAt;
        world.log("%s has sent %s %s", instance, message, Objects.requireNonNullElse(message.returned, text));
    }

    /** {@link CallChecker} checks such calls for other workers. Here they only compete with the messages. */
    private void operate(SimulatedInstance instance, Target target) {
        Workers<State> workers = instance.workers();
        String name = target.name();
        try {
            switch (world.random.nextInt(target.mayEnd() ? 7 : 3)) {
                case 0 -> {
                    workers.pause(name);
                    instance.sleep(world.random.nextInt(1_500));
                    workers.resume(name);
                }
                case 1 -> workers.update(name, world.workers::updated);
                case 2 -> workers.run(name);
                case 3 -> workers.terminate(name);
                default -> workers.enlist(name, world.workers.first(instance, target.role));
            }
        } catch (NoSuchElementException | WorkersUnavailableException e) {
            world.log("%s fails to operate %s: %s", instance, name, e.getMessage());
        }
    }

    /** Writes rows of the outbox, which commit after rows with higher ids. */
    private void beginTransaction(Target target) {
        if (isInTransaction || world.instances.isEmpty()) {
            return;
        }
        isInTransaction = true;
        SimulatedInstance instance = world.any(world.instances);
        List<OutboxRow> rows = new ArrayList<>();
        for (int left = world.random.nextInt(1, 5); left > 0; left--) {
            boolean terminates = target.mayEnd() && world.random.nextInt(8) == 0;
            rows.add(row(
                    instance, target.name(), terminates ? null : anyMessage("transactions", Way.ON_COMMIT, target)));
        }
        world.time.briefly(world.random.nextInt(500), () -> {
            rows.forEach(this::commit);
            isInTransaction = false;
            world.transactions.wakeRelays(rows);
        });
    }

    /** A terminate if the message is null. */
    private OutboxRow row(SimulatedInstance instance, String name, @Nullable SimulatedMessage message) {
        long id = world.database.rows.nextOutboxId();
        ShardId shard = new ShardId(SimulatedWorkers.KIND, world.key(name));
        long now = instance.clock.millis();
        return message == null
                ? new OutboxRow(id, shard, OutboxRow.Operation.TERMINATE, now, name, null, null)
                : new OutboxRow(
                        id,
                        shard,
                        OutboxRow.Operation.SEND,
                        now,
                        name,
                        instance.kind.initialWorker(name, now),
                        instance.kind.newMessage(name, message.payload(), now, null));
    }

    private void commit(OutboxRow row) {
        world.database.rows.outbox.put(row.id(), row);
        if (row.message() == null) {
            world.log("%s of %s commits", row.operation(), row.name());
        } else {
            find(row.message()).answer = Answer.ACKNOWLEDGED;
            world.log("%s commits", find(row.message()));
        }
    }

    /** Makes changes by {@code afterTurn} in some attempts, and returns the messages among them. */
    List<SimulatedMessage> followUp(SimulatedInstance instance, Target self, Turn turn) {
        List<SimulatedMessage> sent = new ArrayList<>();
        int count = !hasBudget() || world.random.nextInt(8) > 0 ? 0 : world.random.nextInt(1, 4);
        for (int i = 0; i < count; i++) {
            OnCommit<State> afterTurn = instance.workers().afterTurn(turn);
            Target target = world.any(world.scenario.targets());
            int choice = world.random.nextInt(8);
            if (choice == 0 && target.mayEnd()) {
                afterTurn.terminate(target.name());
            } else if (choice == 1) {
                afterTurn.enlist(target.name(), world.workers.first(instance, target.role));
            } else {
                SimulatedMessage message = anyMessage(self.name(), Way.AFTER_TURN, target);
                afterTurn.send(target.name(), message.payload());
                world.log("%s adds %s", instance, message);
                sent.add(message);
            }
        }
        return sent;
    }
}
