package dev.dispatch.engine.turn;

import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.registry.protocol.RosterCommand.MergeRoster;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What Hazelcast does for workers: members, an owner and a backup of each roster, late and lost messages, splits and merges. */
final class SimulatedCluster {
    static final int DETECTION_MILLIS = 2_000;
    private static final int TELL_MILLIS = 1_500;

    /** A change that the backup does not have yet. */
    private record Change(EntryProcessor<Integer, Roster, ?> command, Runnable replicated, Runnable lost) {}

    /** The replicas of a roster, which are empty until it is loaded. */
    static final class Partition {
        final int key;
        final Map.Entry<Integer, @Nullable Roster> owner;
        final Map.Entry<Integer, @Nullable Roster> backup;
        final Queue<Change> unreplicated = new ArrayDeque<>();

        @Nullable
        SimulatedInstance home;

        Partition(int key) {
            this.key = key;
            this.owner = new SimpleEntry<>(key, null);
            this.backup = new SimpleEntry<>(key, null);
        }

        boolean responds() {
            return home != null && home.responds();
        }

        /** The workers as no single crash can undo them. */
        Map<String, WorkerSnapshot> committed() {
            return workers(backup.getValue());
        }
    }

    /** The whole cluster, or one side of a split. */
    static final class Side {
        final List<SimulatedInstance> centers = new ArrayList<>();
        final List<Partition> partitions;

        /** The turns that this side has committed, and the workers that it has removed. */
        final Set<String> history = new HashSet<>();

        Set<UUID> processes = Set.of();
        boolean isOutnumbered;
        boolean isStalled;
        long noticedAt;

        Side(int rosters) {
            partitions = IntStream.range(0, rosters).mapToObj(Partition::new).toList();
        }

        /** Whether a home may not have told its rosters yet which side they are on. */
        boolean isInDoubt(long now) {
            return isStalled
                    || centers.stream()
                            .anyMatch(center -> !center.isAlive
                                    || center.isStopped
                                    || now - Math.max(noticedAt, center.frozenUntil) < TELL_MILLIS);
        }

        void noticeMembers(long now) {
            noticedAt = now;
            processes = centers.stream().map(center -> center.process).collect(Collectors.toSet());
        }
    }

    final Side main;

    @Nullable
    Side smaller;

    /** When the last merge arrived; {@link Roster#NEVER} from a split until then. */
    long dividedUntil;

    int crashes;

    private final WorkerSimulation world;
    private final VirtualTime time;

    SimulatedCluster(WorkerSimulation world, int rosters) {
        this.world = world;
        this.time = world.time;
        this.main = new Side(rosters);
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

    List<SimulatedInstance> active() {
        List<SimulatedInstance> all = new ArrayList<>(main.centers);
        all.addAll(smaller == null ? List.of() : smaller.centers);
        all.removeIf(center -> !center.responds() || center.isLeaving);
        return all;
    }

    /** Sends a command, and answers when the backup has it. A command that fails may have been executed. */
    <R extends @Nullable Object> void submit(
            SimulatedInstance sender,
            int key,
            Function<Partition, EntryProcessor<Integer, Roster, R>> command,
            Consumer<R> answered,
            Runnable failed) {
        Consumer<Runnable> reply = answer -> time.after(world.latency(), () -> time.when(sender::isAwake, answer));
        Runnable lost = () -> reply.accept(failed);
        time.after(
                world.latency(),
                () -> time.when(
                        () -> !sender.isAlive
                                || (!sender.side.isStalled
                                        && sender.side.partitions.get(key).responds()),
                        () -> {
                            if (!sender.isAlive || world.losesMessage()) {
                                lost.run();
                                return;
                            }
                            Side side = sender.side;
                            Partition partition = side.partitions.get(key);
                            EntryProcessor<Integer, Roster, R> processor = command.apply(partition);
                            R answer = processor.process(partition.owner);
                            Runnable done =
                                    world.losesMessage() ? lost : () -> reply.accept(() -> answered.accept(answer));
                            if (processor instanceof ReadOnly) {
                                done.run();
                            } else {
                                partition.unreplicated.add(new Change(processor.getBackupProcessor(), done, lost));
                                time.after(world.latency(), () -> replicate(side, partition));
                            }
                        }));
    }

    private void replicate(Side side, Partition partition) {
        while (!partition.unreplicated.isEmpty()) {
            Change change = partition.unreplicated.remove();
            Roster before = partition.backup.getValue();
            Map<String, WorkerSnapshot> workers = partition.committed();
            change.command().process(partition.backup);
            if (before != null && change.command() instanceof MergeRoster merge) {
                world.invariants.merged(partition, before, merge.other());
            } else if (before != null) {
                world.invariants.changed(side, workers, partition.committed());
            }
            change.replicated().run();
        }
    }

    void join(Side side) {
        SimulatedInstance center = new SimulatedInstance(world, side);
        world.log("%s joins", center);
        side.centers.add(center);
        side.noticeMembers(time.now());
        side.partitions.stream().filter(each -> each.home == null).forEach(each -> each.home = center);
        world.store.start(center);
    }

    /** Moves a roster, if both centers are up. */
    void move(Partition partition, SimulatedInstance to) {
        if (partition.responds() && to.responds() && !to.side.isStalled && time.now() - to.startedAt > 1_000) {
            world.log("roster %d moves to %s", partition.key, to);
            replicate(to.side, partition);
            partition.home = to;
        }
    }

    /** Kills a center. When the others notice it, backups take over, and a new center joins. */
    void crash(SimulatedInstance center) {
        kill(center);
        time.after(
                world.random.nextInt(DETECTION_MILLIS),
                () -> time.when(() -> !center.side.isStalled, () -> {
                    if (center.side.centers.contains(center)) {
                        join(center.side);
                        remove(center);
                    }
                }));
    }

    private void kill(SimulatedInstance center) {
        world.log("%s crashes", center);
        crashes++;
        center.isAlive = false;
        for (int key : center.own()) {
            Partition partition = center.side.partitions.get(key);
            partition.unreplicated.forEach(change -> change.lost().run());
            partition.unreplicated.clear();
            partition.owner.setValue(copy(partition.backup.getValue()));
        }
    }

    void crashAll() {
        List.copyOf(main.centers).forEach(center -> {
            kill(center);
            remove(center);
        });
    }

    /** Hands the rosters of a center over, and ends it. */
    void leave(SimulatedInstance center) {
        time.sleepUntil(() -> !center.side.isStalled && center.isAwake());
        if (center.isAlive) {
            world.log("%s leaves", center);
            center.own().forEach(key -> replicate(center.side, center.side.partitions.get(key)));
            center.isAlive = false;
            remove(center);
        }
    }

    private void remove(SimulatedInstance center) {
        Side side = center.side;
        side.centers.remove(center);
        side.noticeMembers(time.now());
        center.own()
                .forEach(
                        key -> side.partitions.get(key).home = side.centers.isEmpty() ? null : world.any(side.centers));
    }

    /** Starts centers after all have ended. They load the rosters from the store. */
    void coldStart(int centers) {
        world.log("cold start");
        for (Partition partition : main.partitions) {
            partition.owner.setValue(null);
            partition.backup.setValue(null);
        }
        IntStream.range(0, centers).forEach(center -> join(main));
        main.partitions.forEach(partition -> partition.home = world.any(main.centers));
    }

    /** Cuts centers off, and blocks until both sides have noticed. Each side has a replica of each roster. */
    void split(List<SimulatedInstance> cutOff) {
        world.log("%s are cut off", cutOff);
        Side side = new Side(main.partitions.size());
        side.history.addAll(main.history);
        side.processes = main.processes;
        side.isOutnumbered = true;
        smaller = side;
        dividedUntil = Roster.NEVER;
        main.centers.removeAll(cutOff);
        side.centers.addAll(cutOff);
        cutOff.forEach(center -> center.side = side);
        world.invariants.split();
        for (Partition larger : main.partitions) {
            Partition other = side.partitions.get(larger.key);
            other.owner.setValue(copy(larger.backup.getValue()));
            other.backup.setValue(copy(larger.backup.getValue()));
            if (cutOff.contains(larger.home)) {
                other.home = larger.home;
                other.owner.setValue(larger.owner.setValue(other.owner.getValue()));
                other.unreplicated.addAll(larger.unreplicated);
                larger.unreplicated.clear();
                larger.home = world.any(main.centers);
                replicate(side, other);
            } else {
                other.home = world.any(cutOff);
            }
        }
        main.isStalled = true;
        side.isStalled = true;
        time.sleep(DETECTION_MILLIS);
        for (Side each : List.of(main, side)) {
            each.isStalled = false;
            each.noticeMembers(time.now());
        }
    }

    /** The smaller side rejoins. Blocks until each of its rosters is merged, in any order, and some twice. */
    void heal(Side side) {
        time.sleepUntil(() -> side.centers.stream().allMatch(SimulatedInstance::responds));
        world.log("%s rejoin", side.centers);
        side.partitions.forEach(partition -> replicate(side, partition));
        world.invariants.rejoined(side);
        smaller = null;
        for (SimulatedInstance center : side.centers) {
            center.side = main;
            center.id = world.newId();
            center.suspendedUntil = Math.min(center.suspendedUntil, time.now() + 100);
        }
        main.centers.addAll(side.centers);
        main.noticeMembers(time.now());
        for (Partition partition : side.partitions) {
            Roster roster = partition.backup.getValue();
            SimulatedInstance home = partition.home;
            for (int copies = world.random.nextInt(1, 3); copies > 0 && roster != null && home != null; copies--) {
                home.unmerged++;
                time.after(world.random.nextInt(1_500), () -> merge(home, partition.key, roster));
            }
        }
        time.sleepUntil(() -> side.centers.stream().allMatch(center -> center.unmerged == 0));
        dividedUntil = time.now();
    }

    /** The copy arrives even if its center ends first. Else it would be lost, with all changes of its side. */
    private void merge(SimulatedInstance from, int key, Roster roster) {
        SimulatedInstance sender = from.isAlive ? from : world.any(main.centers);
        submit(
                sender,
                key,
                partition -> new MergeRoster(roster),
                done -> from.unmerged--,
                () -> merge(from, key, roster));
    }
}
