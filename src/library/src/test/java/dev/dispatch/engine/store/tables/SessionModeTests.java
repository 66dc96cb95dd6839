package dev.dispatch.engine.store.tables;

import static dev.dispatch.engine.store.tables.OpenStores.SITES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The statements whose plans PostgreSQL keeps work in each kind of borrowed session, and leave its settings alone. */
@Slow
@ParameterizedClass
@EnumSource(SessionMode.class)
class SessionModeTests {
    /** The driver prepares a statement at its fifth run, and the server keeps a plan after five more. */
    private static final int RUNS = 15;

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    private final SingleConnectionDataSource session = new SingleConnectionDataSource(
            PostgresqlServer.shared().createDatabase(), PostgresqlServer.USER, PostgresqlServer.PASSWORD, true);
    private final JdbcTemplate sql = new JdbcTemplate(session);
    private final WorkerTable table;

    SessionModeTests(SessionMode mode) throws IOException, SQLException {
        stores.closeLater(session::destroy);
        table = stores.opened(mode.lend(session));
    }

    @Test
    void lookupFindsItsKeysAndLeavesNoSetting() {
        TestMail.commit(
                table,
                SITES,
                TestMail.keys(List.of(
                        new UsedKey("Ada", "a", "Note", 7),
                        new UsedKey("Ada", "b", "Note", 8),
                        new UsedKey("Ada", "c", "Note", 9))));

        for (int run = 0; run < RUNS; run++) {
            assertThat(TestMail.expiries(table, SITES, "Ada", "a").values()).containsExactly(7L);
            assertThat(TestMail.expiries(table, SITES, "Ada", "b", "absent", "c"))
                    .isEqualTo(
                            Map.of(KeyTable.Id.of("sites", "Ada", "b"), 8L, KeyTable.Id.of("sites", "Ada", "c"), 9L));
            assertDefaultSettings();
        }
    }

    @Test
    void rowThatIsSavedAloneEqualsOneThatIsSavedWithOthers() {
        String select = "SELECT (to_jsonb(w) - 'name')::text FROM dispatch_workers w WHERE name = ?";
        for (int run = 0; run < 2 * RUNS; run++) {
            Checkpoints.save(table, Map.of(SITES, List.of(varied("Bob", run), varied("Eve", run))));
            Checkpoints.save(table, Map.of(SITES, List.of(varied("Ada", run))));

            assertThat(sql.queryForObject(select, String.class, "Ada"))
                    .isEqualTo(sql.queryForObject(select, String.class, "Bob"));
            assertDefaultSettings();
        }
    }

    @Test
    void staleSaveOfOneRowIsRefusedAndLeavesNoSetting() {
        for (int from = 0; from < RUNS; from++) {
            assertThat(table.commit(7, Map.of(SITES, Checkpoints.checkpoint(from, "Stale")), 0))
                    .isEqualTo(new FencedTable.StaleEpoch());
            assertThat(table.commit(0, Map.of(SITES, Checkpoints.checkpoint(from + 1, "Stale")), 0))
                    .isEqualTo(new FencedTable.StaleVersion());
            assertDefaultSettings();
            OpenStores.save(table, "Ada");
        }
        assertThat(table.find(SITES, "Stale")).isEmpty();
    }

    /**
     * Within four runs, the text {@code exact_state} and the numbers of an ended worker are null in each combination.
     */
    static WorkerSnapshot varied(String name, int run) {
        String state = run % 2 == 0 ? "{}" : "[\"\\u0000 it's ?; \\\\ é\"]";
        return WorkerTableTests.worker(name, run, state, null, run / 2 % 2 == 0 ? 0 : Long.MAX_VALUE - run);
    }

    private void assertDefaultSettings() {
        assertThat(sql.queryForObject("SHOW enable_seqscan", String.class)).isEqualTo("on");
        assertThat(sql.queryForObject("SHOW plan_cache_mode", String.class)).isEqualTo("auto");
    }
}
