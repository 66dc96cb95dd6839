package dev.dispatch.center.store;

import dev.dispatch.engine.roster.Tombstone.Cause;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.store.Upsert;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of {@code heroes}: the columns that every worker has, and then those of its state. */
final class HeroRows {
    private static final List<String> COLUMNS =
            List.of("roster", "name", "run", "enlisted_at", "turns", "next_turn_at", "ended_at", "ended_by");
    private static final String UNKNOWN = "UNKNOWN";

    private final RecordColumns state;

    /** Replaces rows as {@link HeroDatabase#replaces} says. */
    final Upsert upsert;

    /** Selects all columns of {@link #read}. */
    final String select;

    HeroRows(Class<? extends Record> state) {
        this.state = new RecordColumns(state);
        List<String> columns =
                Stream.concat(COLUMNS.stream(), this.state.names().stream()).toList();
        this.upsert = new Upsert(
                "heroes",
                columns,
                2,
                "coalesce(old.ended_by, 'UNKNOWN') = 'UNKNOWN' AND (excluded.ended_at IS NOT NULL OR excluded.turns >= old.turns)");
        this.select = "SELECT " + String.join(", ", columns) + " FROM heroes ";
    }

    @Nullable
    Object[] row(int roster, int run, WorkerSnapshot worker) {
        return Stream.concat(
                        Stream.of(
                                roster,
                                worker.name(),
                                run,
                                worker.enlistedAt(),
                                worker.turns(),
                                worker.nextTurnAt(),
                                worker.lives() ? null : worker.endedAt(),
                                worker.lives() ? null : Objects.toString(worker.cause(), UNKNOWN)),
                        state.values(worker.state()))
                .toArray();
    }

    WorkerSnapshot read(ResultSet row) throws SQLException {
        String endedBy = row.getString(8);
        return new WorkerSnapshot(
                row.getString(2),
                (Record) state.read(row, COLUMNS.size() + 1),
                row.getLong(4),
                row.getInt(5),
                row.getLong(6),
                row.getLong(7),
                endedBy == null || endedBy.equals(UNKNOWN) ? null : Cause.valueOf(endedBy));
    }
}
