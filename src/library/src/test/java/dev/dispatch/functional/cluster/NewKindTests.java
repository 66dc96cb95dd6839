package dev.dispatch.functional.cluster;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DeviceApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.NeedsBrowser;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.WebApplicationContext;

/** A rolling deploy in which only some instances have the kind "mails". */
@Slow
class NewKindTests {
    private static final String API = "/dispatch/api/";
    private static final String STORE = "--dispatch.store.type=application";
    private static final String STORED = "--dispatch.store.acknowledge=stored";
    private static final Map<String, String> MAILS =
            IntStream.range(0, 40).boxed().collect(Collectors.toMap(number -> "mail" + number, number -> "draft"));

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final DataSource database = TestDatabase.connect(dispatch.memoryDatabase());
    private final JdbcTemplate jdbc = new JdbcTemplate(database);

    private final Queue<String> sent = new ConcurrentLinkedQueue<>();

    @EnableAutoConfiguration
    static class OtherApplication {}

    private class MailWorker implements Worker<String> {
        @Override
        public String turn(String state, Turn turn) {
            sent.add(turn.name());
            return "sent " + state;
        }

        @Override
        public Schedule schedule(String state) {
            return Schedule.once();
        }
    }

    @Test
    void runnerEnlistsWorkersOfANewKindAndBothConsolesServeThem() {
        ConfigurableApplicationContext old = startOld();
        ConfigurableApplicationContext next =
                startNew(mails -> mails.enlist(MAILS), "--dispatch.workers.mails.keep-ended=30d");
        List<String> waiting = awaitShare(next);

        for (ConfigurableApplicationContext instance : List.of(old, next)) {
            await().untilAsserted(() -> assertThat(api(instance).get().uri(API + "workers"))
                    .bodyJson()
                    .isLenientlyEqualTo("""
                    [{"name": "devices", "missingAt": [], "stranded": 0}, {"name": "reports"},
                     {"name": "mails", "workers": 40, "keepEndedMillis": 2592000000, "missingAt": ["old"], "stranded": %d}]""".formatted(waiting.size())));
            for (String path : List.of(
                    "kinds/mails", "workers/mails", "workers/mails?status=ended", "workers/mails/mail1", "outbox")) {
                assertThat(api(instance).get().uri(API + path)).hasStatusOk();
            }
        }
        assertThat(api(old).post()
                        .uri(API + "workers/mails/edit")
                        .contentType(MediaType.APPLICATION_JSON)
                        .content("{}"))
                .hasStatus(422)
                .bodyText()
                .contains("no Worker bean mails");
        assertThat(api(old).delete().uri(API + "workers/mails/" + waiting.get(0)))
                .hasStatus(204);

        old.close();
        await().untilAsserted(() ->
                assertThat(sent).hasSize(39).doesNotHaveDuplicates().doesNotContain(waiting.get(0)));
    }

    @Test
    void oldInstanceStoresTheWorkersOfANewKindAndAppliesItsOutbox() {
        // No backup needs the new instance, so it owns no shard while its runner enlists
        String[] settings = {STORE, STORED, "--dispatch.cluster.backups=0"};
        ConfigurableApplicationContext old = startOld(settings);
        ConfigurableApplicationContext next = startNew(mails -> mails.enlist(MAILS), settings);
        assertThat(living()).hasSize(40);
        List<String> waiting = awaitShare(next);
        Workers<String> mails = mails(next);

        commit(() -> {
            mails.onCommit().put(waiting.get(0), "letter");
            mails.onCommit().terminate(waiting.get(1));
            MAILS.forEach((name, state) -> mails.onCommit().enlist("second " + name, state));
        });

        await().untilAsserted(() -> assertThat(living()).hasSize(79).doesNotContain(waiting.get(1)));
        await().untilAsserted(() ->
                assertThat(api(old).get().uri(API + "outbox")).bodyJson().isLenientlyEqualTo("""
                [{"kind": "mails", "rows": 1}]"""));
        old.close();
        await().untilAsserted(() -> assertThat(sent).hasSize(79).doesNotHaveDuplicates());
        await().untilAsserted(() ->
                assertThat(mails.find(waiting.get(0)).map(Status::state)).contains("sent letter"));
    }

    @Test
    void runnerWaitsUntilASlowOldInstanceHasLoadedTheNewKind() {
        CompletableFuture<Boolean> loads = new CompletableFuture<>();
        AtomicBoolean isSlow = new AtomicBoolean();
        DataSource slow = new DelegatingDataSource(database) {
            @Override
            public Connection getConnection() throws SQLException {
                if (isSlow.get() && Thread.currentThread().getName().equals("worker-store")) {
                    loads.join();
                }
                return super.getConnection();
            }
        };
        ConfigurableApplicationContext old = start(
                DeviceApplication.in(dispatch).singleton("slow", slow), STORE, "--dispatch.store.data-source=slow");
        isSlow.set(true);
        AtomicBoolean hasRun = new AtomicBoolean();

        var next = CompletableFuture.supplyAsync(
                () -> startNew(mails -> hasRun.set(true), STORE),
                Thread.ofPlatform().daemon()::start);
        try {
            mailShards(old);
            await().during(Duration.ofSeconds(5)).failFast(hasRun::get).untilFalse(hasRun);
        } finally {
            loads.complete(true);
            next.join();
        }

        assertThat(mails(next.join()).enlist(MAILS)).isEqualTo(MAILS.size());
    }

    @Test
    void kindIsServedDuringARollbackAndReturnsWithTheChangesOfAnotherApplication() {
        ConfigurableApplicationContext first = startNew(mails -> {}, STORE, STORED);
        ConfigurableApplicationContext old = startOld(STORE, STORED);
        awaitShare(first);
        mails(first).enlist(MAILS);
        List<String> waiting = awaitShare(first);
        assertThat(mails(first).terminate(waiting.get(0))).isTrue();
        Shards atOld = mailShards(old);

        first.close();
        await().until(() -> !atOld.isServed() && atOld.own().isEmpty());
        await().untilAsserted(() -> assertThat(api(old).get().uri(API + "workers"))
                .hasStatusOk()
                .bodyText()
                .doesNotContain("mails"));
        assertThat(living()).hasSize(39);

        try (ConfigurableApplicationContext other = startOtherApplication()) {
            await().untilAsserted(() -> assertThat(sent).hasSize(39));
            assertThat(mails(other).terminate(waiting.get(1))).isTrue();
            mails(other).enlist(Map.of("late", "draft"));
        }

        List<String> terminatedByRunner = waiting.subList(2, 10);
        Workers<String> mails = mails(startNew(again -> terminatedByRunner.forEach(again::terminate), STORE, STORED));
        assertThat(living()).hasSize(31).doesNotContainAnyElementsOf(terminatedByRunner);
        old.close();
        assertThat(mails.stream().map(Status::name)).contains("late").doesNotContain(waiting.get(1));
        await().until(() -> mails.stream().allMatch(mail -> mail.state().equals("sent draft")));
        assertThat(sent).hasSize(40).doesNotHaveDuplicates();
    }

    @Test
    void oldInstancesSaveTheLastChangesOfANewOneThatCrashes() {
        ConfigurableApplicationContext old = startOld(STORE);
        startOld(STORE, "--dispatch.instance-name=second");
        ConfigurableApplicationContext next = startNew(mails -> mails.enlist(MAILS), STORE);
        await().until(() -> !sent.isEmpty()
                && EngineInternals.member(next).getPartitionService().isClusterSafe());
        Shards atOld = mailShards(old);

        MAILS.keySet().forEach(mails(next)::terminate);
        mails(next).enlist(Map.of("last", "draft"));
        EngineInternals.crash(next);

        await().until(() -> !atOld.isServed());
        assertThat(living()).containsExactly("last");
    }

    @Test
    @NeedsBrowser
    void consoleOfAnOldInstanceSaysWhatWaits() {
        ConfigurableApplicationContext old = startOld(STORE);
        ConfigurableApplicationContext next = startNew(mails -> mails.enlist(MAILS), STORE);
        List<String> waiting = awaitShare(next);
        commit(() -> mails(next).onCommit().put(waiting.get(0), "letter"));

        try (Browser browser = Browser.open(DeviceApplication.port(old))) {
            DeviceApplication.logIn(browser, "");
            browser.awaitText(
                    "#stranded", "The kind mails is missing at old. The turns of %d workers".formatted(waiting.size()));
            browser.awaitText("#outbox", "1 change of mails");
            assertThat(browser.accessibilityProblems()).isEmpty();
            browser.show(DeviceApplication.CONSOLE + "/workers/mails/" + waiting.get(1));
            browser.awaitText("#state", "draft");
            browser.awaitText("#unreadable", "no Worker bean mails");
        }
    }

    /** Waits until the new instance has taken the turns of its half, and returns the workers of the old one. */
    private List<String> awaitShare(ConfigurableApplicationContext next) {
        await().until(() -> EngineInternals.overview(next).read().instances().stream()
                                .filter(instance -> instance.share() > 0.49)
                                .count()
                        == 2
                && EngineInternals.member(next).getPartitionService().isClusterSafe());
        await().until(() ->
                mails(next).stream().allMatch(mail -> mail.instance().equals("old") || sent.contains(mail.name())));
        return mails(next).stream()
                .filter(mail -> mail.instance().equals("old"))
                .map(Status::name)
                .toList();
    }

    private ConfigurableApplicationContext startOld(String... settings) {
        return start(DeviceApplication.in(dispatch).properties("dispatch.instance-name=old"), settings);
    }

    private ConfigurableApplicationContext startNew(Consumer<Workers<String>> runner, String... settings) {
        return start(
                DeviceApplication.in(dispatch).beans(context -> {
                    context.registerBean("mails", MailWorker.class, MailWorker::new);
                    context.registerBean(ApplicationRunner.class, () -> arguments -> runner.accept(mails(context)));
                }),
                settings);
    }

    /** Another cluster on the same database, which has only the kind "mails". */
    private ConfigurableApplicationContext startOtherApplication() {
        return start(
                dispatch.application(OtherApplication.class)
                        .apart()
                        .beans(context -> context.registerBean("mails", MailWorker.class, MailWorker::new)),
                STORE);
    }

    private static Shards mailShards(ConfigurableApplicationContext instance) {

        // The wait can include the start of an application
        await().atMost(Duration.ofMinutes(3))
                .until(() -> EngineInternals.clusterKinds(instance).containsKey("mails"));
        return EngineInternals.shards(instance, "mails");
    }

    private ConfigurableApplicationContext start(InstanceBuilder application, String... settings) {
        return application
                .singleton("database", database)
                .properties("dispatch.web.local=true")
                .run(settings);
    }

    private void commit(Runnable changes) {
        new TransactionTemplate(new DataSourceTransactionManager(database))
                .executeWithoutResult(status -> changes.run());
    }

    private List<String> living() {
        return jdbc.queryForList("SELECT name FROM dispatch_workers WHERE ended_at IS NULL", String.class);
    }

    private static Workers<String> mails(ConfigurableApplicationContext instance) {
        return workers(instance, "mails");
    }

    private static MockMvcTester api(ConfigurableApplicationContext instance) {
        return MockMvcTester.from((WebApplicationContext) instance);
    }
}
