package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.ReadOnly;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.history.RosterOverview;
import dev.dispatch.engine.model.query.Search;
import dev.dispatch.engine.model.query.Search.Result;
import dev.dispatch.engine.model.query.Selection;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.RosterCount;
import dev.dispatch.engine.model.value.WorkerLookupResult;
import java.util.List;
import java.util.Map.Entry;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An operation that changes nothing, so that only the owner of a roster executes it. */
public interface RosterQuery<R> extends RosterOperation<R>, ReadOnly {
    record FindHits(Search search) implements RosterQuery<Result> {
        @Override
        public Result run(WorkerRoster roster) {
            return roster.search(search);
        }
    }

    /** Looks up a worker by name. */
    record FindWorker(String name) implements RosterQuery<WorkerLookupResult> {
        @Override
        public WorkerLookupResult run(WorkerRoster roster) {
            return roster.lookUp(name);
        }
    }

    /** Asks for names, such as for a change. */
    record FindNames(Selection selection, Which which) implements RosterQuery<Names> {
        public enum Which {
            LIVING,
            KEPT,
            NAMESAKES
        }

        @Override
        public Names run(WorkerRoster roster) {
            return new Names(
                    switch (which) {
                        case LIVING -> roster.names(selection);
                        case KEPT -> roster.keptNames(selection);
                        case NAMESAKES -> roster.namesakes(selection);
                    });
        }
    }

    record Names(List<String> names) {}

    /** Asks for the living workers among some names. */
    record FindWorkers(List<String> names) implements RosterQuery<Result> {
        @Override
        public Result run(WorkerRoster roster) {
            return Result.of(
                    names.stream().map(roster::find).filter(Objects::nonNull).toList());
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

    /** A query that has no answer until the roster {@linkplain WorkerRoster#isComparedIn is compared} in an epoch. */
    record IfCompared<R>(long epoch, RosterQuery<R> query) implements RosterQuery<R> {
        @Override
        public @Nullable R process(Entry<Integer, @Nullable WorkerRoster> entry) {
            WorkerRoster roster = entry.getValue();
            return roster != null && roster.isComparedIn(epoch) ? run(roster) : null;
        }

        @Override
        public R run(WorkerRoster roster) {
            return query.run(roster);
        }
    }

    record FindStoredMark() implements RosterQuery<Mark> {
        @Override
        public Mark run(WorkerRoster roster) {
            return roster.saveLog().storedMark();
        }
    }

    record CountWorkers() implements RosterQuery<RosterCount> {
        @Override
        public RosterCount run(WorkerRoster roster) {
            return roster.count();
        }
    }

    record FindOverview(long now) implements RosterQuery<RosterOverview> {
        @Override
        public RosterOverview run(WorkerRoster roster) {
            return roster.overview(now);
        }
    }

    /** Finds the selected ones among the workers that ended last. */
    record FindRecentlyEnded(Selection selection) implements RosterQuery<Result> {
        @Override
        public Result run(WorkerRoster roster) {
            return Result.of(roster.recentlyEnded().stream()
                    .filter(selection.endedMatcher())
                    .toList());
        }
    }

    /** Finds the latest end of a name that the roster still has. */
    record FindLastEnd(String name) implements RosterQuery<WorkerLookupResult> {
        @Override
        public WorkerLookupResult run(WorkerRoster roster) {
            return new WorkerLookupResult(roster.lastEnd(name));
        }
    }
}
