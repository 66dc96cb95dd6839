package dev.dispatch.center.superhero.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.cluster.TestCenter;
import dev.dispatch.center.cluster.TestCluster;
import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.registry.Termination.Choice;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Commands that reach different centers. */
@Slow
class RegistryInClusterTests {
    private static final int CLIENTS = 16;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final TestCenter gotham = cluster.start("Gotham");
    private final TestCenter metropolis = cluster.start("Metropolis");

    @Test
    void oneOfManyConcurrentClientsGetsTheName() {
        CompletableFuture<String> start = new CompletableFuture<>();
        List<CompletableFuture<Status<Superhero>>> attempts = IntStream.range(0, CLIENTS)
                .mapToObj(client -> (client % 2 == 0 ? gotham : metropolis).registry())
                .map(registry -> start.thenApplyAsync(registry::enlist, task -> new Thread(task).start()))
                .toList();

        start.complete("Batman");

        assertThat(attempts)
                .filteredOn(attempt ->
                        attempt.handle((hero, failure) -> failure != null).join())
                .hasSize(CLIENTS - 1)
                .allSatisfy(attempt -> assertThatThrownBy(attempt::join).hasCauseInstanceOf(NameTakenException.class));
        assertThat(gotham.registry().count()).isEqualTo(1);
    }

    @Test
    void batchThatIsRepeatedAfterACrashEnlistsNobodyTwice() {
        gotham.bean(Batches.class).enlist(300, "key", () -> {});

        gotham.crash();
        cluster.awaitSettled();
        metropolis.bean(Batches.class).enlist(300, "key", () -> {});

        assertThat(metropolis.registry().count()).isEqualTo(300);
    }

    @Test
    void terminationIsUndoneAtAnotherCenterAndAnotherOneOutlivesItsCenter() {
        List.of("Batman", "Robin").forEach(gotham.registry()::enlist);
        Terminations other = metropolis.bean(Terminations.class);

        Termination undone = plan(List.of("Batman"));
        assertThat(other.undo(undone.id())).isTrue();
        await().untilAsserted(() ->
                assertThat(gotham.bean(Terminations.class).recent().undone()).containsExactly(undone.id()));
        Termination kept = plan(List.of("Robin"));
        gotham.crash();

        await().ignoreException(WorkersUnavailableException.class)
                .untilAsserted(() -> assertThat(metropolis.heroes()).containsOnlyKeys("Batman"));
        assertThat(other.undo(kept.id())).as("too late").isFalse();
        assertThat(other.undo(undone.id())).isTrue();
    }

    @Test
    void largestSelectionOfTheLongestNamesIsTerminated() {
        // Each character has four bytes in UTF-8
        List<String> names = IntStream.range(0, Terminations.MAX_NAMES)
                .mapToObj(i -> "🦸".repeat(HeroRegistry.MAX_NAME - 1) + Character.toString(0x20000 + i))
                .toList();
        names.forEach(gotham.registry()::enlist);

        assertThat(plan(names).count()).isEqualTo(500);

        await().untilAsserted(() -> assertThat(metropolis.feed(FeedEvent.Type.TERMINATED))
                .containsExactly("500 superheroes were terminated"));
        assertThat(metropolis.registry().count()).isZero();
    }

    @Test
    void centerThatHasLeftRefusesCommands() {
        HeroRegistry registry = gotham.registry();

        gotham.leave();

        assertThatThrownBy(() -> registry.enlist("Batman")).isInstanceOf(WorkersUnavailableException.class);
    }

    private Termination plan(List<String> names) {
        return gotham.bean(Terminations.class).plan(Choice.named(names), null).orElseThrow();
    }
}
