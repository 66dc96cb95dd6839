package dev.dispatch.functional.transactions;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Books visits in transactions, of which a fifth roll back, and sends a reminder for each. Runs in a process of its
 * own.
 */
@EnableAutoConfiguration
class BookingApplication {

    static final List<String> TABLES = List.of(
            "CREATE TABLE visits (id BIGINT PRIMARY KEY)",
            "CREATE TABLE sent (visit BIGINT, turn CHAR(36), visible INT, ended INT, micros BIGINT)",
            "CREATE TABLE bookers (number INT)",
            "CREATE TABLE plan (visits INT, pause INT)");

    /** {@code bookedAt} is before the commit, in epoch microseconds. */
    record Reminder(long visit, long bookedAt) {}

    public static void main(String[] arguments) {
        new InstanceBuilder(BookingApplication.class)
                .properties("dispatch.store.type=application")
                .run(arguments);
    }

    private static long now() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    @Bean
    HikariDataSource pool(@Value("${url}") String url) {
        return TestDatabase.newPool(url);
    }

    @Bean
    Worker<Reminder> reminders(DataSource pool) {
        JdbcTemplate jdbc = new JdbcTemplate(pool);
        return (reminder, turn) -> {
            long micros = now() - reminder.bookedAt();
            Integer visible =
                    jdbc.queryForObject("SELECT count(*) FROM visits WHERE id = ?", Integer.class, reminder.visit());
            Integer ended = jdbc.queryForObject(
                    "SELECT count(*) FROM dispatch_workers WHERE name = ? AND ended_at IS NOT NULL",
                    Integer.class,
                    turn.name());
            jdbc.update("INSERT INTO sent VALUES (?, ?, ?, ?, ?)", reminder.visit(), turn.id(), visible, ended, micros);
            turn.finish();
            return reminder;
        };
    }

    /** Books until there are as many visits as the plan says. */
    @Bean
    ApplicationListener<ApplicationReadyEvent> booker(
            DataSource pool, Workers<Reminder> reminders, @Value("${number}") int number) {
        JdbcTemplate jdbc = new JdbcTemplate(pool);
        TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(pool));
        AtomicLong ids = new AtomicLong(number * 1_000_000L);
        Runnable book = () -> transaction.executeWithoutResult(status -> {
            long id = ids.incrementAndGet();
            reminders.onCommit().enlist("Visit " + id, new Reminder(id, now()));
            jdbc.update("INSERT INTO visits VALUES (?)", id);
            if (id % 5 == 0) {
                status.setRollbackOnly();
            }
        });
        Runnable follow = () -> {
            while (true) {
                List<Long> pauses = jdbc.queryForList(
                        "SELECT pause FROM plan WHERE visits > (SELECT count(*) FROM visits)", Long.class);
                for (int count = 0; count < 5; count++) {
                    pauses.forEach(any -> book.run());
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauses.isEmpty() ? 20 : pauses.get(0)));
                }
            }
        };
        return ready -> {
            jdbc.update("INSERT INTO bookers VALUES (?)", number);
            new Thread(follow, "booker").start();
        };
    }
}
