package dev.dispatch.engine.turn;

import static dev.dispatch.engine.turn.SimulatedCluster.workers;

import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.turn.SimulatedClient.Call;
import dev.dispatch.engine.turn.SimulatedCluster.Partition;
import dev.dispatch.engine.turn.SimulatedCluster.Side;
import dev.dispatch.engine.turn.SimulatedWorkers.Origin;
import dev.dispatch.engine.turn.SimulatedWorkers.Role;
import dev.dispatch.engine.turn.SimulatedWorkers.State;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks what the simulation reports. A change counts as committed when the backup has it. */
final class WorkerInvariants {
    /** How long a due worker or a mark may wait for a thread. It covers three crashes that the killer causes. */
    private static final long MAX_DELAY_MILLIS = 10_000;

    /** How long a healthy store may take for a listed change. */
    private static final long SAVE_MILLIS = 8_000;

    private static final long MAX_CALL_MILLIS = 40_000;

    enum Invariant {
        ONE_ATTEMPT_AT_A_TIME,
        COMMIT_FOLLOWS_ITS_STATE,
        TURN_IS_COMMITTED_ONCE,
        RETRY_KEEPS_ITS_ID,
        MARK_HAS_A_THREAD,
        DUE_WORKER_RUNS_SOON,
        ACKNOWLEDGED_CHANGE_STAYS,
        CALL_ENDS,
        BACKUP_EQUALS_OWNER,
        MERGE_KEEPS_THE_RIGHT_STATE,
        MERGE_ORDER_IS_IRRELEVANT,
        VERSION_NEVER_FALLS,
        TURN_AWAITS_THE_STORE,
        FULL_STOP_LOSES_NOTHING,
        FULL_CRASH_LOSES_LITTLE,
        KILLER_IS_PAUSED,
        INNOCENT_IS_NOT_PAUSED,
        CRON_TIME_HAS_ONE_TURN,
        LEAVE_REPEATS_NO_TURN,
        COMMIT_TAKES_EFFECT,
        COMMIT_TAKES_EFFECT_ONCE,
        COMMITS_KEEP_THEIR_ORDER
    }

    static final class Violation extends RuntimeException {
        final Invariant invariant;

        Violation(Invariant invariant, String details) {
            super(invariant + ": " + details);
            this.invariant = invariant;
        }
    }

    /** An attempt that has begun; {@code worker} is as it was handed out. */
    private record Run(SimulatedInstance center, WorkerSnapshot worker, WorkerEntry.Attempt attempt) {}

    /** What a client may expect of a worker on its side since a call was acknowledged. */
    private record Promise(Side side, String name, Call call, Predicate<WorkerSnapshot> holds) {}

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final Map<Long, WorkerSnapshot> handedOut = new HashMap<>();
    private final Map<String, String> idOfTurn = new HashMap<>();
    private final Map<String, String> turnOfId = new HashMap<>();
    private final List<Run> running = new ArrayList<>();

    /** Attempts that have succeeded during a drain, by token, until the roster has their result. */
    private final Map<Long, Run> undelivered = new TreeMap<>();

    private final List<Promise> promises = new ArrayList<>();
    private final Map<String, Long> calledAt = new TreeMap<>();
    private final Map<String, Long> busyAt = new HashMap<>();
    private final Map<Integer, Long> committedAt = new HashMap<>();
    private final Map<String, WorkerSnapshot> beforeSplit = new HashMap<>();
    private final Set<String> historyOfSmaller = new HashSet<>();

    /**
     * A known hole: a roster learns from its home which side it is on. If a worker changes before that, the state of either side may win
     * the merge.
     */
    private final Set<String> changedInDoubt = new HashSet<>();

    /** Results that arrived after a stopping home had given up waiting for them, and so after its last save. Their turns run again. */
    private final Set<String> changedAfterDrain = new HashSet<>();

    /** Counts splits, merges and crashes of all, which may undo acknowledged changes. */
    private int era;

    private int kills;

    WorkerInvariants(WorkerSimulation world) {
        this.world = world;
        this.time = world.time;
    }

    static WorkerEntry task(WorkerSnapshot worker) {
        return (WorkerEntry) worker.state();
    }

    private Origin origin(WorkerSnapshot worker) {
        return world.workers.origin(task(worker).state());
    }

    private static String incarnation(WorkerSnapshot worker) {
        return worker.name() + "/" + worker.enlistedAt() + "/";
    }

    private static String turn(WorkerSnapshot worker) {
        return incarnation(worker) + worker.turns();
    }

    private static boolean isSame(WorkerSnapshot worker, @Nullable WorkerSnapshot other) {
        return other != null && other.enlistedAt() == worker.enlistedAt();
    }

    private static String describe(@Nullable WorkerSnapshot worker) {
        if (worker == null) {
            return "none";
        }
        String state = new String(task(worker).state(), StandardCharsets.UTF_8);
        String header = task(worker).toString();
        return turn(worker) + " " + state + " next=" + worker.nextTurnAt() + header.substring(header.indexOf(','));
    }

    private static List<String> describe(Map<String, WorkerSnapshot> workers) {
        return workers.values().stream().map(WorkerInvariants::describe).toList();
    }

    void require(Invariant invariant, boolean holds, Supplier<?> details) {
        if (!holds) {
            time.fail(
                    new Violation(invariant, "at %,d ms: %s".formatted(time.now() - VirtualTime.START, details.get())));
        }
    }

    /** Whether a split or its merges overlap the time since then. */
    boolean wasDivided(long since) {
        return since <= world.cluster.dividedUntil;
    }

    /** A command other than a merge was committed. */
    void changed(Side side, Map<String, WorkerSnapshot> before, Map<String, WorkerSnapshot> after) {
        before.forEach((name, old) -> {
            SimulatedInstance home = side.partitions.get(world.key(name)).home;
            if (home != null && home.isStopped && !home.hasDrained && !old.equals(after.get(name))) {
                changedAfterDrain.add(name);
            } else if (home != null && !home.isStopped) {
                changedAfterDrain.remove(name);
            }
            if (!isSame(old, after.get(name))) {
                side.history.add(incarnation(old));
            }
        });
        after.forEach((name, worker) -> {
            WorkerSnapshot old = before.get(name);
            if (old == null || !old.equals(worker)) {
                world.log("%s has %s", side.centers, (Supplier<?>) () -> describe(worker));
                committedAt.putIfAbsent(origin(worker).stamp(), time.now());
                checkPromises(side, worker);
                if (old != null && isSame(old, worker)) {
                    checkCommit(side, old, worker);
                    checkLosses(side, task(old), task(worker));
                    checkHandOut(side, old, worker);
                }
            }
        });
    }

    private void checkCommit(Side side, WorkerSnapshot old, WorkerSnapshot worker) {
        Supplier<String> both = () -> describe(old) + " became " + describe(worker);
        Origin origin = origin(worker);
        boolean isNew = origin.stamp() != origin(old).stamp();
        Long token = isNew ? origin.token() : null;
        Origin parent = origin.parent();
        require(
                Invariant.COMMIT_FOLLOWS_ITS_STATE,
                !isNew || (parent != null && parent.stamp() == origin(old).stamp()),
                both);
        require(Invariant.RETRY_KEEPS_ITS_ID, worker.turns() == old.turns() + (token == null ? 0 : 1), both);
        require(
                Invariant.VERSION_NEVER_FALLS,
                task(worker).version() >= task(old).version() + (isNew ? 1 : 0),
                both);
        long step = task(worker).version() - task(old).version();
        if ((side == world.cluster.main ? step == 1 : step > 1) && side.isInDoubt(time.now())) {
            changedInDoubt.add(worker.name());
        }
        if (token != null && parent != null) {
            WorkerSnapshot given = Objects.requireNonNull(handedOut.get(token));
            require(
                    Invariant.TURN_IS_COMMITTED_ONCE,
                    side.history.add(turn(given)) || wasDivided(attempt(given).since()),
                    both);
            require(
                    Invariant.CRON_TIME_HAS_ONE_TURN,
                    !worker.name().equals(Role.CRON.name()) || origin.dueAt() == parent.nextCronAt(),
                    both);
            undelivered.remove(token);
        }
    }

    private void checkLosses(Side side, WorkerEntry old, WorkerEntry task) {
        WorkerEntry.Attempt lost = old.attempt();
        if (task.losses() > old.losses()) {
            boolean isLost = lost != null
                    && (wasDivided(lost.since())
                            || (!side.processes.contains(lost.process()) && !world.hasDrained(lost.process())));
            require(
                    Invariant.INNOCENT_IS_NOT_PAUSED,
                    isLost
                            && task.losses() == old.losses() + 1
                            && (task.paused() == old.paused() || task.losses() >= 3),
                    () -> old + " became " + task);
        }
    }

    private static WorkerEntry.Attempt attempt(WorkerSnapshot worker) {
        return Objects.requireNonNull(task(worker).attempt());
    }

    private void checkHandOut(Side side, WorkerSnapshot old, WorkerSnapshot worker) {
        WorkerEntry.Attempt attempt = task(worker).attempt();
        if (attempt != null && !attempt.equals(task(old).attempt())) {
            handedOut.put(attempt.token(), worker);
            require(Invariant.TURN_IS_COMMITTED_ONCE, !side.history.contains(turn(worker)), () -> describe(worker));
            require(Invariant.ACKNOWLEDGED_CHANGE_STAYS, !task(worker).paused(), () -> describe(worker));
            WorkerSnapshot row = world.settings.awaitStore() ? world.store.row(worker.name()) : null;
            // After a split, the store may hold the state of the other side, which then replaces this one
            boolean isSaved =
                    row != null && (origin(row).stamp() == origin(worker).stamp() || wasDivided(VirtualTime.START));
            require(
                    Invariant.TURN_AWAITS_THE_STORE,
                    !world.settings.awaitStore() || isSaved,
                    () -> describe(worker) + " runs, but the store has " + describe(row));
        }
    }

    void began(SimulatedInstance center, RunningTurn<?> turn, State state) {
        world.log("%s begins %s", center, turn.name());
        WorkerSnapshot worker = handedOut.get(turn.token());
        require(
                Invariant.COMMIT_FOLLOWS_ITS_STATE,
                worker != null && origin(worker).stamp() == state.stamp(),
                () -> state + " runs, but the backup has " + describe(worker));
        Run run = new Run(center, Objects.requireNonNull(worker), attempt(worker));
        running.removeIf(other -> !other.center().isAlive);
        for (Run other : running) {
            require(
                    Invariant.ONE_ATTEMPT_AT_A_TIME,
                    !other.worker().name().equals(turn.name())
                            || wasDivided(Math.min(
                                    other.attempt().since(), run.attempt().since())),
                    () -> describe(worker) + " runs beside " + describe(other.worker()));
        }
        running.add(run);
        String id = turn.id();
        String payload = turn(worker) + " after update " + origin(worker).lastUpdate();
        require(
                Invariant.RETRY_KEEPS_ITS_ID,
                id.equals(idOfTurn.computeIfAbsent(payload, key -> id))
                        && payload.equals(turnOfId.computeIfAbsent(id, key -> payload)),
                () -> describe(worker));
        if (state.role() == Role.KILLER && !wasDivided(run.attempt().since()) && !calledAt.containsKey(turn.name())) {
            require(Invariant.KILLER_IS_PAUSED, ++kills <= 3, () -> describe(worker));
        }
    }

    void ended(SimulatedInstance center, RunningTurn<?> turn, boolean hasSucceeded) {
        world.log("%s ends %s, %s", center, turn.name(), hasSucceeded ? "completed" : "failed");
        busyAt.put(turn.name(), time.now());
        running.stream()
                .filter(run ->
                        run.attempt().token() == turn.token() && hasSucceeded && center.isLeaving && !center.isStopped)
                .forEach(run -> undelivered.put(turn.token(), run));
        running.removeIf(run -> run.attempt().token() == turn.token());
    }

    /** The drain of a center is over. */
    void stopped(SimulatedInstance center) {
        for (Run run : undelivered.values()) {
            require(
                    Invariant.LEAVE_REPEATS_NO_TURN,
                    run.center() != center
                            || !center.hasDrained
                            || wasDivided(run.attempt().since())
                            || center.side.history.contains(incarnation(run.worker())),
                    () -> describe(run.worker()));
        }
    }

    boolean isCalled(Role role) {
        return calledAt.containsKey(role.name());
    }

    /** A client begins a call. Returns what takes the promise of its answer. */
    Consumer<Predicate<WorkerSnapshot>> called(Side side, String name, Call call) {
        calledAt.put(name, time.now());
        promises.removeIf(promise -> promise.name().equals(name)
                && (call == Call.ENLIST || (call == Call.RESUME && promise.call() == Call.PAUSE)));
        int eraOfCall = era;
        boolean isMerging = world.cluster.smaller == null && wasDivided(time.now());
        return holds -> {
            calledAt.remove(name);
            kills = name.equals(Role.KILLER.name()) ? 0 : kills;
            if (era == eraOfCall && !isMerging) {
                promises.add(new Promise(side, name, call, holds));
            }
        };
    }

    private void checkPromises(Side side, WorkerSnapshot worker) {
        for (Promise promise : promises) {
            if (promise.side() == side && promise.name().equals(worker.name())) {
                require(
                        Invariant.ACKNOWLEDGED_CHANGE_STAYS,
                        promise.holds().test(worker),
                        () -> promise.call() + " is undone in " + describe(worker));
            }
        }
    }

    /** Checks what takes time to go wrong; expected once a second. */
    void checkProgress() {
        long calmSince = world.calmSince();
        running.removeIf(run -> !run.center().isAlive);
        running.forEach(run -> busyAt.put(run.worker().name(), time.now()));
        boolean runsSuspect =
                running.stream().anyMatch(run -> task(run.worker()).isSuspect());
        calledAt.forEach((name, at) ->
                require(Invariant.CALL_ENDS, time.now() - Math.max(at, calmSince) < MAX_CALL_MILLIS, () -> name));
        for (Partition partition : world.cluster.main.partitions) {
            Map<String, WorkerSnapshot> committed = partition.committed();
            if (partition.unreplicated.isEmpty()) {
                Map<String, WorkerSnapshot> owned = workers(partition.owner.getValue());
                require(
                        Invariant.BACKUP_EQUALS_OWNER,
                        describe(owned).equals(describe(committed)),
                        () -> describe(owned) + " and " + describe(committed));
            }
            committed.forEach((name, worker) -> {
                checkPromises(world.cluster.main, worker);
                WorkerEntry task = task(worker);
                if (task.isSuspect() && runsSuspect) {
                    busyAt.put(name, time.now());
                }
                WorkerEntry.Attempt mark = task.attempt();
                long dueAt = mark != null
                        ? mark.since()
                        : task.paused()
                                ? Roster.NEVER
                                : Math.max(worker.nextTurnAt(), Math.max(task.heldUntil(), task.version()));
                long since = Math.max(dueAt, Math.max(calmSince, busyAt.getOrDefault(name, 0L)));
                require(
                        mark != null ? Invariant.MARK_HAS_A_THREAD : Invariant.DUE_WORKER_RUNS_SOON,
                        time.now() - since < MAX_DELAY_MILLIS,
                        () -> describe(worker));
            });
        }
    }

    private void beginEra() {
        era++;
        kills = 0;
        promises.clear();
    }

    void split() {
        beginEra();
        beforeSplit.clear();
        changedInDoubt.clear();
        world.cluster.main.partitions.forEach(partition -> beforeSplit.putAll(partition.committed()));
    }

    void rejoined(Side smaller) {
        beginEra();
        historyOfSmaller.clear();
        historyOfSmaller.addAll(smaller.history);
    }

    void merged(Partition partition, Roster larger, Roster smaller) {
        Set<String> history = world.cluster.main.history;
        historyOfSmaller.stream()
                .filter(entry -> world.key(entry.substring(0, entry.indexOf('/'))) == partition.key)
                .forEach(history::add);
        Map<String, WorkerSnapshot> merged = partition.committed();
        world.log("roster %d is merged: %s", partition.key, (Supplier<?>) () -> describe(merged));
        Roster reversed = Roster.merge(smaller, larger);
        for (Roster other : List.of(reversed, Roster.merge(reversed, smaller), Roster.merge(larger, reversed))) {
            require(
                    Invariant.MERGE_ORDER_IS_IRRELEVANT,
                    describe(workers(other)).equals(describe(merged)),
                    () -> describe(workers(other)) + " and " + describe(merged));
        }
        Map<String, WorkerSnapshot> expected = workers(larger);
        workers(smaller)
                .forEach((name, small) -> expected.merge(name, small, (large, unused) -> {
                    WorkerSnapshot base = beforeSplit.get(name);
                    WorkerSnapshot kept = merged.get(name);
                    if (changedInDoubt.contains(name)
                            && kept != null
                            && origin(kept).stamp() == origin(small).stamp()
                            && task(kept).paused() == task(small).paused()) {
                        return small;
                    }
                    boolean isUnchanged = base != null
                            && isSame(large, base)
                            && task(base).version() == task(large).version();
                    return small.enlistedAt() > large.enlistedAt() || (isSame(large, small) && isUnchanged)
                            ? small
                            : large;
                }));
        expected.forEach((name, worker) -> {
            WorkerSnapshot kept = merged.get(name);
            boolean isRight = kept == null
                    ? history.stream()
                            .anyMatch(ended -> ended.endsWith("/")
                                    && ended.startsWith(name + "/")
                                    && ended.compareTo(incarnation(worker)) >= 0)
                    : !history.contains(incarnation(kept))
                            && origin(kept).stamp() == origin(worker).stamp()
                            && task(kept).paused() == task(worker).paused();
            require(
                    Invariant.MERGE_KEEPS_THE_RIGHT_STATE,
                    isRight,
                    () -> describe(kept) + " instead of " + describe(worker));
        });
    }

    /** All centers have ended, and the backups still show what they had committed. */
    void allEnded(boolean isGraceful, long calmSince) {
        Map<String, WorkerSnapshot> committed = new TreeMap<>();
        world.cluster.main.partitions.forEach(partition -> committed.putAll(partition.committed()));
        if (isGraceful) {
            Stream.of(Role.values())
                    .map(role -> world.store.row(role.name()))
                    .filter(Objects::nonNull)
                    .forEach(row -> require(
                            Invariant.FULL_STOP_LOSES_NOTHING,
                            !row.lives() || committed.containsKey(row.name()) || changedAfterDrain.contains(row.name()),
                            () -> describe(row) + " returns"));
        }
        committed.keySet().removeAll(changedAfterDrain);
        changedAfterDrain.clear();
        committed.forEach((name, worker) -> {
            WorkerSnapshot row = world.store.row(name);
            Supplier<String> both = () -> describe(worker) + " is stored as " + describe(row);
            int stored = row == null || !row.lives() ? -1 : origin(row).stamp();
            if (isGraceful) {
                require(
                        Invariant.FULL_STOP_LOSES_NOTHING,
                        row != null
                                && stored == origin(worker).stamp()
                                && row.turns() == worker.turns()
                                && task(row).paused() == task(worker).paused(),
                        both);
            } else if (time.now() - calmSince > SAVE_MILLIS) {
                require(
                        Invariant.FULL_CRASH_LOSES_LITTLE,
                        lostMillis(origin(worker), stored) <= WorkerRoster.MERGED_TURNS_MILLIS,
                        both);
            }
        });
        if (!isGraceful) {
            beginEra();
        }
        kills = 0;
        world.cluster.main.history.clear(); // lost turns run again under the same ids
    }

    /** The time between the first and last lost turns that the store had time for; endless if it lost an update. */
    private long lostMillis(Origin last, int stored) {
        List<Origin> lost = new ArrayList<>();
        for (Origin each = last; each != null && each.stamp() != stored; each = each.parent()) {
            if (committedAt.getOrDefault(each.stamp(), 0L) < time.now() - SAVE_MILLIS) {
                lost.add(each);
            }
        }
        if (lost.stream().anyMatch(each -> each.token() == null)) {
            return Roster.NEVER;
        }
        return lost.isEmpty() ? 0 : lost.get(0).at() - lost.get(lost.size() - 1).at();
    }
}
