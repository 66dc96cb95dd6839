package dev.dispatch.engine.turn;

import static dev.dispatch.engine.turn.SimulatedCluster.workers;

import dev.dispatch.engine.cluster.Mandate;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.turn.SimulatedClient.Call;
import dev.dispatch.engine.turn.SimulatedCluster.Merge;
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
import java.util.function.ObjLongConsumer;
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
        ONE_SIDE_ACTS,
        ONE_SIDE_SAVES,
        TURN_BEGINS_ON_ONE_SIDE,
        INSTANCE_ACTS_SOON,
        ONE_ATTEMPT_AT_A_TIME,
        COMMIT_FOLLOWS_ITS_STATE,
        TURN_IS_COMMITTED_ONCE,
        RETRY_KEEPS_ITS_ID,
        MARK_HAS_A_THREAD,
        DUE_WORKER_RUNS_SOON,
        ACKNOWLEDGED_CHANGE_STAYS,
        UPDATE_TAKES_EFFECT_ONCE,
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

    final Mandates mandates;

    private final WorkerSimulation world;
    private final VirtualTime time;
    private final Map<Long, WorkerSnapshot> handedOut = new HashMap<>();
    private final Map<String, String> idOfTurn = new HashMap<>();
    private final Map<String, String> turnOfId = new HashMap<>();
    private final List<Run> running = new ArrayList<>();

    /** Attempts that have succeeded during a drain, by token, until the roster has their result. */
    private final Map<Long, Run> undelivered = new TreeMap<>();

    private final Promises promises;

    /** By token. */
    private final Map<Long, Long> markedAt = new HashMap<>();

    /** Where a turn of each worker last began since the split. */
    private final Map<String, Side> begunAt = new HashMap<>();

    private final Map<String, Long> calledAt = new TreeMap<>();
    private final Map<String, Long> busyAt = new HashMap<>();

    private long otherDueAt;
    private long otherBeganAt;
    private final Map<Integer, Long> committedAt = new HashMap<>();
    private final Map<String, WorkerSnapshot> beforeSplit = new HashMap<>();
    private final Set<String> historyOfSmaller = new HashSet<>();

    /**
     * A known hole without a quorum: a roster learns from its home which side it is on. If a worker changes before that, the state of either side may win
     * the merge.
     */
    private final Set<String> changedInDoubt = new HashSet<>();

    /** Results that arrived after a stopping home had given up waiting for them, and so after its last save. Their turns run again. */
    private final Set<String> changedAfterDrain = new HashSet<>();

    /** Without a quorum, both sides save. The store keeps the workers of a copy that never arrived, and they return at a cold start. */
    private final Set<String> neverMerged = new HashSet<>();

    /** Counts splits and merges, which may undo acknowledged changes without a quorum. */
    private int era;

    private int kills;

    WorkerInvariants(WorkerSimulation world) {
        this.world = world;
        this.time = world.time;
        this.promises = new Promises(world);
        this.mandates = new Mandates(world);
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

    static String describe(@Nullable WorkerSnapshot worker) {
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

    /** The same, if both sides may go on. */
    boolean wasContested(long since) {
        return !world.hasQuorum && wasDivided(since);
    }

    /** Whether the roster of an attempt was split or loaded since it was handed out. */
    private boolean wasUpset(String name, WorkerEntry.Attempt attempt) {
        long since = markedAt.getOrDefault(attempt.token(), 0L);
        return wasDivided(since) || promises.hasLapsed(name, since);
    }

    /** Whether a turn was handed out before its side knew of the last split, or before its roster was loaded again. */
    boolean isLate(SimulatedInstance center, RunningTurn<?> turn) {
        long since = center.handedOutAt(turn);
        return since <= world.cluster.splitAt || promises.hasLapsed(turn.name(), since + 1);
    }

    private boolean acts(Side side, String name) {
        return Mandates.acts(side, side.partitions.get(world.key(name)));
    }

    /** A command other than a merge or load was committed. */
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
                if (acts(side, name)) {
                    promises.check(side, name, worker);
                }
                if (old != null && isSame(old, worker)) {
                    checkCommit(side, old, worker);
                    checkLosses(side, name, task(old), task(worker));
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
        if ((side == world.cluster.main() ? step == 1 : step > 1) && side.isInDoubt(time.now())) {
            changedInDoubt.add(worker.name());
        }
        if (token != null && parent != null) {
            WorkerSnapshot given = Objects.requireNonNull(handedOut.get(token));
            require(
                    Invariant.TURN_IS_COMMITTED_ONCE,
                    side.history.add(turn(given)) || wasContested(markedAt.getOrDefault(token, 0L)),
                    both);
            require(
                    Invariant.CRON_TIME_HAS_ONE_TURN,
                    !worker.name().equals(Role.CRON.name()) || origin.dueAt() == parent.nextCronAt(),
                    both);
            undelivered.remove(token);
        }
    }

    private void checkLosses(Side side, String name, WorkerEntry old, WorkerEntry task) {
        WorkerEntry.Attempt lost = old.attempt();
        if (task.losses() > old.losses()) {
            boolean isLost = lost != null
                    && (wasUpset(name, lost)
                            || (!side.processes.contains(lost.process()) && !world.hasDrained(lost.process())));
            require(
                    Invariant.INNOCENT_IS_NOT_PAUSED,
                    isLost
                            && task.losses() == old.losses() + 1
                            && (task.paused() == old.paused() || task.losses() >= 3),
                    () -> old + " became " + task);
        }
    }

    static WorkerEntry.Attempt attempt(WorkerSnapshot worker) {
        return Objects.requireNonNull(task(worker).attempt());
    }

    private void checkHandOut(Side side, WorkerSnapshot old, WorkerSnapshot worker) {
        WorkerEntry.Attempt attempt = task(worker).attempt();
        if (attempt != null && !attempt.equals(task(old).attempt())) {
            handedOut.put(attempt.token(), worker);
            markedAt.put(attempt.token(), time.now());
            require(Invariant.TURN_IS_COMMITTED_ONCE, !side.history.contains(turn(worker)), () -> describe(worker));
            require(Invariant.ACKNOWLEDGED_CHANGE_STAYS, !task(worker).paused(), () -> describe(worker));
            WorkerSnapshot row = world.settings.awaitStore() ? world.store.row(worker.name()) : null;
            // The store may hold the state of another side, which then replaces this one
            boolean isSaved =
                    row != null && (origin(row).stamp() == origin(worker).stamp() || wasContested(VirtualTime.START));
            require(
                    Invariant.TURN_AWAITS_THE_STORE,
                    !world.settings.awaitStore() || isSaved || !acts(side, worker.name()),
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
                            || wasUpset(turn.name(), other.attempt())
                            || wasUpset(turn.name(), run.attempt()),
                    () -> describe(worker) + " runs beside " + describe(other.worker()));
        }
        running.add(run);
        if (world.hasQuorum && !isLate(center, turn)) {
            checkSide(run);
            promiseState(run, center.handedOutAt(turn));
        }
        String id = turn.id();
        String payload = turn(worker) + " after update " + origin(worker).lastUpdate();
        require(
                Invariant.RETRY_KEEPS_ITS_ID,
                id.equals(idOfTurn.computeIfAbsent(payload, key -> id))
                        && payload.equals(turnOfId.computeIfAbsent(id, key -> payload)),
                () -> describe(worker));
        if (state.role() == Role.KILLER
                && !wasUpset(turn.name(), run.attempt())
                && !calledAt.containsKey(turn.name())) {
            require(Invariant.KILLER_IS_PAUSED, ++kills <= 3, () -> describe(worker));
        }
    }

    /** A side that has begun a turn must have lost its mandate before another side begins one. */
    private void checkSide(Run run) {
        Side side = run.center().side;
        Side other = begunAt.put(run.worker().name(), side);
        require(
                Invariant.TURN_BEGINS_ON_ONE_SIDE,
                other == null
                        || other == side
                        || !world.cluster.sides.contains(other)
                        || other.isOusted
                        || side.isOusted
                        || Mandates.term(other) == 0
                        || hasLostItsVoters(other),
                () -> describe(run.worker()));
    }

    /** The others keep their mandate until they notice the crash. */
    private static boolean hasLostItsVoters(Side side) {
        return side.view.stream().anyMatch(member -> !member.isAlive)
                && side.centers.stream().noneMatch(center -> center.mandate().mayUseStore());
    }

    private void promiseState(Run run, long asOf) {
        Origin given = origin(run.worker());
        promises.add(
                run.center().side,
                run.worker().name(),
                null,
                worker -> !isSame(run.worker(), worker) || origin(worker).follows(given),
                asOf);
    }

    void ended(SimulatedInstance center, RunningTurn<?> turn, boolean hasSucceeded) {
        world.log("%s ends %s, %s", center, turn.name(), hasSucceeded ? "completed" : "failed");
        busyAt.put(turn.name(), time.now());
        kills = turn.name().equals(Role.KILLER.name()) && center.isAlive ? 0 : kills;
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
                            || wasUpset(run.worker().name(), run.attempt())
                            || center.side.history.contains(incarnation(run.worker())),
                    () -> describe(run.worker()));
        }
    }

    boolean isCalled(Role role) {
        return calledAt.containsKey(role.name());
    }

    /** A client begins a call. Returns what takes the promise of its answer. */
    ObjLongConsumer<Predicate<WorkerSnapshot>> called(Side side, String name, Call call) {
        calledAt.put(name, time.now());
        promises.called(name, call);
        int eraOfCall = era;
        boolean isMerging = world.cluster.sides.size() == 1 && wasDivided(time.now());
        return (holds, asOf) -> {
            if (world.hasQuorum || (era == eraOfCall && !isMerging)) {
                promises.add(side, name, call, holds, asOf);
            }
        };
    }

    void callEnded(String name) {
        calledAt.remove(name);
        kills = name.equals(Role.KILLER.name()) ? 0 : kills;
    }

    /** A side is about to load a roster. */
    void loads(Side side, Partition partition) {
        world.log("%s load roster %d", side.centers, partition.key);
        forgetHistory(side, partition.key);
        goesOnWith(partition);
    }

    /** Only this copy, the store, and the copies of an acting side that rejoins count from now on. */
    void goesOnWith(Partition partition) {
        kills = 0;
        Stream<Roster> merging = world.cluster.merging.stream()
                .filter(merge -> merge.key() == partition.key && merge.isAwaited())
                .map(Merge::roster);
        promises.lapse(
                partition.key,
                Stream.concat(Stream.ofNullable(partition.backup.getValue()), merging)
                        .toList());
    }

    void lostMerge(Roster copy) {
        if (!world.hasQuorum) {
            copy.living().forEach(worker -> neverMerged.add(incarnation(worker)));
        }
    }

    /** The last copy that a side had of a roster is gone. */
    void lostCopy(int key) {
        world.log("a copy of roster %d is lost", key);
        Stream<Roster> kept = world.cluster.sides.stream()
                .flatMap(side ->
                        Stream.ofNullable(side.partitions.get(key).backup.getValue()));
        Stream<Roster> merging = world.cluster.merging.stream()
                .filter(merge -> merge.key() == key)
                .map(Merge::roster);
        promises.lapse(key, Stream.concat(kept, merging).toList());
    }

    /** Lost turns run again under the same ids. */
    private void forgetHistory(Side side, int key) {
        side.history.removeIf(entry -> key(entry) == key);
    }

    private int key(String historyEntry) {
        return world.key(historyEntry.substring(0, historyEntry.indexOf('/')));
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
        for (Side side : world.cluster.sides) {
            for (Role role : Role.values()) {
                String name = role.name();
                if (acts(side, name)) {
                    promises.check(
                            side,
                            name,
                            Objects.requireNonNull(side.partitions
                                            .get(world.key(name))
                                            .backup
                                            .getValue())
                                    .find(name));
                }
            }
        }
        boolean mustAct = time.now() - Math.max(calmSince, world.cluster.crashedAt) > MAX_DELAY_MILLIS;
        for (SimulatedInstance center : world.cluster.active()) {
            Mandate mandate = center.mandate();
            require(Invariant.INSTANCE_ACTS_SOON, !mustAct || mandate.mayUseStore(), () -> center + " has " + mandate);
        }
        for (Partition partition : world.cluster.main().partitions) {
            require(
                    Invariant.INSTANCE_ACTS_SOON,
                    !mustAct || partition.isLoaded(),
                    () -> "roster %d is not loaded".formatted(partition.key));
            Map<String, WorkerSnapshot> committed = partition.committed();
            if (partition.unreplicated.isEmpty()) {
                Map<String, WorkerSnapshot> owned = workers(partition.owner.getValue());
                require(
                        Invariant.BACKUP_EQUALS_OWNER,
                        describe(owned).equals(describe(committed)),
                        () -> describe(owned) + " and " + describe(committed));
            }
            committed.forEach((name, worker) -> {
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
                // A roster that is loaded again has earlier deadlines
                long loadedAt = Math.max(promises.lapsedAt(name), killerForgivenAt());
                long since = Math.max(
                        Math.max(Math.max(dueAt, overtakenUntil(dueAt)), loadedAt),
                        Math.max(calmSince, busyAt.getOrDefault(name, 0L)));
                require(
                        mark != null ? Invariant.MARK_HAS_A_THREAD : Invariant.DUE_WORKER_RUNS_SOON,
                        time.now() - since < MAX_DELAY_MILLIS + world.skewMillis,
                        () -> describe(worker));
            });
        }
    }

    /** Notes the turn of a worker of {@link SimulatedTransactions}. After an outage, these fill the threads for a while. */
    void beginsOther(long dueAt) {
        otherDueAt = dueAt;
        otherBeganAt = time.now();
    }

    /** The oldest turns come first. */
    private long overtakenUntil(long dueAt) {
        return otherDueAt < dueAt ? otherBeganAt : 0;
    }

    /** Losses are counted in the roster alone, so the killer causes three more crashes if that is lost. */
    private long killerForgivenAt() {
        return busyAt.containsKey(Role.KILLER.name()) ? promises.lapsedAt(Role.KILLER.name()) : 0;
    }

    private void beginEra() {
        era++;
        kills = 0;
        if (!world.hasQuorum) {
            promises.clear();
        }
    }

    void split() {
        beginEra();
        world.transactions.split();
        beforeSplit.clear();
        changedInDoubt.clear();
        world.cluster.main().partitions.forEach(partition -> beforeSplit.putAll(partition.committed()));
    }

    void rejoined(Side smaller, Side into) {
        mandates.rejoined(smaller, into);
        beginEra();
        historyOfSmaller.clear();
        historyOfSmaller.addAll(smaller.history);
    }

    void merged(Side side, Partition partition, @Nullable Roster present, Roster other) {
        Map<String, WorkerSnapshot> merged = partition.committed();
        world.log("roster %d is merged: %s", partition.key, (Supplier<?>) () -> describe(merged));
        if (present != null) {
            Roster reversed = Roster.merge(other, present);
            for (Roster again : List.of(reversed, Roster.merge(reversed, other), Roster.merge(present, reversed))) {
                require(
                        Invariant.MERGE_ORDER_IS_IRRELEVANT,
                        describe(workers(again)).equals(describe(merged)),
                        () -> describe(workers(again)) + " and " + describe(merged));
            }
        }
        if (world.hasQuorum) {
            forgetHistory(side, partition.key); // the promises tell what must stay
        } else if (present != null) {
            checkLargerSideWins(partition, present, other);
        }
    }

    private void checkLargerSideWins(Partition partition, Roster larger, Roster smaller) {
        Set<String> history = world.cluster.main().history;
        historyOfSmaller.stream().filter(entry -> key(entry) == partition.key).forEach(history::add);
        Map<String, WorkerSnapshot> merged = partition.committed();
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

    /** All centers have ended, or could crash now. */
    void allEnded(boolean isGraceful, long calmSince) {
        Map<String, WorkerSnapshot> committed = new TreeMap<>();
        world.cluster
                .main()
                .partitions
                .forEach(partition -> committed.putAll(
                        world.cluster.main().centers.isEmpty() ? partition.remains : partition.committed()));
        if (isGraceful) {
            Stream.of(Role.values())
                    .map(role -> world.store.row(role.name()))
                    .filter(Objects::nonNull)
                    .forEach(row -> require(
                            Invariant.FULL_STOP_LOSES_NOTHING,
                            !row.lives()
                                    || committed.containsKey(row.name())
                                    || changedAfterDrain.contains(row.name())
                                    || isNeverMerged(row.name()),
                            () -> describe(row) + " returns"));
        }
        committed.keySet().removeAll(changedAfterDrain);
        committed.keySet().removeIf(this::isNeverMerged);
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
                        lostMillis(origin(worker), stored) <= WorkerRoster.MERGED_TURNS_MILLIS + world.skewMillis,
                        both);
            }
        });
    }

    private boolean isNeverMerged(String name) {
        WorkerSnapshot row = world.store.row(name);
        return row != null && neverMerged.contains(incarnation(row));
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
