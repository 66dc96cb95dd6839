package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.ReadOnly;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.roster.Slice;
import dev.dispatch.engine.model.roster.WorkerLookupResult;
import dev.dispatch.engine.model.roster.WorkerSearch;
import dev.dispatch.engine.model.roster.WorkerSelection;
import dev.dispatch.engine.model.roster.WorkerSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** A command that changes nothing, so that only the owner of a roster executes it. */
public interface RosterQuery<R> extends RosterCommand<R>, ReadOnly {
    /** Asks for the first workers of a query. */
    record SelectWorkers(WorkerSearch query, int limit) implements RosterQuery<Slice> {
        @Override
        public Slice run(WorkerRoster roster) {
            return roster.select(query, limit);
        }
    }

    /** Asks for about every {@code step}-th worker of a query. */
    record SampleWorkers(WorkerSearch query, int step) implements RosterQuery<Slice> {
        @Override
        public Slice run(WorkerRoster roster) {
            return roster.sample(query, step);
        }
    }

    /** Looks up a worker by name. */
    record FindWorker(String name) implements RosterQuery<WorkerLookupResult> {
        @Override
        public WorkerLookupResult run(WorkerRoster roster) {
            return roster.lookUp(name);
        }
    }

    /** Asks for the names of all living workers. */
    record ListNames() implements RosterQuery<Names> {
        @Override
        public Names run(WorkerRoster roster) {
            return new Names(roster.names());
        }
    }

    record Names(List<String> names) {}

    /** Asks for the names of the selected workers. */
    record FindSelectedNames(WorkerSelection selection) implements RosterQuery<Names> {
        @Override
        public Names run(WorkerRoster roster) {
            return new Names(roster.selectedNames(selection));
        }
    }

    /** Asks for the living workers among some names. */
    record FindWorkers(List<String> names) implements RosterQuery<Slice> {
        @Override
        public Slice run(WorkerRoster roster) {
            List<WorkerSnapshot> found =
                    names.stream().map(roster::find).filter(Objects::nonNull).toList();
            return new Slice(found.size(), 0, found);
        }
    }

    /** Counts the selected workers of a roster. */
    record CountSelection(WorkerSelection selection) implements RosterQuery<WorkerSelection.Count> {
        @Override
        public WorkerSelection.Count run(WorkerRoster roster) {
            return roster.count(selection);
        }
    }

    /** Asks for the size of a roster and its next deadline, and whether its home is a certain instance. */
    record Sweep(UUID member) implements RosterQuery<SweepReport> {
        @Override
        public SweepReport run(WorkerRoster roster) {
            return new SweepReport(roster.size(), roster.nextDueAt(), roster.isServedBy(member));
        }
    }

    /**
     * The state of a roster as the loop of turns needs it.
     *
     * @param nextTurnAt see {@link WorkerRoster#nextDueAt}
     * @param atHome see {@link WorkerRoster#isServedBy}
     */
    record SweepReport(int workers, long nextTurnAt, boolean atHome) {}
}
