package dev.dispatch.functional.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Runs the query of {@code docs/library/troubleshooting.md} for the transactions that keep deleted rows. */
@Slow
class OldTransactionQueryTests {
    private static final String REPORT = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1";
    private static final String WRITER = "BEGIN; CREATE TEMPORARY TABLE drafts (id INT)";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final String url = PostgresqlServer.shared().createDatabase();
    private final String otherUrl = PostgresqlServer.shared().createDatabase();

    /** A writer in another database holds back the snapshots of this one. */
    @ParameterizedTest
    @CsvSource({"false, false, false", "true, false, false", "true, true, false", "true, false, true"})
    void culpritComesFirst(boolean writes, boolean isElsewhere, boolean isUnprivileged) throws IOException {
        JdbcTemplate early = session(url, "BEGIN");
        session(url, "SELECT 1");
        session(otherUrl, REPORT);
        commitSomething();
        JdbcTemplate culprit = session(isElsewhere ? otherUrl : url, writes ? WRITER : REPORT);
        commitSomething();
        // These are young. But behind a writer, their snapshots have the age of that writer
        early.execute("DECLARE orders CURSOR FOR SELECT 1");
        session(url, REPORT);
        session(url, WRITER);

        assertThat(documentedQuery(isUnprivileged)).startsWith(pid(culprit));
    }

    @Test
    void sessionsThatKeepNoRowsAreNotListed() throws IOException {
        session(url, "SELECT 1");
        session(url, "BEGIN");
        session(otherUrl, REPORT);

        assertThat(documentedQuery(false)).isEmpty();
    }

    private void commitSomething() {
        TestDatabase.sql(url).execute("SELECT txid_current()");
    }

    private JdbcTemplate session(String database, String statements) {
        var connection =
                new SingleConnectionDataSource(database, PostgresqlServer.USER, PostgresqlServer.PASSWORD, true);
        JdbcTemplate session = new JdbcTemplate(connection);
        dispatch.closeLater(() -> {
            session.execute("ROLLBACK"); // the server would notice the close only later
            connection.destroy();
        });
        session.execute(statements);
        return session;
    }

    private static int pid(JdbcTemplate session) {
        return Objects.requireNonNull(session.queryForObject("SELECT pg_backend_pid()", Integer.class));
    }

    private List<Integer> documentedQuery(boolean isUnprivileged) throws IOException {
        String page = Files.readString(Path.of("docs/library/troubleshooting.md"));
        int from = assertThat(page).contains("SELECT ").actual().indexOf("SELECT ");
        return session(url, isUnprivileged ? "SET ROLE pg_signal_backend" : "SELECT 1")
                .query(page.substring(from, page.indexOf('`', from)), (row, index) -> row.getInt("pid"));
    }
}
