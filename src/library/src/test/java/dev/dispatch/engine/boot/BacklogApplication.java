package dev.dispatch.engine.boot;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.measure.MeasurePool;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** An application on PostgreSQL with slow turns, and with quick work that should not wait for them. */
@ImportAutoConfiguration(WorkersAutoConfiguration.class)
public class BacklogApplication {
    /** The state of an account whose turn is due. */
    public static final String DUE = "due";

    /** The state of an account whose turn is due, and holds a connection until it gets the advisory lock 1. */
    static final String LOCKING = "locking";

    public record Deposit() implements WorkerMessage<String> {}

    /** A turn takes a second, and a message takes one query. */
    record Accounts(JdbcTemplate sql) implements Receiver<String, Deposit> {
        @Override
        public String turn(String state, Turn turn) {
            if (state.equals(LOCKING)) {
                sql.execute("SELECT pg_advisory_xact_lock_shared(1)");
            } else {
                MeasurePool.pause(1_000);
            }
            return state + ", billed";
        }

        @Override
        public String receive(String state, Deposit deposit, Turn turn) {
            sql.execute("SELECT 1");
            return state + ", paid";
        }

        @Override
        public Schedule schedule(String state) {
            return state.equals(DUE) || state.equals(LOCKING) ? Schedule.once() : Schedule.never();
        }
    }

    /** Notes the {@link System#nanoTime} after each query. */
    public record Ticker(JdbcTemplate sql, List<Long> ticks) {
        @Recurring(every = "1s")
        public void tick() {
            sql.execute("SELECT 1");
            ticks.add(System.nanoTime());
        }
    }

    /** Starts an instance of the cluster that begins at this port. */
    public static ConfigurableApplicationContext start(int port, String database, String... arguments) {
        return new SpringApplicationBuilder(BacklogApplication.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.config.name=none",
                        "spring.main.banner-mode=off",
                        "database=" + database,
                        "dispatch.store.type=application",
                        "dispatch.cluster.name=backlog-" + port,
                        "dispatch.cluster.port=" + port,
                        "dispatch.cluster.members=127.0.0.1:" + port)
                .run(arguments);
    }

    /** Enlists workers whose names are their state and a number, such as "due 0". */
    public static void enlist(Workers<String> workers, int count, String state) {
        workers.enlist(IntStream.range(0, count)
                .boxed()
                .collect(Collectors.toMap(number -> state + " " + number, number -> state)));
    }

    @Bean
    HikariDataSource dataSource(@Value("${database}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername(PostgresqlServer.USER);
        pool.setPassword(PostgresqlServer.PASSWORD);
        return pool;
    }

    @Bean
    Accounts accounts(DataSource pool) {
        return new Accounts(new JdbcTemplate(pool));
    }

    @Bean
    Worker<String> imports(DataSource pool) {
        return (state, turn) -> {
            new JdbcTemplate(pool).execute("SELECT pg_sleep(25)");
            return state;
        };
    }

    @Bean
    Ticker ticker(DataSource pool) {
        return new Ticker(new JdbcTemplate(pool), new CopyOnWriteArrayList<>());
    }
}
