package dev.dispatch.engine.save;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.application.WorkerRoster;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads missing rosters from the store. A load ends with the save of a fresh mark. That save fails if another instance has saved the roster
 * during the load. If it succeeds, no earlier copy of the roster can save any more. Not thread-safe.
 */
final class RosterLoader {

    private static final Logger log = LoggerFactory.getLogger(RosterLoader.class);

    private final CommitLoop loop;
    private final FencedTable table;
    private final RosterRequests requests;
    private final SaveQueue saves;
    private long loads;

    RosterLoader(CommitLoop loop, FencedTable table, RosterRequests requests, SaveQueue saves) {
        this.loop = loop;
        this.table = table;
        this.requests = requests;
        this.saves = saves;
    }

    /** Loads page by page. Ends early if the instance shuts down or loses its permit. */
    void load(Set<RosterId> ids, Permit permit) {
        if (ids.isEmpty()) {
            return;
        }
        Map<RosterId, WorkerRoster> empty = new TreeMap<>();
        new TreeMap<>(table.marks(ids)).forEach((id, mark) -> empty.put(id, WorkerRoster.stored(mark, nextLoadId())));
        try {
            table.fill(empty, loop.clock.millis(), filled -> install(filled, permit));
        } catch (CancellationException e) {
            log.debug("Stopped loading", e);
        }
    }

    /** Each process counts from its own random number, so two loads do not get the same id. */
    private long nextLoadId() {
        return loop.instances().process().getLeastSignificantBits() + ++loads;
    }

    private void install(Map<RosterId, WorkerRoster> filled, Permit permit) {
        if (loop.isStopping() || !loop.instances().gate().permit().isGrantedSince(permit.since())) {
            throw new CancellationException();
        }
        loop.recordProgress();
        filled.forEach(loop.lostRows::loaded);
        // A kind may have left the cluster meanwhile
        List<RosterId> served = filled.keySet().stream()
                .filter(id -> loop.rosters.of(id.kind()).isServed())
                .toList();
        Map<RosterId, Boolean> installed =
                requests.submit(served, id -> new RosterCommand.LoadRoster(Objects.requireNonNull(filled.get(id))));
        saves.flushWith(installed.keySet(), permit);
    }
}
