package dev.dispatch.center.store;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.hook.StoreImport.End;
import dev.dispatch.hook.StoreImport.Row;
import java.time.Duration;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The life of a cluster of an earlier version, from a cold start until its last center stopped. Times are in epoch
 * milliseconds.
 *
 * @param lastAliveAt the last heartbeat of a center
 * @param shiftMillis by how much the deadlines of all living heroes moved when this run started
 * @param rules the rules of all turns in this run
 */
record Run(int number, long lastAliveAt, long shiftMillis, TurnRules rules) {

    /** Reads all runs of a table, oldest first. */
    static List<Run> readAll(JdbcTemplate jdbc, String table) {
        return jdbc.query(
                "SELECT * FROM " + table + " ORDER BY number",
                (row, index) -> new Run(
                        row.getInt("number"),
                        row.getLong("last_alive_at"),
                        row.getLong("shift_millis"),
                        new TurnRules(
                                Duration.ofMillis(row.getLong("turn_interval_millis")),
                                row.getDouble("rest_probability"),
                                row.getDouble("win_probability"),
                                row.getInt("max_wound"),
                                row.getInt("max_recovery"))));
    }

    /**
     * Returns a hero as it was at the end of this run. A hero that has ended, or was stored in a later run, stays as it
     * is.
     */
    Row<Superhero> replay(Row<Superhero> hero, int storedInRun) {
        if (hero.end() != null || storedInRun > number) {
            return hero;
        }
        Superhero state = hero.state();
        long dueAt = hero.nextTurnAt() + (storedInRun < number ? shiftMillis : 0);
        for (; dueAt <= lastAliveAt; dueAt += rules.turnInterval().toMillis()) {
            state = rules.turn(state);
            if (state.hasFallen()) {
                return new Row<>(hero.name(), state, hero.enlistedAt(), state.turns(), dueAt, new End(dueAt, true));
            }
        }
        return new Row<>(hero.name(), state, hero.enlistedAt(), state.turns(), dueAt, null);
    }
}
