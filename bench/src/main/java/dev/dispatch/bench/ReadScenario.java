package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import org.apache.hc.core5.http.io.support.ClassicRequestBuilder;

/** Measures how fast pages of heroes are read while the heroes take turns. */
final class ReadScenario extends Scenario {
    private static final Duration WINDOW = Duration.ofSeconds(15);
    private static final Duration WARM_UP = Duration.ofSeconds(5);

    ReadScenario() {
        super(
                "read",
                "Pages of 50 heroes by name from three centers in round-robin order, while all heroes take turns.",
                List.of(
                        new Column("rate", "pages/s", 0),
                        new Column("p50", "p50 ms", 1),
                        new Column("p99", "p99 ms", 1),
                        new Column("max", "max ms", 0)),
                "One client sends its next request when it has the response.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        return context.attemptEach(
                List.of(Size.ONE_MILLION),
                size -> Row.labels("heroes", size),
                context.immortalCenters(),
                (cluster, size) -> {
                    read(cluster, context.scaled(WARM_UP));
                    return List.of(
                            context.repeat(Row.labels("heroes", size), () -> read(cluster, context.scaled(WINDOW))));
                });
    }

    private static Measurements read(Cluster cluster, Duration window) {
        return LoadGenerator.measure(
                1,
                window,
                call -> ClassicRequestBuilder.get(cluster.node(call).uri("/api/heroes?size=50&sort=name,asc"))
                        .build());
    }
}
