package dev.dispatch.functional.store;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static dev.dispatch.fixtures.TestDatabase.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Each table of each database has room for the longest kind, name and idempotency key. */
class LongNamesTests {
    private static final String KIND = "a-kind-with-the-longest-name-that-is-allowed-which-has-64-places";

    /** Random emoji, because PostgreSQL would compress equal ones in its index. */
    private static final String STEM =
            new String(new Random(1).ints(254, 0x1F400, 0x1F500).toArray(), 0, 254);

    // These differ only in their last character
    private static final String FIRST = STEM + "🦸";
    private static final String SECOND = STEM + "🦹";

    record Deposit(String idempotencyKey, int cents) implements WorkerMessage<Integer> {}

    @Kind(KIND)
    static class Accounts implements Receiver<Integer, Deposit> {
        @Override
        public Integer receive(Integer cents, Deposit deposit, Turn turn) {
            return cents + deposit.cents();
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private Workers<Integer> start(HikariDataSource pool) {
        return workers(
                ItemApplication.in(dispatch)
                        .storingIn(pool)
                        .sources(Accounts.class)
                        .run(),
                KIND);
    }

    @ParameterizedTest
    @DatabaseSource
    void namesAndKeysOf255EmojiSurviveARestart(TestDatabase database, @TempDir Path folder) {
        String url = database.createAsRecommended(folder);
        HikariDataSource pool = dispatch.pool(url);
        Workers<Integer> before = start(pool);
        before.enlist(FIRST, 0);
        before.call(FIRST, new Deposit(FIRST, 1));
        before.pause(FIRST);
        before.send(FIRST, new Deposit(SECOND, 10));
        new TransactionTemplate(new JdbcTransactionManager(pool))
                .executeWithoutResult(status -> before.onCommit().enlist(SECOND, 7));
        await().until(() -> before.terminate(SECOND));
        dispatch.closeInstances();

        Workers<Integer> after = start(pool);
        after.resume(FIRST);

        assertThat(after.call(FIRST, new Deposit(FIRST, 100)))
                .as("after the waiting message and a repeated key")
                .isEqualTo(11);
        assertThat(after.findEnded(SECOND).orElseThrow().state()).isEqualTo(7);
        after.erase(FIRST);
        assertThat(names(url, "dispatch_workers")).containsExactly(SECOND);
        assertThat(names(url, "dispatch_keys")).isEmpty();
    }
}
