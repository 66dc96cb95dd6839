package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.InstanceEvent;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.PostgresqlServer;
import dev.dispatch.testing.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.test.util.ReflectionTestUtils;

/** The last save of a center covers the rosters of other centers, which may have saved for the last time already. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class OverlappingStopsTests {
    @RegisterExtension
    final TestCluster cluster =
            new TestCluster("spring.main.sources=" + WebServer.class.getName(), "dispatch.store.acknowledge=memory");

    private List<String> store = List.of();

    /** Lets a test act while a stopping center finishes its last requests. */
    static class WebServer implements SmartLifecycle {
        private volatile Runnable lastRequests = () -> {};

        @Override
        public void start() {}

        @Override
        public void stop() {
            lastRequests.run();
        }

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    @BeforeEach
    void useSqlite(@TempDir Path folder) {
        store = List.of("dispatch.store.type=sqlite", "dispatch.store.file=" + folder.resolve("heroes.db"));
    }

    @Test
    void changesSurviveIfTheirOwnerLeavesLast() {
        store = List.of(
                "dispatch.store.url=" + PostgresqlServer.shared().createDatabase(),
                "dispatch.store.username=" + PostgresqlServer.USER,
                "dispatch.store.password=" + PostgresqlServer.PASSWORD);
        TestCenter gotham = start("Gotham");
        TestCenter metropolis = start("Metropolis");
        Set<String> acknowledged = changeAfterLastSave(gotham, metropolis);

        metropolis.leave();
        gotham.leave();

        assertNextStartHas(acknowledged);
    }

    /** Without a quorum, Metropolis never becomes the home of Gotham's rosters, so they never count as saved. */
    @Test
    void lastCenterDoesNotWaitForAQuorum(CapturedOutput log) {
        TestCenter gotham = start("Gotham", "dispatch.cluster.minimum-centers=2");
        TestCenter metropolis = start("Metropolis", "dispatch.cluster.minimum-centers=2");
        Set<String> acknowledged = changeAfterLastSave(gotham, metropolis);

        gotham.leave();
        metropolis.leave();

        assertThat(log).doesNotContain("Could not save");
        assertNextStartHas(acknowledged);
    }

    @Test
    void lastActiveCenterWaitsForTheSaveOfADrainedOne() {
        TestCenter gotham = start("Gotham");
        TestCenter metropolis = startDrainedBeside(gotham);
        Set<String> acknowledged = changeAfterLastSave(gotham, metropolis);
        List<?> requestsToResume = metropolis.events(InstanceEvent.DrainRequested.class);
        CompletableFuture<Boolean> isMetropolisStopping = new CompletableFuture<>();
        CompletableFuture<Void> stopOfGotham = isMetropolisStopping.thenRunAsync(gotham::leave);
        metropolis.bean(WebServer.class).lastRequests = () -> {
            isMetropolisStopping.complete(true);
            await().until(() -> stopOfGotham.isDone() || !requestsToResume.isEmpty());
        };

        metropolis.leave();

        assertThat(stopOfGotham).succeedsWithin(PatientWaits.LIMIT);
        assertNextStartHas(acknowledged);
    }

    /** A long save could otherwise end with a kill, although a center stays. */
    @Test
    void lastActiveCenterResumesADrainedOneBeforeItsSave() {
        TestCenter gotham = start("Gotham");
        TestCenter metropolis = startDrainedBeside(gotham);

        gotham.bean(StoreLifecycle.class).stop();

        await().until(() -> metropolis.centers().instances().self().state() == Instance.State.ACTIVE);
    }

    @Test
    void drainedCenterDoesNotWaitForRostersThatAreLost(CapturedOutput log) {
        TestCenter gotham = start("Gotham");
        TestCenter metropolis = startDrainedBeside(gotham);

        gotham.crash();
        metropolis.leave();

        assertThat(log).doesNotContain("Could not save");
    }

    /** Terminates saved heroes, and creates others. Returns the names of the living heroes. */
    private Set<String> changeAfterLastSave(TestCenter owner, TestCenter caller) {
        cluster.awaitSize(2);
        caller.registry().enlist(40);
        RunningStore.awaitSaved(cluster);
        Set<String> saved = caller.workers().keySet();

        Object loop = ReflectionTestUtils.getField(owner.bean(StoreLifecycle.class), "loop");
        ((WriteBehindLoop) Objects.requireNonNull(loop)).stop(() -> true);

        caller.registry().enlist(40);
        saved.forEach(caller.registry()::terminate);
        return caller.workers().keySet();
    }

    private void assertNextStartHas(Set<String> names) {
        assertThat(start("Capitol").workers().keySet())
                .containsExactlyInAnyOrderElementsOf(names)
                .hasSize(40);
    }

    private TestCenter startDrainedBeside(TestCenter gotham) {
        TestCenter metropolis = start("Metropolis");
        cluster.awaitSize(2);
        gotham.setDrained(metropolis, true);
        return metropolis;
    }

    private TestCenter start(String city, String... more) {
        List<String> settings = new ArrayList<>(store);
        settings.addAll(List.of(more));
        return cluster.startWith(city, settings.toArray(String[]::new));
    }
}
