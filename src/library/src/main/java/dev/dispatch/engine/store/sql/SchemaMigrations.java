package dev.dispatch.engine.store.sql;

import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The scripts that create and upgrade tables. Their history has the format of Flyway.
 *
 * @param folder below {@code dispatch/db}, with a folder for each {@link Dialect}
 * @param history the table that lists the applied scripts
 * @param scripts their names, from version 1 on: "first_one" is {@code V1__first_one.sql}
 */
public record SchemaMigrations(String folder, String history, List<String> scripts) {

    public int latest() {
        return scripts.size();
    }

    /**
     * The latest version in the history, which must exist; 0 if it is empty.
     *
     * @throws StoreException permanent if a newer version of Dispatch has written it
     */
    public int version(Database database, JdbcTemplate jdbc) {
        int version =
                jdbc.query("SELECT version FROM " + history + " WHERE success", (row, index) -> row.getInt(1)).stream()
                        .reduce(0, Math::max);
        if (version > latest()) {
            throw database.refusal(
                    "was written by a newer version of Dispatch (schema %d, this one knows %d); start that version, or"
                            .formatted(version, latest()));
        }
        return version;
    }

    /** The scripts that upgrade tables of a version, as paths in the jar. */
    public List<String> after(int version, Dialect dialect) {
        return IntStream.range(version, latest())
                .mapToObj(index ->
                        "dispatch/db/%s/%s/V%s__%s.sql".formatted(folder, dialect.name, index + 1, scripts.get(index)))
                .toList();
    }

    /**
     * Runs the missing scripts, in one transaction if the database can. Instances may do so at the same time.
     *
     * @param present tells the version of the tables, when no other instance can change it
     */
    public void upgrade(Database database, ToIntFunction<JdbcTemplate> present) {
        upgrade(database, present, true);
    }

    /**
     * Runs the missing scripts. If {@code isRecorded} is false, the history does not list them, so earlier versions
     * still accept the store.
     */
    public void upgrade(Database database, ToIntFunction<JdbcTemplate> present, boolean isRecorded) {
        database.requireExactNames();
        prepare(database);
        Dialect dialect = database.dialect();
        database.writeExclusively(jdbc -> {
            Optional<String> timestamp = dialect.historyTimestampType();
            timestamp.ifPresent(type -> jdbc.execute("""
            CREATE TABLE IF NOT EXISTS %s (installed_rank INT NOT NULL PRIMARY KEY, version VARCHAR(50), \
            description VARCHAR(200) NOT NULL, type VARCHAR(20) NOT NULL, script VARCHAR(1000) NOT NULL, checksum INT, \
            installed_by VARCHAR(100) NOT NULL, installed_on %s NOT NULL, execution_time INT NOT NULL, success BOOLEAN NOT NULL)""".formatted(history, type)));
            int recorded = timestamp.isPresent() ? version(database, jdbc) : latest();
            int version = present.applyAsInt(jdbc);
            for (String path : after(version, dialect)) {
                SqlScript script = SqlScript.read(path);
                script.run(dialect, jdbc);
                String description = scripts.get(version++).replace('_', ' ');
                if (isRecorded && version > recorded) {
                    jdbc.update(
                            """
            INSERT INTO %1$s (installed_rank, version, description, type, script, checksum, installed_by, execution_time, success) \
            SELECT coalesce(max(installed_rank), 0) + 1, ?, ?, 'SQL', ?, ?, 'dispatch', 0, true FROM %1$s""".formatted(history),
                            String.valueOf(version),
                            description,
                            script.fileName(),
                            script.checksum());
                }
            }
            return recorded;
        });
        prepare(database); // SQLite may have been locked the first time
    }

    private static void prepare(Database database) {
        database.query(jdbc -> {
            database.dialect().prepare(jdbc);
            return jdbc;
        });
    }
}
