package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.HeroCreation;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Snapshot;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.cluster.Window;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Measures what one large batch does to the centers, to their page, and to the heroes that they already have. */
final class BatchScenario extends Scenario {
    private static final int EARLIER_HEROES = 100;
    private static final Duration LIMIT = Duration.ofMinutes(15);

    BatchScenario() {
        super(
                "batch",
                "One request creates a batch of immortal heroes at three centers with SQLite.",
                List.of(
                        new Column("status", "HTTP status", 0),
                        new Column("seconds", "answered after s", 1),
                        new Column("created", "heroes created", 0),
                        new Column("centers", "centers in the cluster", 0),
                        new Column("lost", "earlier heroes lost", 0),
                        new Column("slowest", "slowest page s", 1),
                        new Column("failed", "pages that failed", 0),
                        new Column("latest", "latest turn s", 1)),
                "Another center is asked for its page once a second, until one window after the answer.",
                "Latest turn is an upper bound from dispatch_turn_lateness_seconds.");
    }

    @Override
    int defaultRepeat() {
        return 1;
    }

    @Override
    List<Row> rows(BenchContext context) {
        return context.sizes(List.of(Size.ONE_MILLION)).stream()
                .flatMap(size ->
                        context.alternate(Row.labels("batch", size), checkout -> run(context, checkout, size)).stream())
                .toList();
    }

    private static Measurements run(BenchContext context, Path checkout, Size size) {
        try (Cluster cluster = context.start(context.immortalCentersWithStore(checkout))) {
            Http http = cluster.http();
            Node observer = cluster.node(1);
            HeroCreation.run(cluster, EARLIER_HEROES).requireComplete();
            HeroSample earlier = HeroSample.take(http, observer, 1);
            Snapshot from = cluster.snapshot();

            CompletableFuture<Measurements> answer = CompletableFuture.supplyAsync(
                    () -> request(context, cluster, size), Thread.ofPlatform().daemon()::start);
            Measurements pages = pollPage(http, observer, answer, context.window());

            HeroSample later = earlier.retake(http, observer);
            return answer.join()
                    .and(pages)
                    .and(later.errorsSince(earlier))
                    .with("created", later.total() - earlier.total())
                    .with("centers", (long)
                            http.json(observer.uri("/api/centers")).size())
                    .with("latest", new Window(from, cluster.snapshot()).maxLatenessMillis() / 1e3);
        }
    }

    /** Returns no measurements if the center does not answer. */
    private static Measurements request(BenchContext context, Cluster cluster, Size size) {
        HttpRequest request =
                Http.post(cluster.node(0).uri("/api/heroes/batch"), "{\"count\": %d}".formatted(size.heroes()), LIMIT);
        long start = System.nanoTime();
        try {
            HttpResponse<String> response = cluster.http().exchange(request);
            context.log("the batch got %d: %s".formatted(response.statusCode(), response.body()));
            return new Measurements()
                    .with("status", (long) response.statusCode())
                    .with("seconds", Wait.secondsSince(start));
        } catch (BenchException e) {
            context.log(String.valueOf(e.getMessage()));
            return new Measurements();
        }
    }

    private static Measurements pollPage(Http http, Node node, CompletableFuture<?> answer, Duration afterwards) {
        double slowest = 0;
        long failed = 0;
        long pendingAt = System.nanoTime();
        while (System.nanoTime() - pendingAt < afterwards.toNanos()) {
            long start = System.nanoTime();
            failed += http.isOk(node.uri("/")) ? 0 : 1;
            slowest = Math.max(slowest, Wait.secondsSince(start));
            Wait.sleep(Duration.ofSeconds(1));
            if (!answer.isDone()) {
                pendingAt = System.nanoTime();
            }
        }
        return new Measurements().with("slowest", slowest).with("failed", failed);
    }
}
