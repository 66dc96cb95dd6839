package dev.dispatch.center.store;

import dev.dispatch.hook.StoreImport.Store;
import java.util.function.UnaryOperator;

/** The view {@code heroes_view}, which shows people one row for each name. */
final class HeroesView {

    private HeroesView() {}

    /** False if the view is missing, or shows the table of an earlier version. */
    static boolean isCurrent(Store store) {
        String select = store.isPostgresql()
                ? "SELECT definition FROM pg_views WHERE viewname = 'heroes_view' AND schemaname = current_schema()"
                : "SELECT sql FROM sqlite_master WHERE name = 'heroes_view'";
        return store.jdbc().queryForList(select, String.class).stream()
                .anyMatch(definition -> String.valueOf(definition).contains("dispatch_workers"));
    }

    static void replace(Store store) {
        if (store.isPostgresql()) {
            String select = select("state::jsonb ->> '%s'"::formatted, "to_timestamp(%s / 1000.0)"::formatted);
            store.jdbc().execute("CREATE OR REPLACE VIEW heroes_view AS " + select);
        } else {
            String select = select(
                    "json_extract(state, '$.%s')"::formatted,
                    "strftime('%%Y-%%m-%%dT%%H:%%M:%%fZ', %s / 1000.0, 'unixepoch')"::formatted);
            store.jdbc().execute("DROP VIEW IF EXISTS heroes_view");
            store.jdbc().execute("CREATE VIEW heroes_view AS " + select);
        }
    }

    private static String select(UnaryOperator<String> field, UnaryOperator<String> time) {
        // The columns of earlier versions, so PostgreSQL keeps the grants of this view and the views that use it
        return """
            SELECT name, roster, %s AS enlisted_at, turn AS turns, CAST(%s AS INTEGER) AS health, %s AS activity,
                CAST(%s AS INTEGER) AS fights_won, CAST(%s AS INTEGER) AS fights_lost, CAST(%s AS INTEGER) AS rests,
                %s AS next_turn_at, %s AS ended_at,
                CASE WHEN ended_at IS NULL THEN NULL WHEN finished = 1 THEN 'FALLEN' WHEN finished = 0 THEN 'TERMINATED'
                    ELSE 'UNKNOWN' END AS ended_by
            FROM dispatch_workers WHERE kind = 'heroes'""".formatted(
                        time.apply("enlisted_at"),
                        field.apply("health"),
                        field.apply("activity"),
                        field.apply("fightsWon"),
                        field.apply("fightsLost"),
                        field.apply("rests"),
                        time.apply("next_turn_at"),
                        time.apply("ended_at"));
    }
}
