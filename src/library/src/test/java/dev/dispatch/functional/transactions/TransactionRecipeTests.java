package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.DatabaseSource;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the examples of {@code docs/library/transactions.md} on each database. */
@ExtendWith(OutputCaptureExtension.class)
class TransactionRecipeTests {

    record Reminder(int visit, Instant at) {}

    static class Bookings {
        private final JdbcClient jdbc;
        private final Workers<Reminder> reminders;

        Bookings(JdbcClient jdbc, Workers<Reminder> reminders) {
            this.jdbc = jdbc;
            this.reminders = reminders;
        }

        @Transactional
        public void book(int id, Instant remindAt) {
            jdbc.sql("INSERT INTO visits VALUES (?)").param(id).update();
            reminders.onCommit().enlist("Visit " + id, new Reminder(id, remindAt));
        }

        @Transactional
        public void cancel(int id) {
            jdbc.sql("DELETE FROM visits WHERE id = ?").param(id).update();
            reminders.onCommit().terminate("Visit " + id);
        }
    }

    /** The mail of the first attempt fails. */
    static class ReminderWorker implements Worker<Reminder> {
        private final AtomicInteger mails = new AtomicInteger();
        private final JdbcClient jdbc;

        ReminderWorker(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @Override
        @Transactional
        public Reminder turn(Reminder reminder, Turn turn) throws IOException {
            if (jdbc.sql("SELECT 1 FROM notices WHERE turn_id = ?")
                    .param(turn.id())
                    .query()
                    .listOfRows()
                    .isEmpty()) {
                jdbc.sql("INSERT INTO notices VALUES (?, ?)")
                        .params(turn.id(), reminder.visit())
                        .update();
                if (mails.incrementAndGet() == 1) {
                    throw new IOException("The mail server is away");
                }
            }
            turn.finish();
            return reminder;
        }

        public int mails() {
            return mails.get();
        }

        @Override
        public Schedule schedule(Reminder reminder) {
            return Schedule.at(reminder.at());
        }
    }

    record Entry(String text) implements WorkerMessage<String> {}

    @Kind("journals")
    static class Journals implements Receiver<String, Entry> {
        @Override
        public String initial(String name) {
            return "";
        }

        @Override
        public String receive(String journal, Entry entry, Turn turn) {
            return journal + entry.text();
        }
    }

    /** An event with what its listener does. */
    record Completed(Runnable reaction) {}

    static class Listener {
        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        public void on(Completed event) {
            event.reaction().run();
        }
    }

    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {
        @Bean
        JdbcTransactionManager transactionManager(DataSource pool) {
            return new JdbcTransactionManager(pool);
        }

        @Bean
        ReminderWorker reminders(DataSource pool) {
            return new ReminderWorker(JdbcClient.create(pool));
        }

        @Bean
        Bookings bookings(DataSource pool, Workers<Reminder> reminders) {
            return new Bookings(JdbcClient.create(pool), reminders);
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @DatabaseSource
    void bookedVisitGetsOneNoticeAndACancelledOneGetsNone(TestDatabase database, @TempDir Path folder) {
        HikariDataSource pool = dispatch.pool(database.create(folder));
        ConfigurableApplicationContext instance = ItemApplication.in(dispatch)
                .storingIn(pool)
                .sources(Application.class)
                .run();
        JdbcTemplate sql = new JdbcTemplate(pool);
        sql.execute("CREATE TABLE visits (id INT PRIMARY KEY)");
        sql.execute("CREATE TABLE notices (turn_id CHAR(36) PRIMARY KEY, visit_id INT NOT NULL)");
        Bookings bookings = instance.getBean(Bookings.class);

        bookings.book(1, Instant.now());
        bookings.book(2, Instant.now().plus(Duration.ofDays(1)));
        bookings.cancel(2);

        await().untilAsserted(() -> assertThat(
                        sql.queryForList("SELECT name FROM dispatch_workers WHERE ended_at IS NOT NULL", String.class))
                .containsExactlyInAnyOrder("Visit 1", "Visit 2"));
        assertThat(sql.queryForList("SELECT visit_id FROM notices", Integer.class))
                .containsExactly(1);
        assertThat(instance.getBean(ReminderWorker.class).mails())
                .as("the failed mail and its retry")
                .isEqualTo(2);
    }

    @ParameterizedTest
    @DatabaseSource
    void messageOfAListenerFollowsThatOfItsTransaction(TestDatabase database, @TempDir Path folder) {
        HikariDataSource pool = dispatch.pool(database.createAsRecommended(folder));
        ConfigurableApplicationContext instance = startWithListener(pool);
        Workers<String> journals = journals(instance);
        TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(pool));
        Completed event = new Completed(() -> journals.onCommit().send("Ada", new Entry("listener ")));

        transaction.executeWithoutResult(status -> {
            journals.onCommit().send("Ada", new Entry("commit "));
            instance.publishEvent(event);
        });
        transaction.executeWithoutResult(status -> {
            journals.onCommit().send("Ada", new Entry("rollback "));
            instance.publishEvent(event);
            status.setRollbackOnly();
        });
        transaction.setReadOnly(true);
        transaction.executeWithoutResult(status -> instance.publishEvent(event));

        await().untilAsserted(() ->
                assertThat(journals.find("Ada").map(Status::state)).contains("commit listener listener listener "));
    }

    @Test
    @Slow
    void otherChangesOfAListenerAreVisibleAtOnceAndSavedAfterIt(@TempDir Path folder) {
        String url = TestDatabase.SQLITE.createAsRecommended(folder);
        HikariDataSource pool = dispatch.pool(url);
        ConfigurableApplicationContext instance = startWithListener(pool);
        new TransactionTemplate(new JdbcTransactionManager(pool))
                .executeWithoutResult(status -> instance.publishEvent(new Completed(() -> {
                    journals(instance).onCommit().enlist("Bob", "new");
                    journals(instance)
                            .send(
                                    "Ada",
                                    new Entry(journals(instance)
                                            .find("Bob")
                                            .orElseThrow()
                                            .state()));
                })));

        await().until(() -> TestDatabase.names(url, "dispatch_workers").contains("Ada"));
    }

    private ConfigurableApplicationContext startWithListener(DataSource pool) {
        return ItemApplication.in(dispatch)
                .storingIn(pool)
                .sources(Application.class, Journals.class, Listener.class)
                .run("--logging.level.dev.dispatch.engine.store=warn");
    }

    private static Workers<String> journals(ConfigurableApplicationContext instance) {
        return workers(instance, "journals");
    }
}
