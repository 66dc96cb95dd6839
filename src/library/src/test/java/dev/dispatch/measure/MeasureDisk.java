package dev.dispatch.measure;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Measures what messages with idempotency keys write to PostgreSQL. One thread sends them to one instance. */
public final class MeasureDisk {
    private static final int ACCOUNTS = 1_000;

    private final Workers<Account> accounts;
    private final JdbcClient jdbc;
    private final TransactionTemplate transaction;
    private int sent;

    record Account(long cents) {}

    record Deposit(String idempotencyKey, long cents) implements WorkerMessage<Account> {}

    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        @Bean
        HikariDataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(PostgresqlServer.shared().createDatabase());
            pool.setUsername(PostgresqlServer.USER);
            pool.setPassword(PostgresqlServer.PASSWORD);
            return pool;
        }

        @Bean
        Receiver<Account, Deposit> accounts() {
            return new Receiver<>() {
                @Override
                public Account receive(Account account, Deposit deposit, Turn turn) {
                    return new Account(account.cents() + deposit.cents());
                }

                @Override
                public Account initial(String name) {
                    return new Account(0);
                }
            };
        }
    }

    private MeasureDisk(ConfigurableApplicationContext application) {
        HikariDataSource pool = application.getBean(HikariDataSource.class);
        accounts = DispatchExtension.workers(application, "accounts");
        jdbc = JdbcClient.create(pool);
        transaction = new TransactionTemplate(new JdbcTransactionManager(pool));
    }

    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext application = MeasuredInstance.builder(Application.class, FreePorts.first())
                .properties("dispatch.store.type=application")
                .run()) {
            new MeasureDisk(application).run();
        }
    }

    private void run() {
        measure("onCommit().send, 1,000 in each transaction", () -> {
            for (int batch = 0; batch < 50; batch++) {
                transaction.executeWithoutResult(status -> deposit(1_000, accounts.onCommit()::send));
            }
        });
        measure("send", () -> deposit(3_000, accounts::send));
        jdbc.sql("CHECKPOINT").update();
        measure("send, right after a checkpoint", () -> deposit(100, accounts::send));
        System.out.printf(
                "%d keys: %d bytes each, with the indexes%n",
                sent, number("pg_total_relation_size('dispatch_keys')") / sent);
    }

    private void deposit(int count, BiConsumer<String, Deposit> send) {
        for (int message = 0; message < count; message++) {
            send.accept(
                    "Customer " + sent++ % ACCOUNTS,
                    new Deposit(UUID.randomUUID().toString(), 100));
        }
    }

    /** Counts all that the database writes until it has the key of each message. */
    private void measure(String way, Runnable sending) {
        String log = "pg_current_wal_insert_lsn() - '0/0'";
        String commits = "txid_snapshot_xmax(txid_current_snapshot())";
        long logBefore = number(log);
        long commitsBefore = number(commits);
        int sentBefore = sent;
        sending.run();
        await().atMost(Duration.ofMinutes(2)).until(() -> number("count(*) FROM dispatch_keys") == sent);
        int messages = sent - sentBefore;
        System.out.printf(
                "%s: %d messages, %d commits, %d bytes of log for each message%n",
                way, messages, number(commits) - commitsBefore, (number(log) - logBefore) / messages);
    }

    private long number(String expression) {
        return jdbc.sql("SELECT " + expression).query(Long.class).single();
    }
}
