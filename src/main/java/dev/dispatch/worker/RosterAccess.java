package dev.dispatch.worker;

import dev.dispatch.registry.LocatedWorker;
import dev.dispatch.registry.protocol.RosterCommand;
import dev.dispatch.registry.protocol.RosterQuery;
import dev.dispatch.roster.WorkerSnapshot;
import java.util.Map;
import java.util.Set;

/** The rosters of a kind: those of the cluster, or that of a unit test. */
interface RosterAccess {
    Set<Integer> keys();

    /** The key of the roster of a name. */
    int key(String name);

    <R> Map<Integer, R> execute(Map<Integer, ? extends RosterCommand<R>> commands);

    /** Rosters that do not exist yet have no answer. */
    <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query);

    LocatedWorker locate(WorkerSnapshot worker);
}
