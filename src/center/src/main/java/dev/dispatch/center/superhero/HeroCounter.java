package dev.dispatch.center.superhero;

import dev.dispatch.center.cluster.BackgroundQuery;
import dev.dispatch.center.cluster.TaskFailures;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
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

    /** A count of this age is still as good as the rest of a page. */
    private static final Duration FRESH = Duration.ofSeconds(5);

    private final Workers<Superhero> heroes;
    private final InstantSource clock;
    private final BackgroundQuery<HeroCount> query;
    private volatile HeroCount latest = new HeroCount(Map.of());
    private volatile Instant countedAt = Instant.MIN;

    HeroCounter(Workers<Superhero> heroes, InstantSource clock, TaskFailures failures) {
        this.clock = clock;
        this.heroes = heroes;
        this.query = new BackgroundQuery<>("hero-count", Duration.ZERO, failures);
    }

    /** Returns a new count, or the last one if a center does not answer within 200 ms, as during a failover. */
    public HeroCount latest() {
        return count(PAGE_TIMEOUT).exceptionally(failure -> earlier()).join();
    }

    private HeroCount earlier() {
        HeroCount last = latest;
        boolean isFresh = last.total() > 0 && countedAt.plus(FRESH).isAfter(clock.instant());
        return isFresh ? last : new HeroCount(last.byCity(), true);
    }

    public CompletableFuture<HeroCount> count(Duration timeout) {
        return query.run(this::countNow, timeout);
    }

    private HeroCount countNow() {
        HeroCount count = new HeroCount(heroes.countByInstance());
        latest = count;
        countedAt = clock.instant();
        return count;
    }
}
