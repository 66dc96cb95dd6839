package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.BatchingRosters;
import dev.dispatch.engine.cluster.protocol.HeapRegions;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.grid.cluster.Permit;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.store.StoreLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads missing rosters from the store. A load ends with the save of a fresh mark. That save fails if another instance
 * has saved the roster during the load. If it succeeds, no earlier copy of the roster can save any more. Not
 * thread-safe.
 */
final class RosterLoader {

    private static final Logger log = LoggerFactory.getLogger(RosterLoader.class);

    private final StoreLoop<CommitStatus> loop;
    private final CommitContext context;
    private final FencedTable table;
    private final RosterRequests requests;
    private final SaveQueue saves;
    private final LoadPlanner planner;
    private long loads;

    /** Whether this instance has had all its rosters. One that is missing after that was lost in a crash. */
    private boolean wasComplete;

    RosterLoader(
            StoreLoop<CommitStatus> loop,
            CommitContext context,
            FencedTable table,
            RosterRequests requests,
            SaveQueue saves) {
        this.loop = loop;
        this.context = context;
        this.table = table;
        this.requests = requests;
        this.saves = saves;
        this.planner = new LoadPlanner(this::sizeInStore);
    }

    /** Loads the missing rosters that fit into the heaps. */
    void load(Set<RosterId> missing, Permit permit) {
        if (!missing.isEmpty()) {
            context.heap().measure().ifPresent(usage -> {
                LoadPlanner.Plan plan = planner.plan(missing, usage);
                if (plan.rosters().isEmpty()) {
                    loop.status.setHeapShortage(
                            "Some workers wait in the store, because they do not fit into the heaps of the instances. "
                                    + usage.explain());
                } else {
                    read(plan.rosters(), plan.maxBytes(), permit);
                }
            });
        }
    }

    /** Notes that no roster of this instance is missing. */
    void complete(boolean hasRosters) {
        wasComplete |= hasRosters;
        planner.setTight(false);
        loop.status.setHeapShortage(null);
    }

    /** Notes that the rosters which are missing now were unloaded on purpose. */
    void expectMissing() {
        wasComplete = false;
    }

    /** Loads page by page. Ends early after so many bytes, or if the instance shuts down or loses its permit. */
    private void read(Set<RosterId> ids, long maxBytes, Permit permit) {
        loop.status.setHeapShortage(null);
        Map<RosterId, WorkerRoster> empty = new TreeMap<>();
        new TreeMap<>(table.marks(ids)).forEach((id, mark) -> empty.put(id, WorkerRoster.stored(mark, nextLoadId())));
        Map<RosterId, WorkerRoster> unfinished = new HashMap<>(empty); // the others belong to their partition threads
        Map<RosterId, Long> bytes = new HashMap<>();
        Map<String, Integer> crashedByKind = new TreeMap<>();
        try {
            table.fill(empty, loop.clock.millis(), filled -> {
                unfinished.forEach((id, roster) ->
                        bytes.put(id, roster.bytes(HeapRegions::padding).total()));
                if (bytes.values().stream().mapToLong(Long::longValue).sum() > maxBytes) {
                    planner.setTight(true);
                    throw new CancellationException();
                }
                unfinished.keySet().removeAll(filled.keySet());
                install(filled, permit, crashedByKind);
            });
        } catch (CancellationException e) {
            log.debug("Stopped loading", e);
        }
        crashedByKind.forEach(RosterLoader::warnOfCrashedTurns);
    }

    /** Together, the turns may have filled the heap. A lower limit cannot help a single turn. */
    private static void warnOfCrashedTurns(String kind, int turns) {
        if (turns > 1) {
            log.warn(
                    "{} turns of {} were running during a crash. If an instance ran out of memory, lower dispatch.workers.{}.limit",
                    turns,
                    kind,
                    kind);
        }
    }

    private long sizeInStore(RosterId id) {
        saves.flush(context.permit()); // calls wait for one roster at most
        return table.heapBytes(id);
    }

    /** Each process counts from its own random number, so two loads do not get the same id. */
    private long nextLoadId() {
        return context.instances().process().getLeastSignificantBits() + ++loads;
    }

    private void install(Map<RosterId, WorkerRoster> filled, Permit permit, Map<String, Integer> crashedByKind) {
        if (loop.isStopping() || !context.permit().isGrantedSince(permit.since())) {
            throw new CancellationException();
        }
        loop.recordProgress();
        filled.forEach((id, roster) -> {
            int crashed = roster.finishLoad(context.crashes().loadCause(wasComplete), loop.clock.millis());
            crashedByKind.merge(id.kind(), crashed, Integer::sum);
        });
        filled.forEach(loop.lostRows::loaded);
        // A kind may have left the cluster meanwhile
        List<RosterId> served = filled.keySet().stream()
                .filter(id -> ((BatchingRosters) loop.rosters.of(id.kind())).isServed())
                .toList();
        Map<RosterId, Boolean> installed =
                requests.submit(served, id -> new RosterCommand.LoadRoster(Objects.requireNonNull(filled.get(id))));
        saves.flushWith(installed.keySet(), permit);
    }
}
