package dev.dispatch.center.superhero.page.history;

import com.hazelcast.cluster.Member;
import dev.dispatch.center.cluster.BackgroundQuery;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.registry.Rosters;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.springframework.stereotype.Component;

/**
 * Counts the superheroes for the cards, their total and its chart. It asks the rosters, because the reports of the
 * centers do not add up: they are of different moments, and miss the heroes of a lost center until its successors
 * report. Thread-safe.
 */
@Component
public class HeroCounter {
    private static final Duration PAGE_TIMEOUT = Duration.ofMillis(200);

    private final Rosters rosters;
    private final BackgroundQuery<HeroCount> query;
    private volatile HeroCount latest = new HeroCount(Map.of());

    HeroCounter(Rosters rosters, TaskFailures failures) {
        this.rosters = rosters;
        this.query = new BackgroundQuery<>("hero-count", Duration.ZERO, failures);
    }

    /** Returns a new count, or the last one if a roster does not answer within 200 ms, as during a failover. */
    public HeroCount latest() {
        return count(PAGE_TIMEOUT).exceptionally(failure -> latest).join();
    }

    CompletableFuture<HeroCount> count(Duration timeout) {
        return query.run(() -> latest = askRosters(), timeout);
    }

    private HeroCount askRosters() {
        Map<UUID, Long> byCenter = new HashMap<>();
        rosters.sweep(rosters.all()).toCompletableFuture().join().forEach((key, roster) -> {
            UUID owner = rosters.owner(key).map(Member::getUuid).orElseGet(rosters::localInstanceId);
            byCenter.merge(owner, (long) roster.workers(), Long::sum);
        });
        return new HeroCount(byCenter);
    }
}
