package dev.dispatch.simulation;

import static dev.dispatch.simulation.SimulatedWorkers.describe;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.shard.schedule.Once;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.OutboxRow.Operation;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.simulation.SimulatedWorkers.Role;
import dev.dispatch.simulation.SimulatedWorkers.State;
import dev.dispatch.worker.Turn;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commits rows of the outbox, not in the order of their ids, and checks their effects. A mail is enlisted once, and
 * finishes with its turn. An account gets any operations, by one transaction at a time. The stamp of a state grows with
 * each operation.
 */
final class SimulatedTransactions {

    private static final String MAIL = "mail-";
    private static final String ACCOUNT = "account-";
    private static final int ABSENT = -1;

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final Set<String> locked = new HashSet<>();

    /** The stamp that each account must have in the end. */
    private final Map<String, Integer> accounts = new TreeMap<>();

    private final Set<String> mails = new TreeSet<>();

    private final Map<String, String> turnIds = new HashMap<>();

    /** The least stamp of each account's next turn. */
    private final Map<String, Integer> stamps = new HashMap<>();

    private int rows;

    SimulatedTransactions(WorkerSimulation world) {
        this.world = world;
        this.time = world.time;
    }

    /** Whether a worker is one of these; the other invariants leave them out. */
    static boolean has(String name) {
        return name.startsWith(MAIL) || name.startsWith(ACCOUNT);
    }

    void begin() {
        String account = ACCOUNT + world.random.nextInt(3);
        if (!locked.add(account)) {
            return;
        }
        List<OutboxRow> written = new ArrayList<>(List.of(row(MAIL + rows, Operation.ENLIST)));
        for (int count = world.random.nextInt(4); count > 0; count--) {
            written.add(row(
                    account, world.any(List.of(Operation.ENLIST, Operation.PUT, Operation.RUN, Operation.TERMINATE))));
        }
        time.briefly(world.random.nextInt(2_000), () -> {
            written.forEach(this::commit);
            locked.remove(account);
            wakeRelays(written);
        });
    }

    /** Commits accounts that take no turns, and whose states are padded by so many bytes. */
    void enlistLargeAccounts(int count, int bytes) {
        for (int number = 0; number < count; number++) {
            OutboxRow row = row(ACCOUNT + "large-" + number, Operation.ENLIST);
            NewWorker small = Objects.requireNonNull(row.worker());
            byte[] state = (new String(small.state(), StandardCharsets.UTF_8) + " ".repeat(bytes))
                    .getBytes(StandardCharsets.UTF_8);
            NewWorker large = new NewWorker(
                    row.name(),
                    state,
                    Deadline.chosen(Deadline.NEVER, small.next().schedule()));
            commit(new OutboxRow(row.id(), row.shard(), row.operation(), row.createdAt(), row.name(), large, null));
        }
    }

    /** Some of the wake-up calls after a commit are lost, and some name no worker, as if it were a fan-out. */
    void wakeRelays(List<OutboxRow> written) {
        List<WorkerId> named = world.random.nextInt(4) == 0
                ? List.of()
                : written.stream().map(OutboxRow::workerId).toList();
        world.instances.stream()
                .filter(any -> world.random.nextBoolean())
                .forEach(instance -> instance.store().requestRelay(named));
    }

    private OutboxRow row(String name, Operation operation) {
        rows++;
        long id = world.database.rows.nextOutboxId();
        byte[] state = SimulatedWorkers.CODEC.write(new State(Role.ONCE, (int) id));
        return new OutboxRow(
                id,
                new ShardId(SimulatedWorkers.KIND, world.key(name)),
                operation,
                time.now(),
                name,
                new NewWorker(name, state, new Once().afterEnlistment(time.now(), 0)),
                null);
    }

    private void commit(OutboxRow row) {
        String name = row.name();
        int stamp = (int) row.id();
        world.log("%s of %s with #%d commits", row.operation(), name, stamp);
        world.database.rows.outbox.put(row.id(), row);
        if (name.startsWith(MAIL)) {
            mails.add(name);
            return;
        }
        int before = accounts.getOrDefault(name, ABSENT);
        accounts.put(
                name,
                switch (row.operation()) {
                    case ENLIST -> before == ABSENT ? stamp : before;
                    case PUT -> stamp;
                    case RUN, SEND, PAUSE, RESUME -> before;
                    case TERMINATE -> ABSENT;
                });
    }

    State turn(SimulatedInstance instance, State state, Turn turn) {
        String name = turn.name();
        world.log("%s begins %s with #%d", instance, name, state.stamp());
        if (name.startsWith(MAIL)) {
            require(
                    Invariant.OUTBOX_ROW_TAKES_EFFECT_ONCE,
                    turn.id().equals(turnIds.computeIfAbsent(name, key -> turn.id())),
                    () -> name + " has two ids");
            turn.finish();
        } else {
            int before = Objects.requireNonNullElse(stamps.put(name, state.stamp()), ABSENT);
            require(
                    Invariant.OUTBOX_KEEPS_ITS_ORDER,
                    state.stamp() >= before || !world.guarantees.keepsAttemptsApart(name),
                    () -> "%s has #%d after #%d".formatted(name, state.stamp(), before));
        }
        if (world.random.nextInt(4) == 0) {
            instance.sleep(world.random.nextInt(1_000));
        }
        return state;
    }

    /** The stamps in the store never fall, and a worker that has ended does not return. */
    void saved(@Nullable WorkerSnapshot old, WorkerSnapshot row) {
        if (old != null) {
            int least = SimulatedWorkers.stamp(old) + (!old.isAlive() && row.isAlive() ? 1 : 0);
            require(
                    Invariant.OUTBOX_KEEPS_ITS_ORDER,
                    SimulatedWorkers.stamp(row) >= least,
                    () -> describe(old) + " became " + describe(row));
        }
    }

    /** What a crash of all would leave now: each mail has either its row in the outbox or its worker. */
    void checkStore() {
        Set<String> waiting = new HashSet<>();
        world.database.rows.outbox.values().forEach(row -> waiting.add(row.name()));
        for (String mail : mails) {
            boolean isSaved = world.database.rows.worker(mail) != null;
            require(Invariant.OUTBOX_ROW_TAKES_EFFECT, isSaved || waiting.contains(mail), () -> mail + " is nowhere");
            require(
                    Invariant.OUTBOX_ROW_TAKES_EFFECT_ONCE,
                    !isSaved || !waiting.contains(mail),
                    () -> mail + " is saved, and would be enlisted again");
        }
    }

    /** Blocks until all rows have taken effect. */
    void awaitEffects(long millis) {
        time.sleepUntil(locked::isEmpty);
        world.progress.await(
                Invariant.OUTBOX_ROW_TAKES_EFFECT,
                millis,
                () -> world.database.rows.outbox.isEmpty() ? null : world.database.rows.outbox.keySet());
        if (world.guarantees.keepsCommits()) {
            world.progress.await(
                    Invariant.OUTBOX_ROW_TAKES_EFFECT,
                    millis,
                    () -> mails.stream().filter(mail -> !isDone(mail)).findAny().orElse(null));
        }
        accounts.forEach((name, expected) -> {
            WorkerSnapshot worker = world.find(name);
            require(
                    Invariant.OUTBOX_KEEPS_ITS_ORDER,
                    expected == (worker == null ? ABSENT : SimulatedWorkers.stamp(worker)),
                    () -> "%s has %s instead of #%d".formatted(name, describe(worker), expected));
        });
    }

    /** Three crashes during its turn pause a mail. */
    private boolean isDone(String mail) {
        WorkerSnapshot worker = world.find(mail);
        return worker == null ? turnIds.containsKey(mail) : worker.entry().paused();
    }

    private void require(Invariant invariant, boolean holds, Supplier<String> details) {
        world.require(invariant, holds || !world.guarantees.keepsCommits(), details);
    }
}
