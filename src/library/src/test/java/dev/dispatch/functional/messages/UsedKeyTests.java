package dev.dispatch.functional.messages;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.MessageFailedException;
import dev.dispatch.worker.Pipelined;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A message with the idempotency key of another type of message is no repeat, and is rejected. */
class UsedKeyTests {
    private static final String REASON =
            "A message of the type Charge has used this idempotency key; give the message Refund a key of its own";

    sealed interface Booking extends WorkerMessage<Integer> {}

    @JsonTypeName("Charge")
    record Payment(String idempotencyKey) implements Booking {}

    record Refund(String idempotencyKey) implements Booking {}

    @Kind("accounts")
    @Pipelined
    static class Accounts implements Receiver<Integer, Booking> {
        @Override
        public Integer receive(Integer cents, Booking booking, Turn turn) {
            return cents + (booking instanceof Payment ? 100 : -100);
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private static void assertRefundIsRejected(Workers<Integer> accounts) {
        assertThatExceptionOfType(MessageFailedException.class)
                .isThrownBy(() -> accounts.call("Ada", new Refund("7")))
                .satisfies(failure -> assertThat(failure.rejection()).contains(REASON));
        assertThat(accounts.call("Ada", new Payment("7"))).isEqualTo(100);
    }

    @Test
    void keyInMemoryRejectsAnotherType() {
        TestWorkers<Integer> accounts = new TestWorkers<>(new Accounts(), Integer.class, Instant.EPOCH);
        accounts.enlist("Ada", 0);
        accounts.send("Ada", new Payment("7"));
        accounts.send("Ada", new Refund("7"));
        accounts.onCommit().send("Ada", new Refund("7"));

        assertRefundIsRejected(accounts);
        assertThat(accounts.deadLetters())
                .hasSize(2)
                .allMatch(letter -> letter.failure().endsWith(REASON));

        accounts.terminate("Ada");
        accounts.onCommit().send("Ada", new Payment("7"));
        accounts.onCommit().send("Ada", new Refund("7"));
        accounts.pass(Duration.ofSeconds(1));
        assertThat(accounts.deadLetters()).as("for an ended worker").hasSize(3);
    }

    @Test
    void storedKeyRejectsAnotherTypeUnlessItHasNoType(@TempDir Path folder) {
        HikariDataSource pool = dispatch.pool(TestDatabase.SQLITE.createAsRecommended(folder));
        JdbcTemplate sql = new JdbcTemplate(pool);
        Workers<Integer> accounts = workers(
                ItemApplication.in(dispatch)
                        .storingIn(pool)
                        .sources(Accounts.class)
                        .run(),
                "accounts");
        for (String name : List.of("Ada", "Ended")) {
            accounts.enlist(name, 0);
            accounts.call(name, new Payment("7"));
        }
        accounts.terminate("Ended");

        assertRefundIsRejected(accounts);
        assertThatExceptionOfType(NoSuchElementException.class)
                .isThrownBy(() -> accounts.call("Ended", new Refund("7")));

        accounts.send("Ada", new Refund("7"));
        new TransactionTemplate(new JdbcTransactionManager(pool)).executeWithoutResult(_ -> {
            for (String name : List.of("Ada", "Ended")) {
                accounts.onCommit().send(name, new Payment("7"));
                accounts.onCommit().send(name, new Refund("7"));
            }
        });
        String letters = "SELECT name || ' ' || message_type || ' ' || status FROM dispatch_messages";
        await().untilAsserted(() -> assertThat(sql.queryForList(letters, String.class))
                .containsExactlyInAnyOrder("Ada Refund DEAD", "Ada Refund DEAD", "Ended Refund DEAD"));

        sql.update("UPDATE dispatch_keys SET idempotency_key = '7'"); // as earlier versions have stored it
        assertThat(accounts.call("Ada", new Refund("7"))).isEqualTo(100);
    }
}
