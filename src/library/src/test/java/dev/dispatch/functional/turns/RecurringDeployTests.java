package dev.dispatch.functional.turns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerGaveUpEvent;
import dev.dispatch.worker.Workers;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** An application that has jobs, but no Worker bean. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class RecurringDeployTests {
    private static final int ADDED_JOBS = 30;

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final AtomicBoolean isAway = new AtomicBoolean();
    private final DataSource database = new DelegatingDataSource(TestDatabase.connect(dispatch.memoryDatabase())) {
        @Override
        public Connection getConnection() throws SQLException {
            if (isAway.get()) {
                throw new SQLException("Connection refused", "08001");
            }
            return super.getConnection();
        }
    };

    private final Queue<String> runs = new ConcurrentLinkedQueue<>();

    @Import(EngineInternals.EngineWithDeclaredTypes.class)
    static class Application {
        final AtomicBoolean hasSwept = new AtomicBoolean();
        final Queue<WorkerGaveUpEvent> events = new ConcurrentLinkedQueue<>();

        volatile Runnable duringSweep = () -> {};

        @Recurring(name = "report", every = "${report:100d}")
        void report() {}

        @Recurring(name = "hanging", every = "${hanging:-}")
        void hang() throws InterruptedException {
            new CountDownLatch(1).await();
        }

        @Recurring(name = "sweep", cron = "${sweep:-}")
        void sweep() {
            duringSweep.run();
            hasSwept.set(true);
        }

        @EventListener
        void on(WorkerGaveUpEvent event) {
            events.add(event);
        }
    }

    @Import(EngineInternals.EngineWithDeclaredTypes.class)
    @Kind("others")
    static class WithoutJobs implements Worker<String> {
        @Override
        public String turn(String state, Turn turn) {
            return state;
        }

        @Override
        public Schedule schedule(String state) {
            return Schedule.once();
        }
    }

    record Added(Queue<String> runs) {
        @Recurring(every = "1d")
        void run(Turn turn) {
            runs.add(turn.name() + " in attempt " + turn.attempt());
        }
    }

    @AfterEach
    void endOutage() {
        isAway.set(false);
    }

    @Test
    void rollingDeployChangesAScheduleKeepsItsPauseAndRunsEachNewJobOnce(CapturedOutput log) {
        ConfigurableApplicationContext old = start(0, "--dispatch.instance-name=old");
        await().until(() -> daysUntilReport(jobs(old)) >= 99);
        assertThat(jobs(old).pause("report")).isTrue();

        Workers<?> jobs = jobs(start(ADDED_JOBS, "--report=10d"));
        await().until(() -> daysUntilReport(jobs) <= 10 && !runs.isEmpty());
        assertThat(runs).hasSizeLessThan(ADDED_JOBS);
        assertThat(log).contains("lacks the @Recurring jobs added0.run");
        old.close();

        await().untilAsserted(() -> assertThat(runs).hasSize(ADDED_JOBS));
        assertThat(runs).doesNotHaveDuplicates().allMatch(run -> run.endsWith("attempt 1"));
        assertThat(jobs.find("report").orElseThrow().paused()).isTrue();
    }

    @Test
    void jobRunsWithItsOwnSettingsWhenTheStoreReturnsAfterTheStart(CapturedOutput log) {
        isAway.set(true);
        ConfigurableApplicationContext instance = start(
                0,
                "--dispatch.cluster.discovery=tcp", // else the start waits for the database
                "--hanging=1d",
                "--dispatch.recurring.hanging.timeout=50ms",
                "--dispatch.recurring.hanging.max-attempts=1",
                "--spring.main.lazy-initialization=true");
        Queue<WorkerGaveUpEvent> events = instance.getBean(Application.class).events;
        assertThat(events).isEmpty();

        isAway.set(false);

        await().until(() -> !events.isEmpty());
        assertThat(events.element().failure()).contains("dispatch.recurring.hanging.timeout");
        assertThat(log).doesNotContain("has no effect");
    }

    @Test
    void jobThatReturnsWithAnotherCronWaitsForItsNewTime() {
        try (ConfigurableApplicationContext old = start(0, "--sweep=* * * * * *")) {
            await().untilTrue(old.getBean(Application.class).hasSwept);
        }
        Instant missed = Instant.now().plusSeconds(1);
        JdbcTemplate sql = new JdbcTemplate(database);
        String select = "SELECT * FROM dispatch_workers ORDER BY name";
        var rows = sql.queryForList(select);
        try (ConfigurableApplicationContext withoutJobs = start(WithoutJobs.class, 0)) {
            assertThat(withoutJobs.getBeanNamesForType(Workers.class)).hasSize(1);
            await().until(() -> Instant.now().isAfter(missed));
        }
        assertThat(sql.queryForList(select)).isNotEmpty().isEqualTo(rows);

        ConfigurableApplicationContext instance = start(0, "--sweep=0 0 0 29 2 *");

        await().untilAsserted(() -> assertThat(
                        jobs(instance).find("sweep").orElseThrow().nextTurn())
                .isAfter(Instant.now()));
        assertThat(instance.getBean(Application.class).hasSwept).isFalse();
    }

    @Test
    void runThatACrashHasLostIsRepeatedAlthoughItsCronHasChanged() {
        restoreLossOfARun(false);

        ConfigurableApplicationContext instance = start(0, "--sweep=0 0 0 29 2 *");

        await().untilAsserted(() -> assertThat(
                        jobs(instance).find("sweep").orElseThrow().nextTurn())
                .isAfter(Instant.now()));
        assertThat(instance.getBean(Application.class).hasSwept).isTrue();
    }

    @Test
    void killDuringAStopIsNoThirdCrashAndItsRunIsRepeated() {
        restoreThirdLossOfARun(true);

        ConfigurableApplicationContext instance = start(0, "--sweep=0 0 0 29 2 *");

        assertThat(jobs(instance).find("sweep").orElseThrow().paused()).isFalse();
        await().untilTrue(instance.getBean(Application.class).hasSwept);
    }

    @Test
    void thirdCrashPausesAJobWithAWarningAndAnEvent(CapturedOutput log) {
        restoreThirdLossOfARun(false);

        ConfigurableApplicationContext instance = start(0, "--sweep=* * * * * *");

        assertThat(jobs(instance).find("sweep").orElseThrow().paused()).isTrue();
        await().untilAsserted(() -> assertThat(instance.getBean(Application.class).events)
                .singleElement()
                .returns("sweep", WorkerGaveUpEvent::name)
                .returns(3, WorkerGaveUpEvent::attempts));
        assertThat(log).contains("sweep (recurring) gave up after attempt 3, and the worker is paused");
    }

    private void restoreThirdLossOfARun(boolean isStopping) {
        restoreLossOfARun(isStopping);
        new JdbcTemplate(database)
                .update("UPDATE dispatch_workers SET attempts = ? || attempts WHERE name = 'sweep'", "CRASHES\t2\n");
    }

    /** Leaves the database as a kill during a run of the sweep does. */
    private void restoreLossOfARun(boolean isStopping) {
        JdbcTemplate sql = new JdbcTemplate(database);
        CompletableFuture<List<String>> leftByKill = new CompletableFuture<>();
        try (ConfigurableApplicationContext old = start(0, "--sweep=* * * * * *")) {
            old.getBean(Application.class).duringSweep = () -> {
                if (isStopping && !leftByKill.isDone()) {
                    old.publishEvent(new ContextClosedEvent(old)); // the stop gets no further
                    awaitHeartbeat(sql);
                    awaitHeartbeat(sql);
                }
                leftByKill.complete(sql.queryForList("SCRIPT", String.class));
            };
            await().until(leftByKill::isDone);
        }
        sql.execute("DROP ALL OBJECTS");
        leftByKill.join().forEach(sql::execute);
        sql.update("UPDATE dispatch_instances SET pid = ?", Integer.MAX_VALUE); // this process has not ended
    }

    private static void awaitHeartbeat(JdbcTemplate sql) {
        String select = "SELECT seen_at FROM dispatch_instances";
        var last = sql.queryForList(select);
        await().until(() -> !sql.queryForList(select).equals(last));
    }

    private static long daysUntilReport(Workers<?> jobs) {
        return Duration.between(
                        Instant.now(), jobs.find("report").map(Status::nextTurn).orElse(Instant.EPOCH))
                .toDays();
    }

    private static Workers<?> jobs(ApplicationContext instance) {
        return instance.getBean(Workers.class);
    }

    private ConfigurableApplicationContext start(int addedJobs, String... settings) {
        return start(Application.class, addedJobs, settings);
    }

    private ConfigurableApplicationContext start(Class<?> application, int addedJobs, String... settings) {
        return dispatch.application(application)
                .beans(context -> {
                    context.registerBean(DataSource.class, () -> database);
                    for (int number = 0; number < addedJobs; number++) {
                        context.registerBean("added" + number, Added.class, () -> new Added(runs));
                    }
                })
                .properties(
                        "logging.level.dev.dispatch.settings=warn",
                        "logging.level.dev.dispatch.worker.Workers=info",
                        "dispatch.store.type=application")
                .run(settings);
    }
}
