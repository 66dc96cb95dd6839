package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.store.TableMaintenance;
import java.util.Set;
import java.util.TreeSet;

/** Makes the rosters of an application save all their workers again when the store has lost rows. Not thread-safe. */
final class LostRowRepair {

    private final TableMaintenance maintenance;
    private final RosterRequests requests;
    private final MarkComparison comparison;

    /** The rosters that need a full save, and have not confirmed the request for it yet. */
    private final Set<RosterId> unconfirmed = new TreeSet<>();

    LostRowRepair(TableMaintenance maintenance, RosterRequests requests, MarkComparison comparison) {
        this.maintenance = maintenance;
        this.requests = requests;
        this.comparison = comparison;
    }

    /**
     * Runs the maintenance of the table, and requests the full saves that it calls for. Returns whether there are any.
     */
    boolean checkAndRepair(OwnedRosters owned) {
        unconfirmed.addAll(maintenance.run(owned.ids(), owned.loaded()).rosters());
        if (unconfirmed.isEmpty()) {
            return false;
        }
        comparison.requestWithin(0); // the store may have lost the marks, too
        RosterRequests.Answers<RosterId, Boolean> answers =
                requests.ask(unconfirmed, id -> new RosterRequests.Request<>(id, new SaveCommand.RequireFullSave()));
        unconfirmed.removeAll(answers.given().keySet());
        unconfirmed.removeAll(answers.absent());
        return true;
    }

    /** Whether a roster may not know yet that it needs a full save. */
    boolean isPending() {
        return !unconfirmed.isEmpty();
    }
}
