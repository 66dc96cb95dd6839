package dev.dispatch.grid.registry;

import static dev.dispatch.grid.member.RecordCodec.recordType;

import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterSnapshot;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerLookupResult;
import dev.dispatch.grid.roster.WorkerOrder;
import dev.dispatch.grid.roster.WorkerSearch;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** The Compact types of what is sent to rosters, and of the answers. */
public final class ProtocolTypes {
    private static final CompactType<RosterSnapshot> SNAPSHOT = recordType("dispatch.roster", RosterSnapshot.class);

    /**
     * The type for a subclass of {@link Roster}. It has the fields of {@link RosterSnapshot}, and those of the
     * subclass's {@code extras}.
     */
    public static <R extends Roster, X extends Record> CompactType<R> roster(
            R specimen, Class<X> extras, Function<R, X> extrasOf, BiFunction<RosterSnapshot, X, R> restore) {
        CompactType<X> rest = recordType(SNAPSHOT.typeName(), extras);
        return new CompactType<>(
                SNAPSHOT.typeName(), specimen, in -> restore.apply(SNAPSHOT.read(in), rest.read(in)), (out, roster) -> {
                    SNAPSHOT.write(out, roster.snapshot());
                    rest.write(out, extrasOf.apply(roster));
                });
    }

    /** The types that all rosters need, with those of one class of rosters. */
    public static List<CompactType<?>> with(CompactType<?>... own) {
        Stream<CompactType<?>> shared = Stream.of(
                recordType("dispatch.tombstone-columns", RosterSnapshot.TombstoneColumns.class),
                recordType("dispatch.placement", Placement.class),
                recordType("dispatch.worker", WorkerSnapshot.class),
                recordType("dispatch.order", WorkerOrder.class),
                recordType("dispatch.tombstone", Tombstone.class),
                recordType("dispatch.terminate", RosterCommand.Terminate.class),
                recordType("dispatch.load-roster", RosterCommand.LoadRoster.class),
                recordType("dispatch.merge-roster", RosterCommand.MergeRoster.class),
                recordType("dispatch.worker-selection", WorkerSelection.class),
                recordType("dispatch.count-selection", RosterQuery.CountSelection.class),
                recordType("dispatch.selection-count", WorkerSelection.Count.class),
                recordType("dispatch.find-worker", RosterQuery.FindWorker.class),
                recordType("dispatch.worker-lookup", WorkerLookupResult.class),
                recordType("dispatch.worker-query", WorkerSearch.class),
                recordType("dispatch.select-workers", RosterQuery.SelectWorkers.class),
                recordType("dispatch.sample-workers", RosterQuery.SampleWorkers.class),
                recordType("dispatch.roster-slice", Roster.Slice.class),
                recordType("dispatch.sweep", RosterQuery.Sweep.class),
                recordType("dispatch.sweep-report", RosterQuery.SweepReport.class));
        return Stream.concat(shared, Stream.of(own)).toList();
    }

    private ProtocolTypes() {}
}
