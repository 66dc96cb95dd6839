package dev.dispatch.engine.turn;

import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.membership.Peers.Peer;
import dev.dispatch.engine.registry.protocol.RosterCommand.LoadRoster;
import dev.dispatch.engine.registry.protocol.RosterCommand.MergeRoster;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What Hazelcast does for workers: members, an owner and a backup of each roster, late and lost messages, splits and merges. */
final class SimulatedCluster {
    static final int DETECTION_MILLIS = 2_000;
    private static final int TELL_MILLIS = 1_500;

    /** A change that the backup does not have yet. */
    private record Change(
            SimulatedInstance sender, EntryProcessor<Integer, Roster, ?> command, Runnable replicated, Runnable lost) {}

    private static final long NEWCOMER_MILLIS = 2_000;

    /** A copy on its way from a center that rejoins; {@code voters} are those of its former side, if that has acted. */
    record Merge(
            SimulatedInstance from,
            int key,
            Roster roster,
            List<SimulatedInstance> voters,
            List<SimulatedInstance> receivers) {
        /** Whether the other side must wait for it. Else its unsaved workers return when it arrives. */
        boolean isAwaited() {
            return counts(from) && voters.stream().anyMatch(voter -> voter.isAlive && counts(voter));
        }

        private static boolean counts(SimulatedInstance center) {
            return center.quorum == null || !center.quorum.hasResigned;
        }
    }

    /** {@link LoadRoster} with a copy for each replica. */
    record Load(Roster loaded) implements EntryProcessor<Integer, Roster, Boolean> {
        @Override
        public Boolean process(Map.Entry<Integer, Roster> replica) {
            return new LoadRoster(Objects.requireNonNull(copy(loaded))).process(replica);
        }
    }

    /** The replicas of a roster on one side, which are empty until it is loaded. */
    static final class Partition {
        final int key;
        final Map.Entry<Integer, @Nullable Roster> owner;

        /** What is committed, also while there is no {@link #keeper}. */
        final Map.Entry<Integer, @Nullable Roster> backup;

        final Queue<Change> unreplicated = new ArrayDeque<>();

        @Nullable
        SimulatedInstance home;

        /** Holds the backup. Without one, the owner acknowledges alone. */
        @Nullable
        SimulatedInstance keeper;

        /** The workers when the last copy was lost. */
        Map<String, WorkerSnapshot> remains = Map.of();

        Partition(int key) {
            this.key = key;
            this.owner = new SimpleEntry<>(key, null);
            this.backup = new SimpleEntry<>(key, null);
        }

        boolean isLoaded() {
            Roster roster = backup.getValue();
            return roster != null && !roster.isStale();
        }

        Map<String, WorkerSnapshot> committed() {
            return workers(backup.getValue());
        }

        private void failUnreplicated() {
            unreplicated.forEach(change -> change.lost().run());
            unreplicated.clear();
        }
    }

    /** The whole cluster, or one side of a split. */
    static final class Side {
        /** Those that live here. */
        final List<SimulatedInstance> centers = new ArrayList<>();

        /** The members, with those whose loss this side has yet to notice. */
        final List<SimulatedInstance> view = new ArrayList<>();

        final List<Partition> partitions;

        /** The turns that this side has committed, and the workers that it has removed. */
        final Set<String> history = new HashSet<>();

        Set<UUID> processes = Set.of();
        Map<UUID, Peer> peers = Map.of();
        boolean isOutnumbered;

        /** True from a split until the view first shrinks. Only rosters with all their copies here can commit meanwhile. */
        boolean isUnaware;

        /** Whether it may still be unaware, although it has noticed some losses. */
        boolean hasLostOnlyNewcomers;

        /** Whether another side has taken over while this one acted without the database. */
        boolean isOusted;

        boolean hasDatabase = true;
        long noticedAt;

        Side(int rosters) {
            partitions = IntStream.range(0, rosters).mapToObj(Partition::new).toList();
        }

        boolean has(@Nullable SimulatedInstance center) {
            return center != null && centers.contains(center);
        }

        boolean reaches(@Nullable SimulatedInstance center) {
            return center != null && has(center) && center.isAwake();
        }

        boolean isSettled() {
            return view.size() == centers.size();
        }

        /** Whether a home may not have told its rosters yet which side they are on. */
        boolean isInDoubt(long now) {
            return !isSettled()
                    || centers.stream()
                            .anyMatch(center ->
                                    center.isStopped || now - Math.max(noticedAt, center.frozenUntil) < TELL_MILLIS);
        }

        private void noticeMembers(long now) {
            noticedAt = now;
            processes = view.stream().map(center -> center.process).collect(Collectors.toSet());
            peers = new LinkedHashMap<>();
            view.forEach(center -> peers.put(center.id, new Peer(center.process, true)));
        }
    }

    final List<Side> sides = new ArrayList<>();

    /** Each center that has ever started. */
    final List<SimulatedInstance> all = new ArrayList<>();

    final List<Merge> merging = new ArrayList<>();

    long splitAt;

    /** When the last merge arrived; {@link Roster#NEVER} from a split until then. */
    long dividedUntil;

    long crashedAt;

    /** How many centers have yet to start in the place of crashed ones. */
    int restarts;

    private final WorkerSimulation world;
    private final VirtualTime time;

    SimulatedCluster(WorkerSimulation world, int rosters) {
        this.world = world;
        this.time = world.time;
        sides.add(new Side(rosters));
    }

    static @Nullable Roster copy(@Nullable Roster roster) {
        return roster == null ? null : WorkerRoster.of(roster.snapshot(), ((WorkerRoster) roster).extras());
    }

    static Map<String, WorkerSnapshot> workers(@Nullable Roster roster) {
        Map<String, WorkerSnapshot> workers = new TreeMap<>();
        if (roster != null) {
            roster.living().stream()
                    .filter(worker -> !SimulatedTransactions.has(worker.name()))
                    .forEach(worker -> workers.put(worker.name(), worker));
        }
        return workers;
    }

    /** The whole cluster. In a split without a quorum, the larger side. */
    Side main() {
        return sides.get(0);
    }

    List<SimulatedInstance> active() {
        return sides.stream()
                .flatMap(side -> side.centers.stream())
                .filter(center -> center.responds() && !center.isLeaving)
                .toList();
    }

    /**
     * Sends a command, and answers when the backup has it. A command that fails may have been executed.
     *
     * @param answered also gets the latest time at which no other side can have gone on
     */
    <R extends @Nullable Object> void submit(
            SimulatedInstance sender,
            int key,
            Function<Partition, EntryProcessor<Integer, Roster, R>> command,
            ObjLongConsumer<R> answered,
            Runnable failed) {
        Consumer<Runnable> reply = answer -> time.briefly(world.latency(), () -> time.when(sender::isAwake, answer));
        Runnable lost = () -> reply.accept(failed);
        int merges = sender.merges;
        Runnable arrive = () -> {
            // A reset for a merge fails all invocations of a member
            if (!sender.isAlive || sender.merges != merges || world.losesMessage()) {
                lost.run();
                return;
            }
            Partition partition = sender.side.partitions.get(key);
            EntryProcessor<Integer, Roster, R> processor = command.apply(partition);
            R answer = processor.process(partition.owner);
            Runnable done = world.losesMessage()
                    ? lost
                    : () -> {
                        long asOf = sender.side.isUnaware || sender.side.isOusted ? splitAt : time.now();
                        reply.accept(() -> answered.accept(answer, asOf));
                    };
            if (processor instanceof ReadOnly) {
                done.run();
            } else {
                partition.unreplicated.add(new Change(sender, processor.getBackupProcessor(), done, lost));
                replicateSoon(sender.side, partition);
            }
        };
        time.briefly(world.latency(), () -> time.when(() -> !sender.isAlive || responds(sender.side, key), arrive));
    }

    private boolean responds(Side side, int key) {
        return side.reaches(side.partitions.get(key).home) && (world.hasQuorum || !side.isUnaware);
    }

    private static boolean canReplicate(Side side, Partition partition) {
        return partition.keeper == null || side.reaches(partition.keeper);
    }

    private void replicateSoon(Side side, Partition partition) {
        time.briefly(
                world.latency(),
                () -> time.when(
                        () -> partition.unreplicated.isEmpty() || canReplicate(side, partition),
                        () -> replicate(side, partition)));
    }

    private void replicate(Side side, Partition partition) {
        while (!partition.unreplicated.isEmpty()) {
            Change change = partition.unreplicated.remove();
            Roster before = partition.backup.getValue();
            Map<String, WorkerSnapshot> workers = partition.committed();
            if (change.command() instanceof Load && !partition.isLoaded()) {
                world.invariants.loads(side, partition);
            }
            change.command().process(partition.backup);
            if (change.command() instanceof MergeRoster merge) {
                world.invariants.merged(side, partition, before, merge.other());
            } else if (!(change.command() instanceof Load)) {
                world.invariants.changed(side, workers, partition.committed());
            }
            (change.sender().side == side ? change.replicated() : change.lost()).run();
        }
    }

    void join(Side side) {
        SimulatedInstance center = new SimulatedInstance(world, side);
        world.log("%s joins %s", center, side.view);
        all.add(center);
        admit(side, center);
        center.start();
    }

    private void admit(Side side, SimulatedInstance center) {
        side.centers.add(center);
        side.view.add(center);
        repair(side);
    }

    /** Publishes the view. Rosters get a home at once, and a backup within a second. */
    private void repair(Side side) {
        side.noticeMembers(time.now());
        for (Partition partition : side.partitions) {
            if (partition.home == null && !side.centers.isEmpty()) {
                partition.home = world.any(side.centers);
            }
            time.briefly(
                    world.random.nextInt(1_000),
                    () -> time.when(
                            () -> !sides.contains(side)
                                    || side.centers.isEmpty()
                                    || (side.isSettled() && side.reaches(partition.home)),
                            () -> keep(side, partition)));
        }
    }

    private void keep(Side side, Partition partition) {
        List<SimulatedInstance> others = new ArrayList<>(side.centers);
        others.remove(partition.home);
        if (partition.keeper == null && !others.isEmpty()) {
            partition.keeper = world.any(others);
        }
    }

    /** Moves a roster, if the centers are up. */
    void move(Partition partition, SimulatedInstance to) {
        Side side = to.side;
        if (side.reaches(partition.home)
                && canReplicate(side, partition)
                && !side.isUnaware
                && time.now() - to.startedAt > 1_000) {
            world.log("roster %d moves to %s", partition.key, to);
            replicate(side, partition);
            partition.keeper = partition.keeper == to ? partition.home : partition.keeper;
            partition.home = to;
        }
    }

    /** Kills a center. When the others notice it, backups take over. A new center joins before or after that. */
    void crash(SimulatedInstance center) {
        Side side = center.side;
        kill(center);
        time.briefly(
                world.random.nextInt(DETECTION_MILLIS),
                () -> time.when(() -> !side.isUnaware || !sides.contains(side), () -> drop(side, center)));
        restart(side);
    }

    /** Has a new center join a side, once that is possible. */
    void restart(Side former) {
        restarts++;
        Supplier<Side> side = () -> sides.contains(former) ? former : main();
        time.briefly(
                world.random.nextInt(DETECTION_MILLIS),
                () -> time.when(() -> side.get().hasDatabase && !side.get().isUnaware, () -> {
                    restarts--;
                    join(side.get());
                }));
    }

    private void kill(SimulatedInstance center) {
        world.log("%s crashes", center);
        crashedAt = time.now();
        for (int key : center.own()) {
            Partition partition = center.side.partitions.get(key);
            partition.failUnreplicated();
            partition.owner.setValue(copy(partition.backup.getValue()));
        }
        end(center);
    }

    private void end(SimulatedInstance center) {
        Side side = center.side;
        center.isAlive = false;
        side.centers.remove(center);
        for (Partition partition : side.partitions) {
            if (!hasCopy(side, partition) && partition.backup.getValue() != null) {
                partition.remains = partition.committed();
                partition.owner.setValue(null);
                partition.backup.setValue(null);
                world.invariants.lostCopy(partition.key);
            }
        }
        List<Merge> lost = merging.stream()
                .filter(merge -> world.hasQuorum && merge.from() == center)
                .toList();
        merging.removeAll(lost);
        lost.forEach(merge -> world.invariants.lostCopy(merge.key()));
    }

    /** Without a quorum, a side keeps all rosters. A side that loaded one would undo changes, which the released rule allows. */
    private boolean hasCopy(Side side, Partition partition) {
        return world.hasQuorum
                ? side.has(partition.home) || side.has(partition.keeper)
                : !side.centers.isEmpty() || sides.size() > 1;
    }

    /** Kills all centers of a side, for good. */
    void crashAll(Side side) {
        List<SimulatedInstance> centers = List.copyOf(side.centers);
        centers.forEach(this::kill);
        List.copyOf(side.view).forEach(center -> drop(side, center));
        if (sides.size() > 1) {
            sides.remove(side);
        }
    }

    /** Hands the copies of a center over, and ends it. */
    void leave(SimulatedInstance center) {
        time.sleepUntil(() -> !center.isAlive || (center.side.isSettled() && center.isAwake() && !center.isMerging()));
        if (center.isAlive) {
            world.log("%s leaves", center);
            Side side = center.side;
            List<SimulatedInstance> others = new ArrayList<>(side.centers);
            others.remove(center);
            for (Partition partition : side.partitions) {
                if (partition.home == center || partition.keeper == center) {
                    replicate(side, partition);
                    Collections.rotate(others, world.random.nextInt(5));
                    Iterator<SimulatedInstance> heirs = others.stream()
                            .sorted(Comparator.comparing(other -> other != partition.home))
                            .iterator();
                    partition.home = heirs.hasNext() ? heirs.next() : null;
                    partition.keeper = heirs.hasNext() ? heirs.next() : null;
                }
            }
            end(center);
            drop(side, center);
        }
    }

    /** A side notices the loss of a member. An owner then acknowledges what has waited for a backup there. */
    private void drop(Side side, SimulatedInstance lost) {
        if (!sides.contains(side) || side.has(lost) || !side.view.remove(lost)) {
            return;
        }
        world.log("%s lose %s", side.centers, lost);
        // A frozen center may never have seen a newcomer, whose loss then tells it nothing
        side.hasLostOnlyNewcomers = (side.isUnaware || side.hasLostOnlyNewcomers)
                && !side.isSettled()
                && splitAt - lost.startedAt < NEWCOMER_MILLIS;
        side.isUnaware = false;
        for (Partition partition : side.partitions) {
            if (partition.home == lost || partition.keeper == lost) {
                partition.home = partition.home == lost ? partition.keeper : partition.home;
                partition.keeper = null;
            }
        }
        repair(side);
        side.centers.forEach(center -> center.lost(lost));
        side.partitions.stream().filter(each -> each.keeper == null).forEach(each -> replicate(side, each));
    }

    /** Starts centers after all have ended. They load the rosters from the store. */
    void coldStart(int centers) {
        world.log("cold start");
        IntStream.range(0, centers).forEach(center -> join(main()));
        main().partitions.forEach(partition -> partition.home = world.any(main().centers));
    }

    /** Cuts the centers into groups. In the place of an empty group, a new center starts, and finds no other. */
    void split(List<List<SimulatedInstance>> groups) {
        world.log("split into %s", groups);
        world.invariants.split();
        splitAt = time.now();
        dividedUntil = Roster.NEVER;
        Side whole = sides.remove(0);
        for (List<SimulatedInstance> group : groups) {
            Side side = new Side(whole.partitions.size());
            sides.add(side);
            if (group.isEmpty()) {
                restart(side);
            } else {
                side.centers.addAll(group);
                group.forEach(center -> center.side = side);
                inherit(side, whole);
            }
        }
    }

    private void inherit(Side side, Side whole) {
        side.history.addAll(whole.history);
        side.view.addAll(whole.view);
        side.processes = whole.processes;
        side.peers = whole.peers;
        side.isUnaware = !side.isSettled();
        side.isOutnumbered = 2 * side.centers.size() < side.view.size();
        for (Partition before : whole.partitions) {
            Partition partition = side.partitions.get(before.key);
            partition.home = before.home;
            partition.keeper = before.keeper;
            if (!world.hasQuorum || hasCopy(side, partition)) {
                partition.owner.setValue(copy((side.has(before.home) ? before.owner : before.backup).getValue()));
                partition.backup.setValue(copy(before.backup.getValue()));
            }
            if (side.has(before.home)) {
                partition.unreplicated.addAll(before.unreplicated);
                before.unreplicated.clear();
                replicateSoon(side, partition);
            }
        }
        int millis = world.hasQuorum ? world.random.nextInt(2 * DETECTION_MILLIS) : DETECTION_MILLIS;
        for (SimulatedInstance member : side.view) {
            time.briefly(
                    millis + (world.hasQuorum ? world.random.nextInt(DETECTION_MILLIS) : 0),
                    () -> time.when(
                            () -> side.centers.stream().allMatch(SimulatedInstance::isAwake),
                            () -> drop(side, member)));
        }
    }

    /** One side is reset, and its centers join another one by one. Blocks until each of its rosters is merged, in any order, and some twice. */
    void merge(Side side, Side into) {
        time.sleepUntil(() -> !isNearlyDead(side)
                && Stream.of(side, into).allMatch(each -> each.isSettled() && !each.isOusted)
                && side.centers.stream().allMatch(SimulatedInstance::responds)
                && (world.hasQuorum || restarts == 0));
        world.log("%s rejoin %s", side.centers, into.centers);
        side.partitions.forEach(partition -> replicate(side, partition));
        world.invariants.rejoined(side, into);
        sides.remove(side);
        into.isOutnumbered = false;
        List<SimulatedInstance> voters = world.invariants.mandates.actingVoters(side);
        int spread = world.hasQuorum ? world.any(List.of(1, 100, 3_000)) : 1;
        for (SimulatedInstance center : side.centers) {
            List<Merge> merges = new ArrayList<>();
            for (int key : center.own()) {
                Roster roster = side.partitions.get(key).backup.getValue();
                if (roster != null) {
                    merges.addAll(Collections.nCopies(
                            world.random.nextInt(1, 3),
                            new Merge(center, key, roster, voters, List.copyOf(into.centers))));
                }
            }
            merging.addAll(merges);
            reset(center);
            center.after(world.random.nextInt(spread), () -> {
                world.log("%s has rejoined", center);
                center.side = into;
                admit(into, center);
                merges.forEach(merge -> time.briefly(world.random.nextInt(1_500), () -> send(merge)));
            });
        }
        time.sleepUntil(() -> merging.isEmpty() && side.centers.stream().noneMatch(SimulatedInstance::isMerging));
    }

    /** Gives a side the database back before it is taken for dead in the middle of a merge, where {@link Mandates} would not see that. */
    private boolean isNearlyDead(Side side) {
        boolean isSilent = side.centers.stream()
                .anyMatch(center -> center.quorum != null
                        && time.now() - Math.max(center.startedAt, center.quorum.beatAt)
                                > Mandates.SILENCE_MILLIS - 5_000);
        side.hasDatabase |= isSilent && Mandates.term(side) != 0;
        return isSilent && Mandates.term(side) != 0;
    }

    /** Until it has rejoined, a center is alone under a new id, and has no rosters. */
    private void reset(SimulatedInstance center) {
        Side alone = new Side(center.side.partitions.size());
        alone.hasDatabase = center.side.hasDatabase;
        center.side = alone;
        center.id = world.newId();
        center.merges++;
        center.suspendedUntil = Math.min(center.suspendedUntil, time.now() + 100);
        alone.centers.add(center);
        alone.view.add(center);
        alone.noticeMembers(time.now());
    }

    /** With a quorum, the copy ends with its center. Without one, it arrives unless all that it was sent to have ended. */
    private void send(Merge merge) {
        if (merge.from().isAlive
                || (!world.hasQuorum
                        && !main().centers.isEmpty()
                        && merge.receivers().stream().anyMatch(center -> center.isAlive))) {
            submit(
                    merge.from().isAlive ? merge.from() : world.any(main().centers),
                    merge.key(),
                    partition -> new MergeRoster(merge.roster()),
                    (done, asOf) -> merging.remove(merge),
                    () -> send(merge));
        } else {
            world.invariants.lostMerge(merge.roster());
            merging.remove(merge);
        }
    }
}
