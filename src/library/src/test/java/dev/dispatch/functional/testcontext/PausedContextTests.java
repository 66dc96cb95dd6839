package dev.dispatch.functional.testcontext;

import static dev.dispatch.fixtures.CounterApplication.countersOf;
import static dev.dispatch.fixtures.CounterApplication.transactionsOf;
import static dev.dispatch.fixtures.ScriptedJobs.awaitState;
import static dev.dispatch.fixtures.ScriptedJobs.jobsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.boot.test.context.SpringBootTest.WebEnvironment.NONE;

import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.CounterApplication.Add;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Contexts in Spring's cache, which pauses each of them while a test uses another one. */
@Slow
class PausedContextTests {
    private static final Map<Class<?>, TestContext> cached = new HashMap<>();

    static class Ticker {
        final AtomicInteger runs = new AtomicInteger();

        /** Stands for a read from a socket, which ignores interrupts. */
        volatile CompletableFuture<Boolean> read = CompletableFuture.completedFuture(true);

        @Recurring(every = "100ms")
        void tick() {
            read.join();
            runs.incrementAndGet();
        }
    }

    @SpringBootTest(
            classes = {CounterApplication.class, Ticker.class},
            webEnvironment = NONE,
            properties = {"spring.config.name=none", "database=jdbc:h2:mem:paused-contexts"})
    static class InMemory {}

    @TestPropertySource(properties = "dispatch.store.type=application")
    static class Stored extends InMemory {}

    @TestPropertySource(properties = "other=context")
    static class OtherStored extends Stored {}

    @AfterAll
    static void close() {
        cached.values().forEach(test -> test.markApplicationContextDirty(null));
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @Test
    void contextWithoutAStoreKeepsItsWorkersAndTakesNoTurnsUntilATestReturns() {
        ApplicationContext first = switchTo(InMemory.class);
        countersOf(first).call("Ada", new Add(1));

        ApplicationContext second = switchTo(Stored.class);
        int runs = runsOf(first);
        countersOf(first).send("Ada", new Add(1));
        awaitRuns(second);

        assertThat(runsOf(first)).isEqualTo(runs);
        assertThat(countersOf(first).find("Ada").map(Status::state)).contains(1);
        awaitRuns(switchTo(InMemory.class));
        awaitCount(first, "Ada", 2);
    }

    @Test
    void contextsOnOneDatabaseApplyEachCommitOnceAndContinueTheWorkersOfEachOther() {
        for (int round = 1; round <= 4; round++) {
            ApplicationContext context = switchTo(round % 2 == 0 ? Stored.class : OtherStored.class);
            for (int commit = 0; commit < 15; commit++) {
                addOnCommit(context, "Bob");
            }
            awaitCount(context, "Bob", 15 * round);
        }
    }

    @Test
    void pausedContextSavesItsCallsButLeavesTheOutboxToTheActiveOne() {
        ApplicationContext paused = switchTo(Stored.class);
        ApplicationContext active = switchTo(OtherStored.class);

        addOnCommit(paused, "Cy");
        countersOf(paused).send("Di", new Add(1));

        awaitCount(active, "Cy", 1);
        assertThat(countersOf(paused).find("Cy")).isEmpty();
        awaitCount(switchTo(Stored.class), "Di", 1);
    }

    @Test
    void workersThatAreDeletedDuringAPauseStayAwayButJobsReturn() {
        countersOf(switchTo(Stored.class)).call("Eve", new Add(1));
        switchTo(OtherStored.class);
        new JdbcTemplate(switchTo(InMemory.class).getBean(DataSource.class)).update("DELETE FROM dispatch_workers");
        Objects.requireNonNull(cached.remove(OtherStored.class)).markApplicationContextDirty(null);

        ApplicationContext context = switchTo(Stored.class);

        assertThat(countersOf(context).find("Eve")).isEmpty();
        awaitRuns(context);
    }

    @Test
    @Nightly // the pause waits for the job
    void jobThatFailsDuringAPauseRunsWhenATestReturns() {
        Ticker ticker = switchTo(InMemory.class).getBean(Ticker.class);
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        ticker.read = read;
        await().until(() -> read.getNumberOfDependents() == 1);

        ApplicationContext other = switchTo(Stored.class);
        ticker.read = CompletableFuture.completedFuture(true);
        read.completeExceptionally(new SocketTimeoutException());
        awaitRuns(other);

        awaitRuns(switchTo(InMemory.class));
    }

    @Test
    void memberOfAClusterTakesTurnsDuringAPause() {
        ConfigurableApplicationContext member = CounterApplication.in(dispatch).run();
        member.pause();

        addOnCommit(member, "Fay");

        awaitCount(member, "Fay", 1);
    }

    @Test
    void workersGoOnWhileSpringPausesTheContextOfATest() {
        Workers<String> jobs = jobsOf(new ScriptedJobs().in(dispatch).run());
        dispatch.instance(0).pause();
        dispatch.instance(0).restart();
        jobs.enlist("Ada", "works");
        awaitState(jobs, "Ada", "done");
    }

    /** Does what Spring does between two test classes. */
    private static ApplicationContext switchTo(Class<?> test) {
        cached.values().forEach(TestContext::markApplicationContextUnused);
        return cached.computeIfAbsent(test, type -> new TestContextManager(type).getTestContext())
                .getApplicationContext();
    }

    private static void addOnCommit(ApplicationContext context, String name) {
        transactionsOf(context)
                .executeWithoutResult(status -> countersOf(context).onCommit().send(name, new Add(1)));
    }

    private static void awaitCount(ApplicationContext context, String name, int count) {
        await().untilAsserted(() ->
                assertThat(countersOf(context).find(name).map(Status::state)).contains(count));
    }

    private static int runsOf(ApplicationContext context) {
        return context.getBean(Ticker.class).runs.get();
    }

    private static void awaitRuns(ApplicationContext context) {
        int before = runsOf(context);
        await().until(() -> runsOf(context) > before + 3);
    }
}
