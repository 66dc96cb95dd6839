package dev.dispatch.center.superhero;

import dev.dispatch.center.cluster.BackgroundQuery;
import dev.dispatch.center.cluster.TaskFailures;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.stereotype.Component;

/**
 * Counts the superheroes for the cards, their total and its chart. The reports of the centers would not add up, because
 * they are of different moments, and miss the heroes of a lost center until its successors report. Thread-safe.
 */
@Component
public class HeroCounter {
    private static final Duration PAGE_TIMEOUT = Duration.ofMillis(200);

    private final Workers<Superhero> heroes;
    private final BackgroundQuery<HeroCount> query;
    private volatile HeroCount latest = new HeroCount(Map.of());

    HeroCounter(Workers<Superhero> heroes, TaskFailures failures) {
        this.heroes = heroes;
        this.query = new BackgroundQuery<>("hero-count", Duration.ZERO, failures);
    }

    /** Returns a new count, or the last one if a center does not answer within 200 ms, as during a failover. */
    public HeroCount latest() {
        return count(PAGE_TIMEOUT)
                .exceptionally(failure -> new HeroCount(latest.byCity(), true))
                .join();
    }

    public CompletableFuture<HeroCount> count(Duration timeout) {
        return query.run(() -> latest = new HeroCount(heroes.countByInstance()), timeout);
    }
}
