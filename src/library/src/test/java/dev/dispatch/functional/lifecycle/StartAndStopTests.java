package dev.dispatch.functional.lifecycle;

import static dev.dispatch.engine.spring.EngineInternals.member;
import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.OutOfMemoryHandlerHelper;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.test.Accessors;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.LocalInstance;
import dev.dispatch.engine.cluster.member.HostName;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DeviceApplication.Device;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** What an instance does with workers while it starts and stops. */
@Slow
class StartAndStopTests {
    private static final String OFTEN = "--cron=* * * * * *";

    private static final String TIMEOUT = "--spring.lifecycle.timeout-per-shutdown-phase=";
    private static final String PATIENT = TIMEOUT + "10m";

    /** The instance of each turn. */
    private static final Queue<String> TURNS = new ConcurrentLinkedQueue<>();

    /** The instance of each attempt of a report. */
    private static final Queue<String> REPORTING = new ConcurrentLinkedQueue<>();

    private static final Semaphore REPORTS = new Semaphore(0);

    /** While this is true, each turn of a job takes 20 ms. */
    private static final AtomicBoolean ARE_JOBS_SLOW = new AtomicBoolean();

    @Import(EngineInternals.EngineOnly.class)
    @ImportAutoConfiguration({ApplicationAvailabilityAutoConfiguration.class, JacksonAutoConfiguration.class})
    static class Application {
        @Bean
        Worker<String> jobs(Environment settings) {
            Schedule schedule = Schedule.cron(settings.getProperty("cron", "0 0 0 29 2 *"), ZoneOffset.UTC);
            String instance = settings.getProperty("instance", "");
            return new Worker<>() {
                @Override
                public String turn(String state, Turn turn) {
                    if (ARE_JOBS_SLOW.get()) {
                        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                    }
                    TURNS.add(instance);
                    return state;
                }

                @Override
                public Schedule schedule(String state) {
                    return schedule;
                }
            };
        }

        /** Its turns last until {@link #REPORTS} has a permit. */
        @Bean
        Worker<Integer> reports(Environment settings) {
            return (pages, turn) -> {
                REPORTING.add(settings.getProperty("instance", ""));
                REPORTS.acquire();
                return pages + 1;
            };
        }

        @Bean
        Worker<Device> devices() {
            return (device, turn) -> device;
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private ConfigurableApplicationContext start(String... settings) {
        return start(instance -> {}, settings);
    }

    private ConfigurableApplicationContext start(Consumer<ConfigurableApplicationContext> runner, String... settings) {
        return dispatch.application(Application.class)
                .beans(context ->
                        context.registerBean(ApplicationRunner.class, () -> arguments -> runner.accept(context)))
                .run(settings);
    }

    private String nameOf(int instance) {
        return HostName.local() + ":" + (dispatch.port() + instance);
    }

    private static Workers<String> jobs(ConfigurableApplicationContext instance) {
        return workers(instance, "jobs");
    }

    private static Map<String, String> many(int count, String state) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(number -> "Job " + number, number -> state));
    }

    @AfterEach
    void stop() {
        REPORTS.release(1_000);
        dispatch.closeInstances();
        REPORTS.drainPermits();
        REPORTING.clear();
        TURNS.clear();
    }

    @Test
    void instanceWhoseStartFailsTakesNoTurnsAndDelaysNone() {
        Workers<String> jobs = jobs(start(OFTEN, "--instance=healthy"));
        jobs.enlist(many(100, ""));
        start(OFTEN, "--instance=healthy");

        assertThatThrownBy(() -> start(
                        instance -> {
                            assertThat(jobs(instance).enlist("New", "")).isTrue();
                            int before = TURNS.size();
                            await().until(() -> TURNS.size() > before + 400);
                            assertThat(jobs.stream().map(Status::instance)).containsOnly(nameOf(0), nameOf(1));
                            throw new IllegalStateException("The runner fails");
                        },
                        OFTEN,
                        "--instance=broken"))
                .hasMessage("The runner fails");
        assertThat(TURNS).containsOnly("healthy");

        start(OFTEN, "--instance=mended");
        await().until(() -> TURNS.contains("mended"));
    }

    @Test
    void startingInstanceThatIsNeededAsABackupHoldsWorkersAndTakesTheirTurnsWhenItIsReady() {
        ConfigurableApplicationContext old = start(OFTEN, "--instance=old");
        jobs(old).enlist(many(100, ""));

        start(
                instance -> {
                    await().until(() ->
                            jobs(old).stream().anyMatch(job -> job.instance().equals(nameOf(1)))
                                    && member(old).getPartitionService().isClusterSafe());
                    EngineInternals.crash(old);
                    assertThat(jobs(instance).stream()).hasSize(100);
                    await().during(Duration.ofSeconds(2)).until(() -> !TURNS.contains("new"));
                },
                OFTEN,
                "--instance=new");

        await().until(() -> TURNS.contains("new"));
    }

    @Test
    void startingInstanceTakesTheWorkersOfTheLastOtherOne() {
        ConfigurableApplicationContext old = start("--dispatch.cluster.backups=0");
        jobs(old).enlist(many(100, ""));

        start(
                instance -> {
                    await().until(() -> EngineInternals.instances(old).all().stream()
                            .anyMatch(each -> each.state() == Instance.State.JOINING));
                    old.close();
                    assertThat(jobs(instance).stream()).hasSize(100);
                },
                "--dispatch.cluster.backups=0");
    }

    @Test
    void stoppingInstanceGivesItsWorkersAwayWhileALongTurnEnds() {
        ConfigurableApplicationContext old = start(PATIENT, "--instance=old");
        jobs(old).enlist(many(100, ""));
        CompletableFuture<Void> stop = stopDuringAReport(old);

        ConfigurableApplicationContext heir = start("--instance=new");
        await().until(() -> jobs(heir).stream().allMatch(job -> job.instance().equals(nameOf(1))));
        jobs(heir).stream().forEach(job -> jobs(heir).run(job.name()));
        await().until(() -> TURNS.stream().filter("new"::equals).count() == 100);
        assertThat(stop).isNotDone();

        REPORTS.release();
        stop.join();
        assertThat(reports(heir).stream()).extracting(Status::state).containsExactly(1);
        assertThat(REPORTING).containsExactly("old");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void stoppingInstanceTakesTurnsWhileItsWorkersMoveAway(CapturedOutput log) {
        String withoutBackups = "--dispatch.cluster.backups=0";
        ConfigurableApplicationContext old =
                start(PATIENT, OFTEN, withoutBackups, "--instance=old", "--dispatch.workers.jobs.limit=16");
        HazelcastInstance heir =
                member(start(OFTEN, withoutBackups, "--instance=new", "--logging.level.dev.dispatch.worker=info"));
        await().untilAsserted(() -> assertThat(EngineInternals.instances(old).all())
                .extracting(Instance::state)
                .containsExactly(Instance.State.ACTIVE, Instance.State.ACTIVE));
        await().until(heir.getPartitionService()::isClusterSafe);
        jobs(old).enlist(many(200, ""));
        await().until(() -> TURNS.size() > 600); // lets the instance learn that these turns are quick

        Semaphore moves = new Semaphore(0);
        ((InternalPartitionServiceImpl) Accessors.getPartitionService(heir))
                .setMigrationInterceptor(new MigrationInterceptor() {
                    @Override
                    public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
                        moves.acquireUninterruptibly();
                    }
                });

        CompletableFuture<Void> stop = inThread(old::close);
        try {
            await().until(moves::hasQueuedThreads);
            TURNS.clear();

            await().until(() -> TURNS.stream().filter("old"::equals).count() > 200);

            // Slow turns shrink the capacity below what the unanswered requests have reserved
            ARE_JOBS_SLOW.set(true);
            await().until(() -> TURNS.stream().filter("old"::equals).count() > 600);
        } finally {
            ARE_JOBS_SLOW.set(false);
            moves.release(1_000);
        }
        stop.join();
        await().untilAsserted(() -> assertThat(log).contains("left; its workers have moved"));
    }

    @Test
    void allTurnsAreSavedWhenTheLastInstanceStopsDuringAHandover(@TempDir Path folder) {
        Path file = folder.resolve("db");
        String[] settings = {OFTEN, "--dispatch.store.type=sqlite", "--dispatch.store.file=" + file};
        ConfigurableApplicationContext first = start(settings);
        ConfigurableApplicationContext last = start(settings);
        jobs(first).enlist(many(100, ""));
        await().until(() -> TURNS.size() > 200);
        LocalInstance leaving = EngineInternals.instances(first).self();

        CompletableFuture<Void> stop = inThread(first::close);
        await().pollInterval(Duration.ofMillis(5)).until(() -> leaving.state() != Instance.State.ACTIVE);
        last.close();
        stop.join();

        JdbcTemplate store = new JdbcTemplate(new DriverManagerDataSource("jdbc:sqlite:" + file));
        assertThat(store.queryForObject("SELECT sum(turn) FROM dispatch_workers", Integer.class))
                .isEqualTo(TURNS.size());
    }

    @Test
    void drainedInstanceSavesItsLongTurnWhenTheOthersStopFirst(@TempDir Path folder) {
        String[] settings = {PATIENT, "--dispatch.store.type=sqlite", "--dispatch.store.file=" + folder.resolve("db")};
        ConfigurableApplicationContext slow = start(settings);
        CompletableFuture<Void> stop = stopDuringAReport(slow);
        ConfigurableApplicationContext quick = start(settings);
        jobs(quick).enlist(many(100, ""));
        await().until(() -> member(quick).getCluster().getMembers().stream().anyMatch(Member::isLiteMember));

        quick.close();
        REPORTS.release();
        stop.join();

        ConfigurableApplicationContext next = start(settings);
        assertThat(reports(next).stream()).extracting(Status::state).containsExactly(1);
        assertThat(jobs(next).stream()).hasSize(100);
        assertThat(REPORTING).hasSize(1);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void turnThatOutlastsTheTimeoutOfSpringIsRepeatedElsewhere(CapturedOutput log) {
        ConfigurableApplicationContext old =
                start(TIMEOUT + "1s", "--instance=old", "--logging.level.dev.dispatch.worker=warn");
        reports(old).enlist("Report", 0);
        await().until(() -> !REPORTING.isEmpty());
        start("--instance=new");

        old.close();

        await().untilAsserted(() -> assertThat(REPORTING).containsExactly("old", "new"));
        assertThat(log).contains("gives them up to 1 s");
    }

    @Test
    void stopDoesNotWaitForATurnWhoseResultTooFewInstancesWouldRefuse() {
        String[] settings = {PATIENT, "--dispatch.cluster.minimum-instances=2"};
        List<ConfigurableApplicationContext> both = List.of(start(settings), start(settings));
        reports(both.get(0)).enlist("Report", 0);
        await().until(() -> !REPORTING.isEmpty());

        List<CompletableFuture<Void>> stops =
                both.stream().map(instance -> inThread(instance::close)).toList();

        await().until(() -> stops.stream().allMatch(CompletableFuture::isDone));
    }

    private static CompletableFuture<Void> stopDuringAReport(ConfigurableApplicationContext instance) {
        reports(instance).enlist("Report", 0);
        await().until(() -> !REPORTING.isEmpty());
        return inThread(instance::close);
    }

    private static Workers<Integer> reports(ConfigurableApplicationContext instance) {
        return workers(instance, "reports");
    }

    @Test
    void everyAcknowledgedWorkerIsStoredAndFollowsTheScheduleOfTheNextVersion(@TempDir Path folder) {
        Path file = folder.resolve("workers.db");
        String[] store = {"--dispatch.store.type=sqlite", "--dispatch.store.file=" + file, "--instance=old"};
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        List<CompletableFuture<Void>> callers = new ArrayList<>();
        for (Workers<String> jobs : List.of(jobs(start(store)), jobs(start(store)))) {
            String caller = callers.size() + " ";
            callers.add(inThread(() -> IntStream.range(0, 1_000_000)
                    .mapToObj(number -> caller + number)
                    .filter(name -> jobs.enlist(name, ""))
                    .forEach(acknowledged::add)));
        }
        await().until(() -> acknowledged.contains("0 100") && acknowledged.contains("1 100"));

        dispatch.closeInstances();

        assertThat(new JdbcTemplate(new DriverManagerDataSource("jdbc:sqlite:" + file))
                        .queryForList("SELECT name FROM dispatch_workers", String.class).stream()
                                .filter(acknowledged::contains)
                                .count())
                .isEqualTo(acknowledged.size());
        assertThat(callers)
                .allSatisfy(caller -> assertThatThrownBy(caller::join)
                        .cause()
                        .isInstanceOf(WorkersUnavailableException.class)
                        .hasMessage("This instance is stopping, and accepts no more calls"));

        start(store[0], store[1], OFTEN, "--instance=new");
        await().until(() -> TURNS.contains("new"));
    }

    @Test
    void anotherNamingStrategyIsRefusedByTheClusterAndByTheStore(@TempDir Path folder) {
        String[] store = {"--dispatch.store.type=sqlite", "--dispatch.store.file=" + folder.resolve("workers.db")};
        Runnable refused = () -> assertThatThrownBy(
                        () -> start(store[0], store[1], "--spring.jackson.property-naming-strategy=SNAKE_CASE"))
                .hasRootCauseInstanceOf(StartRefusedException.class)
                .rootCause()
                .hasMessageContainingAll("devices", "pollCount", "poll_count", "@JsonNaming");
        ConfigurableApplicationContext old = start(store);
        DispatchExtension.<Device>workers(old, "devices").enlist("Printer", new Device("10.0.0.1", 7));

        refused.run();
        old.close();
        refused.run();

        assertThat(DispatchExtension.<Device>workers(start(store), "devices").stream())
                .extracting(Status::state)
                .containsExactly(new Device("10.0.0.1", 7));
    }

    private static CompletableFuture<Void> inThread(Runnable action) {
        return CompletableFuture.runAsync(action, task -> new Thread(task).start());
    }

    @Test
    void instanceWhoseMemberHasRunOutOfMemorySaysThatItIsDown() {
        ConfigurableApplicationContext instance = start();
        Workers<String> jobs = jobs(instance);
        OutOfMemoryHandlerHelper.tryShutdown(Accessors.getHazelcastInstanceImpl(member(instance)));
        await().until(() -> instance.getBean(ApplicationAvailability.class).getLivenessState() == LivenessState.BROKEN);
        await().untilAsserted(() -> assertThatExceptionOfType(WorkersUnavailableException.class)
                .isThrownBy(() -> jobs.find("Job 1"))
                .withMessageContaining("needs a restart"));
    }
}
