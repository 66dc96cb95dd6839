package dev.dispatch.engine.turn;

import static dev.dispatch.engine.turn.WorkerInvariants.task;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.dispatch.engine.roster.Exchange;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.Results;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.turn.SimulatedClient.Call;
import dev.dispatch.engine.turn.SimulatedCluster.Partition;
import dev.dispatch.engine.turn.SimulatedCluster.Side;
import dev.dispatch.engine.turn.SimulatedWorkers.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.util.unit.DataSize;

/**
 * Runs the real loops, rosters and clients of an application's workers in virtual time: a minute with faults and calls, then a quiet time.
 * The seed decides everything. It selects only some of the faults and workers, because a busy neighbour can hide that a worker is stuck.
 */
public final class WorkerSimulation {
    private static final long FAULTS_MILLIS = 60_000;
    private static final long QUIET_MILLIS = 15_000;
    private static final long REUNION_MILLIS = 10_000;
    private static final long MAX_MILLIS = 600_000;

    private enum Fault {
        BAD_NETWORK,
        MOVE,
        CRASH,
        LEAVE,
        SHORT_FREEZE,
        SLOW_STORE,
        NO_STORE,
        LONG_FREEZE,
        SPLIT,
        FULL_STOP,
        FULL_CRASH
    }

    /** Planted to test the invariants. */
    enum Bug {
        /** A roster forgets that an attempt runs. */
        MARK_IS_LOST,
        /** A result is committed although another attempt has begun since. */
        COMMIT_WITHOUT_TOKEN,
        /** A row of the outbox is deleted in one transaction, and its effect is saved in the next. */
        DELETE_BEFORE_SAVE,
        /** The effect of a row is saved, and the row stays. */
        RECEIPT_IS_LOST,
        /** An instance asks for a majority of the members that it saw last, not of the voters. */
        COUNT_AGAINST_LAST_VIEW,
        /** A save commits although the voters have changed. */
        SAVE_WITHOUT_EPOCH
    }

    final VirtualTime time = new VirtualTime();
    final SplittableRandom random;
    final WorkerSettings settings;

    /** Without a quorum, both sides of a split go on, as they do without a store. */
    final boolean hasQuorum;

    final boolean hasOneHost;
    final boolean acknowledgesStored;

    /** The greatest difference between two clocks. */
    final int skewMillis;

    final SimulatedCluster cluster;
    final SimulatedStore store = new SimulatedStore(this);
    final SimulatedWorkers workers = new SimulatedWorkers(this);
    final WorkerInvariants invariants = new WorkerInvariants(this);

    final SimulatedTransactions transactions = new SimulatedTransactions(this);
    final @Nullable Bug planted;
    private final @Nullable Consumer<String> trace;
    private final List<Fault> faults;
    private final List<Role> roles;
    private final int size;
    private final List<SimulatedInstance> leavers = new ArrayList<>();
    private long disturbedUntil;

    /** When the instances last had to wait for the death of voters. */
    private long bereftAt;

    /** Whether a split or a stop of all centers is under way. */
    private boolean isUpset;

    private boolean isStopping;
    private boolean isQuiet;

    WorkerSimulation(long seed, @Nullable Bug planted, @Nullable Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.planted = planted;
        this.trace = trace;
        this.faults = new ArrayList<>(some(Fault.values()));
        if (random.nextBoolean()) {
            faults.addAll(Collections.nCopies(faults.size(), Fault.SPLIT));
        }
        this.roles = some(Role.values());
        this.hasQuorum = random.nextInt(6) > 0;
        this.hasOneHost = random.nextBoolean();
        this.acknowledgesStored = hasQuorum && random.nextInt(4) == 0;
        this.skewMillis = hasQuorum ? any(List.of(0, 6_000)) : 0;
        this.size = any(hasQuorum ? List.of(1, 2, 2, 3, 3, 3, 4, 5) : List.of(3, 3, 5));
        this.cluster = new SimulatedCluster(this, random.nextInt(2, 5));
        this.settings = new WorkerSettings(
                any(List.of(4, 256)),
                Double.POSITIVE_INFINITY,
                Duration.ofSeconds(5),
                Duration.ofMillis(500),
                Duration.ofSeconds(8),
                DataSize.ofKilobytes(1),
                false,
                random.nextInt(4) == 0,
                Duration.ofDays(7));
    }

    /** Runs a schedule, and returns the violation; null if there is none. */
    public static @Nullable String violation(long seed, @Nullable Consumer<String> trace) {
        Throwable failure = new WorkerSimulation(seed, null, trace).run();
        return failure == null || failure instanceof WorkerInvariants.Violation
                ? failure == null ? null : failure.getMessage()
                : failure + " at " + Arrays.toString(failure.getStackTrace());
    }

    @Nullable
    Throwable run() {
        Logger logger = (Logger) LoggerFactory.getLogger("dev.dispatch.engine");
        Level level = logger.getLevel();
        logger.setLevel(Level.ERROR); // turns and the store fail on purpose
        try (store) {
            return time.run(this::script);
        } finally {
            logger.setLevel(level);
        }
    }

    private void script() {
        log("%s, %s, %s", faults, roles, settings);
        log("quorum: %s, one host: %s, stored: %s, skew: %d ms", hasQuorum, hasOneHost, acknowledgesStored, skewMillis);
        time.after(MAX_MILLIS, () -> time.fail(new IllegalStateException("The schedule does not end")));
        repeat(() -> 1_000, this::noticeDeadVoters);
        cluster.coldStart(size);
        disturb(0);
        roles.forEach(role -> time.after(0, () -> call(Call.ENLIST, role)));
        repeat(() -> 1_000, invariants::checkProgress);
        int callMillis = any(List.of(500, 2_000, 10_000));
        repeat(() -> random.nextInt(callMillis), () -> call(any(List.of(Call.values())), any(roles)));
        int commitMillis = any(List.of(1_000, 5_000));
        repeat(() -> random.nextInt(commitMillis), () -> {
            if (!isQuiet) {
                transactions.begin();
            }
        });
        repeat(() -> 1_000, transactions::checkStore);
        int faultMillis = any(List.of(1_000, 4_000, 20_000));
        repeat(() -> random.nextInt(faultMillis), () -> inject(any(faults)));
        time.sleep(FAULTS_MILLIS);
        isQuiet = true;
        disturb(0);
        time.sleepUntil(() -> time.now() - Math.max(calmSince(), cluster.crashedAt) > QUIET_MILLIS
                && roles.stream().noneMatch(invariants::isCalled));
        transactions.checkEffects();
        if (random.nextBoolean()) {
            stopAll();
        } else {
            invariants.allEnded(false, calmSince()); // as if all crashed now
        }
    }

    private void repeat(Supplier<Integer> millis, Runnable action) {
        time.after(millis.get(), () -> {
            repeat(millis, action);
            action.run();
        });
    }

    /** One call for a name at a time, so that its answer tells what the worker must be like. */
    private void call(Call call, Role role) {
        if (!isQuiet
                && !isStopping
                && !invariants.isCalled(role)
                && !cluster.active().isEmpty()) {
            new SimulatedClient(this, any(cluster.active())).call(call, role);
        }
    }

    private void inject(Fault fault) {
        if (isQuiet || isStopping || cluster.active().isEmpty()) {
            return;
        }
        SimulatedInstance center = any(cluster.active());
        switch (fault) {
            case BAD_NETWORK -> {} // lasts until the quiet time
            case MOVE -> cluster.move(any(center.side.partitions), center);
            case CRASH -> {
                disturb(SimulatedCluster.DETECTION_MILLIS);
                cluster.crash(center);
            }
            case LEAVE -> {
                if (center.side.hasDatabase && !center.side.isUnaware) {
                    cluster.join(center.side);
                } else {
                    cluster.restart(center.side);
                }
                leave(center);
            }
            case SHORT_FREEZE ->
                freeze(center, random.nextInt(SimulatedCluster.DETECTION_MILLIS), random.nextInt(2) * 200);
            case SLOW_STORE -> store.slowUntil = disturb(random.nextInt(10_000) + 2_000) - 2_000;
            case NO_STORE -> store.awayUntil = Math.max(store.awayUntil, disturb(random.nextInt(10_000)));
            case LONG_FREEZE, SPLIT, FULL_STOP, FULL_CRASH -> {
                if (!isUpset && (isWhole() || (hasQuorum && fault == Fault.SPLIT))) {
                    upset(fault, center);
                }
            }
        }
    }

    private boolean isWhole() {
        Side main = cluster.main();
        return cluster.restarts == 0
                && cluster.active().size() == main.view.size()
                && main.partitions.stream().allMatch(Partition::isLoaded);
    }

    private void upset(Fault fault, SimulatedInstance center) {
        long calmSince = calmSince();
        isUpset = true;
        if (fault == Fault.FULL_CRASH) {
            cluster.crashAll(cluster.main());
            transactions.allCrashed();
            invariants.allEnded(false, calmSince);
            cluster.coldStart(size);
        } else if (fault == Fault.FULL_STOP) {
            stopAll();
            cluster.coldStart(size);
        } else {
            divide(fault == Fault.LONG_FREEZE ? center : null);
        }
        isUpset = false;
        disturb(0);
    }

    /** Splits the cluster, or cuts a frozen center off. Blocks until one side is left. */
    private void divide(@Nullable SimulatedInstance frozen) {
        int millis = random.nextInt(any(List.of(6_000, 25_000)));
        if (frozen != null) {
            freeze(frozen, SimulatedCluster.DETECTION_MILLIS + random.nextInt(millis + 1), 5_000);
        }
        cluster.split(groups(frozen));
        List<Side> sides = cluster.sides;
        for (Side side : sides) {
            if (hasQuorum && random.nextInt(4) == 0) {
                time.after((long) random.nextInt(2) * random.nextInt(millis + 1), () -> {
                    log("%s lose the database", side.centers);
                    side.hasDatabase = false;
                });
            }
        }
        bustle(2 * SimulatedCluster.DETECTION_MILLIS);
        time.sleep(millis + 1);
        if (hasQuorum && random.nextInt(4) == 0) {
            cluster.crashAll(any(sides));
            time.sleep(random.nextInt(20_000));
        }
        while (sides.size() > 1) {
            Side side = hasQuorum ? any(sides) : sides.get(1);
            Side into = any(sides.stream().filter(other -> other != side).toList());
            bustle(1_000);
            time.sleep(1_000);
            if (random.nextBoolean()) {
                sides.forEach(each -> each.hasDatabase = true);
            }
            time.when(() -> side.isOusted || into.isOusted || !sides.contains(side), () -> {
                side.hasDatabase |= side.isOusted;
                into.hasDatabase |= into.isOusted;
            });
            cluster.merge(side, into);
        }
        Side main = cluster.main();
        main.hasDatabase = true;
        time.sleepUntil(() -> !main.isUnaware && !main.isOusted);
        while (main.centers.stream().filter(center -> !center.isLeaving).count() + cluster.restarts < size) {
            cluster.join(main);
        }
        log("the split is over");
        cluster.dividedUntil = time.now();
    }

    /** Without a quorum, a larger and a smaller side. Else two or three of any size; a lone center gets a rival. */
    private List<List<SimulatedInstance>> groups(@Nullable SimulatedInstance frozen) {
        List<SimulatedInstance> rest = new ArrayList<>(cluster.main().centers);
        List<List<SimulatedInstance>> groups = new ArrayList<>(List.of(rest));
        if (frozen != null) {
            rest.remove(frozen);
            groups.add(List.of(frozen));
            return groups;
        }
        do {
            List<SimulatedInstance> group = new ArrayList<>();
            for (int left = hasQuorum && rest.size() > 1 ? random.nextInt(1, rest.size()) : rest.size() / 2;
                    left > 0;
                    left--) {
                group.add(rest.remove(random.nextInt(rest.size())));
            }
            groups.add(group);
        } while (hasQuorum && groups.size() < 3 && rest.size() > 1 && random.nextInt(3) == 0);
        return groups;
    }

    /** Has much under way in a split or merge. */
    private void bustle(int millis) {
        for (int events = random.nextInt(20); events > 0; events--) {
            time.after(random.nextInt(millis), () -> call(any(List.of(Call.values())), any(roles)));
            time.after(random.nextInt(millis), () -> inject(Fault.MOVE));
        }
    }

    private void freeze(SimulatedInstance center, int millis, int suspendedMillis) {
        log("%s freezes for %d ms", center, millis);
        center.frozenUntil = disturb(millis);
        center.suspendedUntil = suspendedMillis == 0 ? 0 : center.frozenUntil + suspendedMillis;
    }

    private void leave(SimulatedInstance center) {
        leavers.add(center);
        center.leave();
        disturb(0);
    }

    /** Stops all centers within a second, once calls have ended and the store is up. */
    private void stopAll() {
        isStopping = true;
        time.sleepUntil(() -> time.now() >= disturbedUntil
                && isWhole()
                && roles.stream().noneMatch(invariants::isCalled)
                && cluster.active().stream().allMatch(center -> center.mandate().mayUseStore()));
        long start = time.now();
        isUpset = true;
        while (!cluster.main().view.isEmpty() || cluster.restarts > 0) {
            for (SimulatedInstance center : cluster.active()) {
                center.spawn(random.nextInt(1_000), () -> leave(center));
            }
            time.sleep(1_000);
        }
        invariants.allEnded(cluster.crashedAt < start, time.now());
        isStopping = false;
    }

    private long disturb(long millis) {
        disturbedUntil = Math.max(disturbedUntil, time.now() + millis);
        return time.now() + millis;
    }

    /** When the last injected fault ended that may delay turns. What workers do is no such fault. */
    long calmSince() {
        return isUpset || leavers.stream().anyMatch(center -> center.isAlive)
                ? time.now()
                : Math.max(disturbedUntil, bereftAt);
    }

    /** Fewer than half of the voters must wait until the others are known to be dead. After a merge, all wait for a missing one. */
    private void noticeDeadVoters() {
        long patience = hasOneHost ? REUNION_MILLIS : Mandates.SILENCE_MILLIS;
        if (hasQuorum && time.now() - Math.max(disturbedUntil, cluster.crashedAt) < patience) {
            Set<UUID> voters = store.table.voters();
            long living = cluster.main().centers.stream()
                    .filter(center -> voters.contains(center.process))
                    .count();
            boolean hasRejoined = time.now() - cluster.dividedUntil < REUNION_MILLIS;
            boolean hasEnded = cluster.all.stream().anyMatch(center -> !center.isAlive);
            bereftAt = (hasRejoined && hasEnded) || 2 * living < voters.size() ? time.now() : bereftAt;
        }
    }

    boolean hasDrained(UUID process) {
        return leavers.stream().anyMatch(center -> center.process.equals(process) && center.hasDrained);
    }

    int latency() {
        return random.nextInt(hasBadNetwork() && random.nextInt(30) == 0 ? 500 : 4);
    }

    boolean losesMessage() {
        return hasBadNetwork() && random.nextInt(40) == 0;
    }

    private boolean hasBadNetwork() {
        return !isQuiet && faults.contains(Fault.BAD_NETWORK);
    }

    int key(String name) {
        int number = SimulatedTransactions.has(name)
                ? name.hashCode() & Integer.MAX_VALUE
                : Role.valueOf(name).ordinal();
        return number % cluster.main().partitions.size();
    }

    UUID newId() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private <T> List<T> some(T[] all) {
        T certain = any(List.of(all));
        int percent = any(List.of(15, 40, 80));
        return Stream.of(all)
                .filter(each -> each.equals(certain) || random.nextInt(100) < percent)
                .toList();
    }

    /** Adds a line to the trace. An argument that takes time to compute is a {@link Supplier}. */
    @SuppressWarnings("AnnotateFormatMethod")
    void log(String format, Object... arguments) {
        if (trace != null) {
            Object[] values = Stream.of(arguments)
                    .map(each -> each instanceof Supplier<?> late ? late.get() : each)
                    .toArray();
            trace.accept("%,7d  %s".formatted(time.now() - VirtualTime.START, format.formatted(values)));
        }
    }

    /** Plants the bug, if there is one, when an exchange arrives. */
    Exchange tamper(Exchange exchange, Partition partition) {
        Roster roster = partition.owner.getValue();
        if (roster == null || (planted != Bug.MARK_IS_LOST && planted != Bug.COMMIT_WITHOUT_TOKEN)) {
            return exchange;
        }
        if (planted == Bug.MARK_IS_LOST) {
            if (partition.unreplicated.isEmpty() && random.nextInt(20) == 0) {
                partition.owner.setValue(withoutMarks(roster));
                partition.backup.setValue(withoutMarks(roster));
            }
            return exchange;
        }
        List<Result> results = new ArrayList<>();
        exchange.results().forEach(result -> {
            WorkerSnapshot worker = roster.find(result.name());
            WorkerEntry.Attempt present = worker == null ? null : task(worker).attempt();
            long token = present == null ? result.token() : present.token();
            results.add(new Result(
                    result.name(), token, result.state(), result.next(), result.failure(), result.outcome(), 0));
        });
        return new Exchange(
                exchange.here(),
                exchange.process(),
                "web-1",
                exchange.request(),
                exchange.firstToken(),
                Results.of(results),
                exchange.running(),
                exchange.term());
    }

    private static Roster withoutMarks(Roster roster) {
        WorkerRoster.Extras all = ((WorkerRoster) roster).extras();
        Arrays.asList(all.entries()).replaceAll(SimulatedStore::withoutAttempt);
        return WorkerRoster.of(roster.snapshot(), all);
    }
}
