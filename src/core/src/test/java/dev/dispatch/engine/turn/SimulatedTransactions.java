package dev.dispatch.engine.turn;

import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.schedule.Once;
import dev.dispatch.engine.store.OutboxRow;
import dev.dispatch.engine.store.OutboxRow.Operation;
import dev.dispatch.engine.store.RosterId;
import dev.dispatch.engine.turn.SimulatedWorkers.Role;
import dev.dispatch.engine.turn.SimulatedWorkers.State;
import dev.dispatch.engine.turn.WorkerInvariants.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Commits rows of the outbox, not in the order of their ids, and checks their effects. A mail is enlisted once, and finishes with its turn.
 * An account gets any operations, by one transaction at a time. The stamp of a state grows with each operation.
 */
final class SimulatedTransactions {

    private static final String MAIL = "mail-";
    private static final String ACCOUNT = "account-";
    private static final int ABSENT = -1;

    /** What an account must be like, and when a transaction last set that regardless of what it was before; {@code endedBy} is the stamp of its last termination. */
    private record Expected(int stamp, long since, int endedBy) {}

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final Set<String> locked = new HashSet<>();
    private final Map<String, Expected> accounts = new TreeMap<>();

    /** When each mail was committed. */
    private final Map<String, Long> mails = new TreeMap<>();

    private final Set<String> unsavedMails = new TreeSet<>();
    private final Map<String, String> turnIds = new HashMap<>();

    /** Mails whose turn was running at a split, and has not run again since. */
    private final Set<String> cutOff = new HashSet<>();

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
            written.add(row(account, world.any(List.of(Operation.values()))));
        }
        time.briefly(world.random.nextInt(2_000), () -> {
            written.forEach(this::commit);
            locked.remove(account);
            world.cluster.active().stream()
                    .filter(any -> world.random.nextBoolean())
                    .forEach(world.store::wake);
        });
    }

    private OutboxRow row(String name, Operation operation) {
        rows++;
        byte[] state = SimulatedWorkers.CODEC.write(new State(Role.ONCE, rows));
        return new OutboxRow(
                Integer.MIN_VALUE + rows,
                new RosterId(SimulatedStore.KIND, world.key(name)),
                operation,
                time.now(),
                Result.ofNew(name, state, new Once().afterEnlistment(time.now(), 0)));
    }

    private void commit(OutboxRow row) {
        String name = row.worker().name();
        int stamp = (int) (row.id() - Integer.MIN_VALUE);
        world.log("%s of %s with %d commits", row.operation(), name, stamp);
        world.store.table.commit(row);
        if (name.startsWith(MAIL)) {
            mails.put(name, time.now());
            unsavedMails.add(name);
            return;
        }
        Expected before = accounts.getOrDefault(name, new Expected(ABSENT, time.now(), ABSENT));
        accounts.put(
                name,
                switch (row.operation()) {
                    case ENLIST ->
                        new Expected(
                                before.stamp() == ABSENT ? stamp : before.stamp(), before.since(), before.endedBy());
                    case PUT -> new Expected(stamp, time.now(), before.endedBy());
                    case RUN -> before;
                    case TERMINATE -> new Expected(ABSENT, time.now(), stamp);
                });
    }

    State turn(SimulatedInstance center, State state, RunningTurn<?> turn) {
        String name = turn.name();
        world.log("%s has a turn with %d at %s", name, state.stamp(), center);
        world.invariants.beginsOther(turn.dueAt().toEpochMilli());
        boolean isLate = world.invariants.isLate(center, turn);
        if (name.startsWith(MAIL)) {
            WorkerSnapshot stored = world.store.row(name);
            boolean isFirst = (stored == null || stored.lives())
                    && turn.id().equals(turnIds.computeIfAbsent(name, key -> turn.id()));
            boolean wasCutOff = !isLate && cutOff.remove(name);
            // Two sides may run the mail, under one id
            world.invariants.require(
                    Invariant.COMMIT_TAKES_EFFECT_ONCE,
                    isFirst
                            || (turn.id().equals(turnIds.get(name))
                                    && (isLate
                                            || wasCutOff
                                            || world.invariants.wasContested(Objects.requireNonNull(mails.get(name))))),
                    () -> name + " returns");
            turn.finish();
        } else if (!isLate) {
            int before = Objects.requireNonNullElse(stamps.put(name, state.stamp()), ABSENT);
            world.invariants.require(
                    Invariant.COMMITS_KEEP_THEIR_ORDER,
                    state.stamp() >= before || world.invariants.wasContested(VirtualTime.START),
                    () -> "%s has %d after %d".formatted(name, state.stamp(), before));
        }
        time.sleep(world.random.nextInt(4) == 0 ? world.random.nextInt(2_000) : 0);
        return state;
    }

    void split() {
        turnIds.keySet().stream()
                .filter(mail -> {
                    WorkerSnapshot worker = find(mail);
                    return worker != null && WorkerEntry.of(worker).attempt() != null;
                })
                .forEach(cutOff::add);
    }

    /** Rows whose effects were not saved are applied again, before their workers take a turn. */
    void allCrashed() {
        stamps.clear();
        accounts.forEach((name, expected) ->
                stamps.put(name, expected.stamp() == ABSENT ? expected.endedBy() : expected.stamp()));
    }

    /** What a crash of all would leave now: each mail has either its row in the outbox or its worker. */
    void checkStore() {
        List<String> outbox = unsavedMails.isEmpty() ? List.of() : world.store.table.outbox();
        unsavedMails.removeIf(name -> {
            boolean isSaved = world.store.row(name) != null;
            world.invariants.require(
                    Invariant.COMMIT_TAKES_EFFECT, isSaved || outbox.contains(name), () -> name + " is nowhere");
            world.invariants.require(
                    Invariant.COMMIT_TAKES_EFFECT_ONCE,
                    !isSaved || !outbox.contains(name),
                    () -> name + " is saved, and would be enlisted again");
            return isSaved;
        });
    }

    /** Expected after a quiet time. */
    void checkEffects() {
        List<String> outbox = world.store.table.outbox();
        world.invariants.require(Invariant.COMMIT_TAKES_EFFECT, outbox.isEmpty(), () -> outbox + " still wait");
        mails.keySet()
                .forEach(name -> world.invariants.require(
                        Invariant.COMMIT_TAKES_EFFECT, isDone(name), () -> name + " is not sent"));
        // Without a quorum, a merge takes the state of one side, and the other may have applied the row
        accounts.forEach((name, expected) -> world.invariants.require(
                Invariant.COMMITS_KEEP_THEIR_ORDER,
                stamp(name) == expected.stamp() || world.invariants.wasContested(expected.since()),
                () -> "%s has %d instead of %d".formatted(name, stamp(name), expected.stamp())));
    }

    /** Crashes during its turn can hold or pause a mail. */
    private boolean isDone(String mail) {
        WorkerSnapshot worker = find(mail);
        return worker == null
                ? turnIds.containsKey(mail)
                : WorkerEntry.of(worker).paused() || WorkerEntry.of(worker).isSuspect();
    }

    private @Nullable WorkerSnapshot find(String name) {
        Roster roster =
                world.cluster.main().partitions.get(world.key(name)).backup.getValue();
        return roster == null ? null : roster.find(name);
    }

    private int stamp(String name) {
        WorkerSnapshot worker = find(name);
        return worker == null
                ? ABSENT
                : SimulatedWorkers.CODEC
                        .read(WorkerEntry.of(worker).state())
                        .state()
                        .stamp();
    }
}
