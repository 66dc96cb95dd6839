package dev.dispatch.engine.turn;

import static dev.dispatch.engine.turn.WorkerInvariants.task;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.registry.protocol.RosterCommand.LoadRoster;
import dev.dispatch.engine.registry.protocol.RosterCommand.MarkSaved;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What {@code TaskStore} and {@code TaskTable} do, with a database that is slow or away at times. */
final class SimulatedStore {
    private static final long FLUSH_MILLIS = 15_000;
    private static final Comparator<WorkerSnapshot> ORDER = Comparator.<WorkerSnapshot>comparingLong(
                    row -> task(row).version())
            .thenComparingInt(WorkerSnapshot::turns);

    final Map<String, WorkerSnapshot> rows = new TreeMap<>();
    long awayUntil;
    long slowUntil;

    private final WorkerSimulation world;
    private final VirtualTime time;

    SimulatedStore(WorkerSimulation world) {
        this.world = world;
        this.time = world.time;
    }

    /** Loads and saves the rosters of a center until it stops. */
    void start(SimulatedInstance center) {
        center.after(world.settings.awaitStore() ? 100 : 400, () -> {
            if (!center.isStopped) {
                visit(center, center.own().iterator(), false, () -> start(center));
            }
        });
    }

    /** Saves the rest of a center that stops, and blocks until then. */
    void flush(SimulatedInstance center) {
        time.await(done -> {
            time.after(FLUSH_MILLIS, done);
            visit(center, center.own().iterator(), true, () -> {
                List<WorkerSnapshot> elsewhere = center.side.partitions.stream()
                        .flatMap(partition -> Stream.ofNullable(partition.owner.getValue()))
                        .flatMap(roster -> roster.unsaved(Integer.MAX_VALUE).workers().stream())
                        .toList();
                query(center, () -> {
                    elsewhere.forEach(worker -> rows.merge(worker.name(), worker, SimulatedStore::upsert));
                    done.run();
                });
            });
        });
    }

    private void visit(SimulatedInstance center, Iterator<Integer> keys, boolean isLast, Runnable done) {
        if (!keys.hasNext()) {
            done.run();
            return;
        }
        int key = keys.next();
        Runnable next = () -> visit(center, keys, isLast, done);
        Roster roster = center.side.partitions.get(key).owner.getValue();
        if (roster == null) {
            query(center, () -> world.cluster.submit(center, key, partition -> load(key), loaded -> next.run(), next));
            return;
        }
        UnsavedChanges changes = roster.unsaved(Integer.MAX_VALUE);
        if (!isLast && !changes.incomplete() && changes.waiting() == 0) {
            next.run();
            return;
        }
        List<WorkerSnapshot> workers = new ArrayList<>(isLast || changes.incomplete() ? roster.living() : List.of());
        workers.removeIf(worker ->
                !changes.incomplete() && worker.nextTurnAt() > time.now() + 2 * WorkerRoster.MERGED_TURNS_MILLIS);
        workers.addAll(changes.workers());
        Runnable save = () -> query(center, () -> {
            workers.forEach(worker -> rows.merge(worker.name(), worker, SimulatedStore::upsert));
            MarkSaved saved = new MarkSaved(center.id, changes.end(), changes.incomplete());
            world.cluster.submit(center, key, partition -> saved, marked -> next.run(), next);
        });
        if (workers.isEmpty()) {
            save.run();
        } else {
            Runnable again = isLast ? () -> visit(center, center.own().iterator(), true, done) : next;
            world.cluster.submit(
                    center, key, partition -> new MarkSaved(center.id, 0, false), marked -> save.run(), again);
        }
    }

    private void query(SimulatedInstance center, Runnable answered) {
        int millis = world.random.nextInt(time.now() < slowUntil ? 2_000 : 10);
        center.after(Math.max(0, awayUntil - time.now()) + millis, answered);
    }

    private static WorkerSnapshot upsert(WorkerSnapshot old, WorkerSnapshot next) {
        boolean replaces = next.enlistedAt() == old.enlistedAt()
                ? old.lives() && (!next.lives() || ORDER.compare(next, old) >= 0)
                : next.enlistedAt() > old.enlistedAt();
        return replaces ? next : old;
    }

    private EntryProcessor<Integer, Roster, Boolean> load(int key) {
        long position = time.now() * 1_000;
        List<WorkerSnapshot> workers = rows.values().stream()
                .filter(row -> world.key(row.name()) == key)
                .map(SimulatedStore::read)
                .toList();
        return replica -> {
            WorkerRoster roster = WorkerRoster.stored(position);
            workers.forEach(roster::restore);
            return new LoadRoster(roster).process(replica);
        };
    }

    private static WorkerSnapshot read(WorkerSnapshot row) {
        return new WorkerSnapshot(
                row.name(),
                withoutAttempt(task(row)),
                row.enlistedAt(),
                row.turns(),
                row.nextTurnAt(),
                row.endedAt(),
                row.cause());
    }

    /** The table has no columns for attempts, holds and losses. */
    static WorkerEntry withoutAttempt(WorkerEntry task) {
        return new WorkerEntry(
                task.state(),
                task.version(),
                task.lastDueAt(),
                task.tookMillis(),
                0,
                task.paused(),
                0,
                task.failure(),
                null,
                task.schedule(),
                task.plannedAt(),
                task.edit());
    }
}
