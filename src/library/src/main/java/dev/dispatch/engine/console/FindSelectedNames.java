package dev.dispatch.engine.console;

import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.registry.WorkerPager;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSelection;
import java.util.List;

/** Asks for the names of the selected workers. */
record FindSelectedNames(WorkerSelection selection) implements RosterQuery<RosterQuery.Names> {
    @Override
    public Names run(Roster roster) {
        return new Names(roster.selectedNames(selection));
    }

    List<String> askEach(RosterClient rosters) {
        return WorkerPager.queryWithPauses(rosters, rosters.keys(), this).values().stream()
                .flatMap(found -> found.names().stream())
                .toList();
    }
}
