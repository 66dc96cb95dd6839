package dev.dispatch.center.simulation;

import dev.dispatch.center.simulation.History.Incarnation;
import dev.dispatch.center.superhero.Turn;
import dev.dispatch.center.superhero.registry.HeroCommand;
import dev.dispatch.center.superhero.registry.PlannedTermination;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Watches all changes from outside, remembers what clients were told, and throws a {@link Violation}. */
final class Invariants {
    /** Mostly the latest heartbeat of a center that becomes the oldest; see {@code ClusterClock}. */
    private static final long CLOCK_TOLERANCE = 1_000;

    /** From the end of all faults until every overdue hero must have taken a turn, without its beats. */
    private static final long WAIT_TOLERANCE = 2_500;

    private static final long CALM = 25_000;

    /** The enlistment of a hero that an incomplete replica has created; see {@link dev.dispatch.simulation}. */
    private static final long UNKNOWN = Long.MIN_VALUE;

    /** The retention of answers, minus a minute for what clocks differ. */
    private static final long RETRY_TIME = 60_000;

    static final long NEVER = Long.MAX_VALUE;

    /** A hero as the clients know it. */
    static final class Life {
        final int partition;
        long enlistedAt;
        final Set<UUID> requests = new HashSet<>(2);
        boolean ended;
        boolean excused;

        /** When its enlistment was requested, in virtual time. */
        long madeAt;

        /** When its enlistment was acknowledged. */
        long acknowledgedAt = NEVER;

        /** When its termination was acknowledged. */
        long endAcknowledgedAt = NEVER;

        /** Whether its enlistment or its termination was acknowledged as stored. */
        boolean isStored;

        boolean isEndStored;

        /** The run of the cluster in which it enlisted. */
        int run;

        /** By how much stops of the whole cluster have moved its deadlines. */
        long shift;

        /** Whether its client was told that the name is taken: it enlisted on another side of a split. */
        boolean refused;

        long lastTurnAt;

        Life(int partition, long enlistedAt) {
            this.partition = partition;
            this.enlistedAt = enlistedAt;
            this.lastTurnAt = enlistedAt;
        }

        boolean isAcknowledged() {
            return acknowledgedAt != NEVER;
        }
    }

    /** A planned termination as the clients know it. */
    private static final class Plan {
        final long plannedAt;
        boolean undone;
        boolean wasTooLate;
        boolean executed;
        boolean excused;

        Plan(long plannedAt) {
            this.plannedAt = plannedAt;
        }
    }

    final Schedule.Settings settings;
    private final boolean acceptsRefused;
    final Map<Incarnation, Life> lives = new LinkedHashMap<>();
    /** By the first half of their ids, which the commands of a plan share. */
    private final Map<Long, Plan> plans = new HashMap<>();

    long disturbedAt;

    /**
     * Whether the cluster was split, or has lost all replicas of a roster. The store may then have changes that no
     * center has.
     */
    boolean hasForked;

    /** The number of the cluster's latest run in the store. */
    int run;

    Invariants(Schedule.Settings settings, Set<KnownHole> excluded) {
        this.settings = settings;
        this.acceptsRefused = excluded.contains(KnownHole.REFUSED_NAMESAKE);
    }

    /** Heroes may wait for a while from now on. */
    void disturb(long now) {
        disturbedAt = now;
    }

    /** Checks a center that sends beats. */
    static void checkPatrol(SimulatedCenter center, long now) {
        require(now >= center.waitsUntil, Invariant.THAWED_CENTER_WAITS, center, "was given up, and sends beats");
    }

    /** Checks an operation that the owner of a partition has run. */
    void executed(
            SimulatedCluster cluster,
            SimulatedCenter owner,
            Operation operation,
            Replica before,
            Replica replica,
            @Nullable Object answer,
            long now) {
        History history = cluster.histories[replica.partition];
        if (operation instanceof Operation.Beat) {
            checkBeat(history, owner, before, replica, (TurnReport) Objects.requireNonNull(answer), now);
        } else if (operation instanceof Operation.Command command) {
            checkCommand(history, command, before, replica, (Integer) Objects.requireNonNull(answer), now);
        } else {
            return;
        }
        checkHeroes(history, replica);
    }

    private void checkBeat(
            History history, SimulatedCenter owner, Replica before, Replica replica, TurnReport report, long now) {
        int turns = 0;
        for (WorkerSnapshot earlier : before.roster().living()) {
            Incarnation incarnation = Incarnation.of(earlier);
            WorkerSnapshot hero = replica.roster().find(earlier.name());
            if (hero == null || !incarnation.is(hero)) {
                turns++;
                life(incarnation, replica.partition).ended = true;
                history.fallen.add(incarnation);
                checkFall(incarnation, earlier.turns() + 1, replica.roster());
            } else if (hero.turns() != earlier.turns()) {
                turns += hero.turns() - earlier.turns();
                boolean next = hero.turns() == earlier.turns() + 1;
                require(next, Invariant.TURNS_NEVER_GO_BACK, incarnation, "skipped a turn");
                Life life = life(incarnation, replica.partition);
                checkTime(incarnation, life, hero.turns(), now);
                life.lastTurnAt = now;
            }
        }
        require(report.turns() == turns, Invariant.TURNS_COUNT_ONCE, turns, "turns were reported as", report.turns());
        checkHome(owner, before.extras(), replica.extras());
    }

    void checkFall(Incarnation incarnation, int turns, HeroRoster roster) {
        Tombstone tombstone = roster.lookUp(incarnation.name()).tombstone();
        boolean replayable = tombstone != null
                && tombstone.cause() == Tombstone.Cause.FALLEN
                && tombstone.turns() == turns
                && !Turn.last(incarnation.name(), tombstone, settings.rules(), 1)
                        .isEmpty();
        require(replayable, Invariant.STATE_IS_REPLAYABLE, incarnation, "fell, with", tombstone);
    }

    private void checkTime(Incarnation incarnation, Life life, int turns, long now) {
        if (life.enlistedAt == UNKNOWN) {
            return;
        }
        long untilDue = settings.rules().dueAt(incarnation.enlistedAt(), turns - 1) - incarnation.enlistedAt();
        long due = life.enlistedAt + untilDue;
        require(now >= due - CLOCK_TOLERANCE, Invariant.NO_TURN_EARLY, incarnation, "acts early by ms:", due - now);
        long since = Math.max(Math.max(due, life.lastTurnAt), disturbedAt + CALM);
        boolean waited = now - since > WAIT_TOLERANCE + 3 * settings.beat();
        require(!waited, Invariant.NO_HERO_WAITS, incarnation, "waited for ms:", now - since);
    }

    private static void checkHome(SimulatedCenter owner, HeroRoster.Extras before, HeroRoster.Extras after) {
        UUID from = home(before);
        UUID to = home(after);
        boolean moved = from != null && !from.equals(to);
        // a late beat may give a new roster its first home; the owner's sweep corrects that, as the check at rest shows
        if (moved) {
            require(owner.id.equals(to), Invariant.OWNER_IS_HOME, owner, "is the owner, but the home moved to", to);
        }
        int epoch = before.epoch() + (moved ? 1 : 0);
        require(after.epoch() == epoch, Invariant.EPOCH_COUNTS_MOVES, owner, "should have epoch", epoch);
    }

    private void checkCommand(
            History history, Operation.Command command, Replica before, Replica replica, int answer, long now) {
        boolean same = before.roster().size() == replica.roster().size();
        for (WorkerSnapshot earlier : before.roster().living()) {
            Incarnation incarnation = Incarnation.of(earlier);
            WorkerSnapshot hero = replica.roster().find(earlier.name());
            if (hero == null || !incarnation.is(hero)) {
                same = false;
                life(incarnation, replica.partition).ended = true;
                history.removed
                        .computeIfAbsent(command.id(), first -> new HashSet<>())
                        .add(incarnation);
                checkPlan(command, incarnation);
            } else {
                require(hero.turns() == earlier.turns(), Invariant.TURNS_NEVER_GO_BACK, incarnation, "took a turn");
            }
        }
        Integer first = history.answers.putIfAbsent(command.id(), answer);
        if (first != null && now - command.madeAt() < RETRY_TIME) {
            boolean once = same && first == answer;
            require(once, Invariant.COMMANDS_RUN_ONCE, command, "ran again; answers:", first, answer);
        }
        if (command.command() instanceof HeroCommand.Enlist enlist) {
            noteEnlistment(history, command, enlist.now(), before, replica);
        }
        int epoch = before.extras().epoch();
        boolean stays =
                home(before.extras()) == null || epoch == replica.extras().epoch();
        require(stays, Invariant.EPOCH_COUNTS_MOVES, command, "changed the epoch");
    }

    private void noteEnlistment(History history, Operation.Command command, long now, Replica before, Replica replica) {
        for (String name : command.names()) {
            WorkerSnapshot hero = replica.roster().find(name);
            if (hero != null && before.roster().find(name) == null) {
                long enlistedAt = command.madeAt() + hero.enlistedAt() - now;
                Life life = life(Incarnation.of(hero), replica.partition, enlistedAt);
                life.requests.add(command.id());
                life.madeAt = command.madeAt();
                history.enlisted.add(Incarnation.of(hero));
            }
        }
    }

    private void checkPlan(Operation.Command command, Incarnation incarnation) {
        Plan plan = plans.get(command.id().getMostSignificantBits());
        if (plan != null) {
            plan.executed = true;
            checkUndone(command.id(), plan);
            Life life = lives.get(incarnation);
            boolean late = life != null && life.madeAt > plan.plannedAt + CLOCK_TOLERANCE;
            require(!late, Invariant.NAMESAKES_ARE_SPARED, incarnation, "enlisted after the plan");
        }
    }

    private static void checkUndone(UUID id, Plan plan) {
        boolean respected = plan.excused || !plan.undone || !plan.executed;
        require(respected, Invariant.UNDONE_DOES_NOTHING, id, "was undone, but terminated heroes");
    }

    private void checkHeroes(History history, Replica replica) {
        Set<String> names = new HashSet<>();
        for (WorkerSnapshot hero : replica.roster().living()) {
            Incarnation incarnation = Incarnation.of(hero);
            require(names.add(hero.name()), Invariant.ONE_INCARNATION_PER_NAME, incarnation, "occurs twice");
            require(!history.isGone(incarnation), Invariant.GONE_STAYS_GONE, incarnation, "is back");
            long next = settings.rules().dueAt(hero.enlistedAt(), hero.turns())
                    + life(incarnation, replica.partition).shift;
            require(hero.nextTurnAt() == next, Invariant.DEADLINES_FIT, incarnation, "has another deadline");
            int known = history.turns.getOrDefault(incarnation, 0);
            require(hero.turns() >= known, Invariant.TURNS_NEVER_GO_BACK, hero, "had turns:", known);
            history.turns.put(incarnation, hero.turns());
        }
    }

    /** Whether the rules give a hero this state after so many turns. */
    boolean isReplayable(WorkerSnapshot hero) {
        return hero.turns() == 0 || !Turn.last(hero, settings.rules(), 1).isEmpty();
    }

    /** A client was told that a command is done. */
    void acknowledged(SimulatedCluster cluster, int partition, Operation.Command command, int answer, long now) {
        History history = cluster.histories[partition];
        lives.forEach((incarnation, life) -> {
            if (life.partition == partition && life.requests.contains(command.id())) {
                life.refused |= answer == 0;
                // A new owner that lacks the first execution enlists another incarnation, and answers for that one
                if (answer == command.names().size() && history.enlisted.contains(incarnation)) {
                    life.acknowledgedAt = now;
                }
            }
        });
        Set<Incarnation> removed = history.removed.getOrDefault(command.id(), Set.of());
        history.terminated.addAll(removed);
        removed.forEach(incarnation -> life(incarnation, partition).endAcknowledgedAt = now);
    }

    /** A client was told that what a command has done is stored. */
    void stored(SimulatedCluster cluster, UUID request) {
        for (Life life : lives.values()) {
            life.isStored |= life.isAcknowledged() && life.requests.contains(request);
        }
        for (History history : cluster.histories) {
            for (Incarnation incarnation : history.removed.getOrDefault(request, Set.of())) {
                life(incarnation, 0).isEndStored = true;
            }
        }
    }

    /** All centers have stopped. What is not saved is lost. */
    void stopped() {
        plans.values().forEach(plan -> plan.excused = true);
    }

    void planned(UUID id, long now) {
        plans.putIfAbsent(id.getMostSignificantBits(), new Plan(now));
    }

    void answeredUndo(UUID id, boolean undone, boolean isKnown) {
        Plan plan = Objects.requireNonNull(plans.get(id.getMostSignificantBits()));
        plan.undone |= undone;
        plan.wasTooLate |= !undone && isKnown;
        checkUndone(id, plan);
    }

    /** Centers go on without each other. Each side may decide on its own about plans that are open. */
    void split() {
        hasForked = true;
        plans.values().stream().filter(plan -> !plan.undone && !plan.executed).forEach(plan -> plan.excused = true);
    }

    /** More replicas were lost than there are backups. */
    void excuse(SimulatedCluster cluster, int partition) {
        hasForked = true;
        cluster.histories[partition].forget();
        lives.values().stream().filter(life -> life.partition == partition).forEach(life -> life.excused = true);
        plans.values().forEach(plan -> plan.excused = true);
    }

    /** Another replica becomes the owner; it may lack as many turns as it lacks changes. */
    void promoted(History history, Replica replica, long missedChanges) {
        HeroRoster roster = replica.roster();
        history.turns.replaceAll((incarnation, turns) -> {
            WorkerSnapshot hero = roster.find(incarnation.name());
            if (hero == null || !incarnation.is(hero)) {
                return missedChanges > 0 ? 0 : turns;
            }
            boolean fits = turns - hero.turns() <= missedChanges || replica.version < history.mergeVersion;
            require(fits, Invariant.TURNS_NEVER_GO_BACK, hero, "was promoted; had turns:", turns);
            return Math.min(turns, hero.turns());
        });
        if (missedChanges > 0) {
            history.enlisted.removeIf(
                    incarnation -> !incarnation.is(roster.find(incarnation.name())) && isUnknown(incarnation, roster));
            history.fallen.removeIf(incarnation -> isUnknown(incarnation, roster));
            history.removed.values().forEach(all -> all.removeIf(incarnation -> isUnknown(incarnation, roster)));
            history.answers.keySet().retainAll(replica.snapshot().commands());
        }
    }

    /** Whether a replica has no tombstone of an incarnation, or of a later one. */
    private static boolean isUnknown(Incarnation incarnation, HeroRoster roster) {
        Tombstone tombstone = roster.lookUp(incarnation.name()).tombstone();
        return tombstone == null || tombstone.enlistedAt() < incarnation.enlistedAt();
    }

    /** Two sides of a split were merged: {@code other} into {@code cluster}. */
    void merged(
            History history, History side, Replica replica, HeroRoster existing, HeroRoster merging, HeroRoster third) {
        History united = history.copy();
        united.unite(side);
        // either answer may remain, and the histories are united only when the backups have merged
        history.answers.keySet().retainAll(united.answers.keySet());
        side.answers.keySet().retainAll(united.answers.keySet());
        history.mergeVersion = replica.version;
        HeroRoster merged = merge(existing, merging);
        requireEqual(merge(merging, existing), merged);
        requireEqual(merge(merged, existing), merged);
        requireEqual(merge(merging, merged), merged);
        requireEqual(merge(merged, third), merge(existing, merge(merging, third)));
        for (WorkerSnapshot hero : replica.roster().living()) {
            Incarnation incarnation = Incarnation.of(hero);
            require(!united.isGone(incarnation), Invariant.GONE_STAYS_GONE, incarnation, "is back after a merge");
            int most = united.turns.getOrDefault(incarnation, 0);
            require(hero.turns() >= most, Invariant.TURNS_NEVER_GO_BACK, hero, "had turns:", most);
        }
    }

    private static HeroRoster merge(HeroRoster a, HeroRoster b) {
        return (HeroRoster) Operation.Merge.merge(a, b);
    }

    private static void requireEqual(HeroRoster a, HeroRoster b) {
        boolean equal = Replica.digest(a.snapshot(), a.extras()) == Replica.digest(b.snapshot(), b.extras());
        require(equal, Invariant.MERGE_ORDER_IS_IRRELEVANT, "two orders differ");
    }

    /** All faults are over, and the cluster is whole. */
    void atRest(SimulatedCluster cluster, long clusterTime, long restsSince) {
        for (int partition = 0; partition < settings.partitions(); partition++) {
            List<SimulatedCenter> row = cluster.table.get(partition);
            Replica replica = row.get(0).replicas[partition];
            for (SimulatedCenter backup : row) {
                Replica copy = backup.replicas[partition];
                boolean agrees = copy.digest() == replica.digest();
                require(agrees, Invariant.REPLICAS_AGREE, backup, "differs at rest:", copy, replica);
            }
            replica.plans.values().forEach(this::checkLateUndo);
            UUID home = home(replica.extras());
            boolean empty = replica.roster().size() == 0;
            require(empty || row.get(0).id.equals(home), Invariant.OWNER_IS_HOME, row.get(0), "is not the home");
            for (WorkerSnapshot hero : replica.roster().living()) {
                Incarnation incarnation = Incarnation.of(hero);
                boolean gone = cluster.histories[partition].isGone(incarnation);
                require(!gone, Invariant.GONE_STAYS_GONE, incarnation, "is back at rest");
                require(isReplayable(hero), Invariant.STATE_IS_REPLAYABLE, hero);
                long overdue = clusterTime - 5_000 - hero.nextTurnAt();
                boolean waits = overdue > WAIT_TOLERANCE + 3 * settings.beat()
                        && life(incarnation, partition).lastTurnAt < restsSince;
                require(!waits, Invariant.NO_HERO_WAITS, incarnation, "is overdue by ms:", overdue);
            }
        }
        lives.forEach((incarnation, life) -> {
            Replica replica = cluster.table.get(life.partition).get(0).replicas[life.partition];
            boolean lives = incarnation.is(replica.roster().find(incarnation.name()));
            require(
                    lives || !life.isAcknowledged() || life.ended || life.excused || isReplaced(incarnation),
                    Invariant.ACKNOWLEDGED_HEROES_SURVIVE,
                    incarnation,
                    "is missing");
        });
    }

    private void checkLateUndo(PlannedTermination planned) {
        Plan plan = plans.get(planned.id().getMostSignificantBits());
        boolean late = plan != null && plan.wasTooLate && !plan.excused;
        boolean done = planned.state() == PlannedTermination.State.DONE;
        require(!late || done, Invariant.LATE_UNDO_IS_TOLD, planned, "was too late to undo, but was not executed");
    }

    /** Whether a client has enlisted a later hero of the same name, where this one was not known. */
    private boolean isReplaced(Incarnation incarnation) {
        return lives.entrySet().stream()
                .anyMatch(other -> other.getKey().name().equals(incarnation.name())
                        && other.getKey().enlistedAt() > incarnation.enlistedAt()
                        && !other.getValue().requests.isEmpty()
                        && (acceptsRefused || !other.getValue().refused));
    }

    private Life life(Incarnation incarnation, int partition) {
        return life(incarnation, partition, UNKNOWN);
    }

    private Life life(Incarnation incarnation, int partition, long enlistedAt) {
        return lives.computeIfAbsent(incarnation, first -> {
            Life life = new Life(partition, enlistedAt);
            life.run = run;
            return life;
        });
    }

    private static @Nullable UUID home(HeroRoster.Extras roster) {
        List<Placement> placements = roster.placements();
        return placements.isEmpty()
                ? null
                : placements.get(placements.size() - 1).centerId();
    }

    /** The details are objects and not a text, because almost none is ever shown. */
    static void require(boolean holds, Invariant invariant, @Nullable Object... details) {
        if (!holds) {
            throw new Violation(
                    invariant, Arrays.stream(details).map(String::valueOf).collect(Collectors.joining(" ")));
        }
    }
}
