package dev.dispatch.measure;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.sql.Connection;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Measures how quick work fares for ten seconds beside a backlog of imports, on PostgreSQL. Each argument names a
 * {@link Mix}, which runs in a new application.
 */
public final class MeasurePoolMix {
    private static final int DUE_IMPORTS = 1_000;
    private static final int DUE_MAILS = 15_000;
    private static final int HEAD_START_MILLIS = 2_000;
    private static final int MEASURED_MILLIS = 10_000;

    /** The times are milliseconds. A mail makes one query, and then waits without a connection. */
    enum Mix {
        /** Also has ten checks, each of which makes one query every two seconds. */
        CHECKS(20, 3_000, 30, 300),
        /** Like {@link #CHECKS}, but the mails begin first, while the pool still opens its connections. */
        COLD(20, 3_000, 30, 300),
        MAILS(10, 500, 0, 200),
        /** Instead of mails, has four calls a second, and a recurring job of each second. */
        CALLS(10, 25_000, 0, 0);

        final int poolSize;
        final int importMillis;
        final int queryMillis;
        final int restMillis;

        Mix(int poolSize, int importMillis, int queryMillis, int restMillis) {
            this.poolSize = poolSize;
            this.importMillis = importMillis;
            this.queryMillis = queryMillis;
            this.restMillis = restMillis;
        }
    }

    record Deposit() implements WorkerMessage<String> {}

    @Import(EngineInternals.EngineOnly.class)
    static class Application {}

    private final Mix mix;
    private final HikariDataSource pool = new HikariDataSource();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final AtomicInteger imports = new AtomicInteger();
    private final AtomicInteger mails = new AtomicInteger();

    /** How long each check, job or call has needed for its query, in milliseconds. */
    private final List<Long> waits = new CopyOnWriteArrayList<>();

    private MeasurePoolMix(Mix mix) {
        this.mix = mix;
        pool.setJdbcUrl(PostgresqlServer.shared().createDatabase());
        pool.setUsername(PostgresqlServer.USER);
        pool.setPassword(PostgresqlServer.PASSWORD);
        pool.setMaximumPoolSize(mix.poolSize);
    }

    public static void main(String[] arguments) {
        Arrays.stream(arguments).map(Mix::valueOf).toList().forEach(mix -> new MeasurePoolMix(mix).run());
    }

    class Imports implements Worker<String> {
        @Override
        public String turn(String state, Turn turn) {
            // Holds the connection without a query, so that the application can stop at once
            new JdbcTemplate(pool)
                    .execute((Connection connection) -> end.copy()
                            .completeOnTimeout(true, mix.importMillis, TimeUnit.MILLISECONDS)
                            .join());
            imports.incrementAndGet();
            return state;
        }
    }

    class Mails implements Worker<String> {
        @Override
        public String turn(String state, Turn turn) {
            query(mix.queryMillis);
            MeasurePool.pause(mix.restMillis);
            mails.incrementAndGet();
            return state;
        }
    }

    class Checks implements Worker<String> {
        @Override
        public String turn(String state, Turn turn) {
            time(() -> query(0));
            return state;
        }

        @Override
        public Schedule schedule(String state) {
            return Schedule.every(Duration.ofSeconds(2));
        }
    }

    class Accounts implements Receiver<String, Deposit> {
        @Override
        public String receive(String state, Deposit deposit, Turn turn) {
            query(0);
            return state;
        }
    }

    class Job {
        @Recurring(every = "1s")
        public void tick() {
            time(() -> query(0));
        }
    }

    private void query(int millis) {
        new JdbcTemplate(pool).execute("SELECT pg_sleep(%s)".formatted(millis / 1e3));
    }

    private void time(Runnable work) {
        long start = System.nanoTime();
        work.run();
        waits.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
    }

    private void register(GenericApplicationContext beans) {
        beans.registerBean("dataSource", HikariDataSource.class, () -> pool);
        beans.registerBean("imports", Imports.class, () -> new Imports());
        beans.registerBean("mails", Mails.class, () -> new Mails());
        beans.registerBean("checks", Checks.class, () -> new Checks());
        beans.registerBean("accounts", Accounts.class, () -> new Accounts());
        if (mix == Mix.CALLS) {
            beans.registerBean("job", Job.class, () -> new Job());
        }
    }

    private void run() {
        try (ConfigurableApplicationContext application = MeasuredInstance.builder(Application.class, FreePorts.first())
                .initializers(beans -> register((GenericApplicationContext) beans))
                .properties("logging.level.root=error", "dispatch.store.type=application")
                .run()) {
            try {
                measure(application);
            } finally {
                end.complete(true);
            }
        }
    }

    private void measure(ApplicationContext application) {
        Workers<String> accounts = enlist(application, "accounts", 1);
        if (mix == Mix.COLD) {
            enlist(application, "mails", DUE_MAILS);
            enlist(application, "imports", DUE_IMPORTS);
        } else {
            enlist(application, "imports", DUE_IMPORTS);
            MeasurePool.pause(HEAD_START_MILLIS);
            enlist(application, "mails", mix == Mix.CALLS ? 0 : DUE_MAILS);
        }
        enlist(application, "checks", mix == Mix.CHECKS || mix == Mix.COLD ? 10 : 0);
        imports.set(0);
        mails.set(0);
        waits.clear();

        LongSummaryStatistics used = new LongSummaryStatistics();
        long endsAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MEASURED_MILLIS);
        while (System.nanoTime() < endsAt) {
            used.accept(pool.getHikariPoolMXBean().getActiveConnections());
            if (mix == Mix.CALLS && used.getCount() % 25 == 0) {
                time(() -> accounts.call("Worker 0", new Deposit()));
            }
            MeasurePool.pause(10);
        }

        LongSummaryStatistics quick = waits.stream().collect(Collectors.summarizingLong(Long::longValue));
        System.out.printf(
                "%s: %s mails, %s imports; %.1f connections in use, at most %d",
                mix, mails, imports, used.getAverage(), used.getMax());
        if (quick.getCount() > 0) {
            System.out.printf(
                    "; %d quick turns took %.0f ms, at most %d", quick.getCount(), quick.getAverage(), quick.getMax());
        }
        System.out.println();
    }

    private static Workers<String> enlist(ApplicationContext application, String kind, int count) {
        Workers<String> workers = DispatchExtension.workers(application, kind);
        workers.enlist(IntStream.range(0, count)
                .boxed()
                .collect(Collectors.toMap(number -> "Worker " + number, number -> "")));
        return workers;
    }
}
