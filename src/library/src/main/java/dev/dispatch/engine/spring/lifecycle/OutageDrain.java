package dev.dispatch.engine.spring.lifecycle;

import dev.dispatch.engine.cluster.Drain;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.console.overview.Overview;
import dev.dispatch.engine.store.StoreStatus;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains an instance that has lost the store while others still have it, and resumes the instance when the store
 * answers again. Otherwise its workers would not be saved, and their rows would wait in the outbox. Not thread-safe.
 */
public final class OutageDrain implements Runnable {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * The others must have had the store for this long. After an outage for all, one instance is always the last to
     * reconnect.
     */
    private static final Duration ALONE = Duration.ofSeconds(15);

    /**
     * A drained instance saves nothing, so it cannot tell whether writes work again. A second drain within this time
     * lasts this long.
     */
    private static final Duration RELAPSE = Duration.ofMinutes(5);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final StoreStatus store;
    private final Overview overview;
    private final HeapBudget heap;
    private final Drain drain;
    private final int minimumInstances;
    private final LongSupplier nanoTime;
    private long answeredAt;
    private long resumeAt;
    private long replaceableSince;

    public OutageDrain(
            StoreStatus store,
            Overview overview,
            HeapBudget heap,
            Drain drain,
            int minimumInstances,
            LongSupplier nanoTime) {
        this.store = store;
        this.overview = overview;
        this.heap = heap;
        this.drain = drain;
        this.minimumInstances = minimumInstances;
        this.nanoTime = nanoTime;
        answeredAt = replaceableSince = nanoTime.getAsLong();
        resumeAt = answeredAt - RELAPSE.toNanos();
    }

    @Override
    public void run() {
        long now = nanoTime.getAsLong();
        if (store.outage() == null) {
            answeredAt = replaceableSince = now;
            if (now - resumeAt >= 0) {
                drain.endTemporaryDrain();
            }
        } else if (!canOthersTakeOver()) {
            replaceableSince = now;
        } else if (now - answeredAt >= StoreStatus.TOLERANCE.toNanos()
                && now - replaceableSince >= ALONE.toNanos()
                && drain.drainTemporarily()) {
            boolean isRelapse = now - resumeAt < RELAPSE.toNanos();
            resumeAt = isRelapse ? now + RELAPSE.toNanos() : now;
            log.warn(
                    "Only other instances reach the store; this instance drains, and resumes when the store answers it again{}",
                    isRelapse
                            ? ". This has happened before, so it waits at least " + RELAPSE.toMinutes() + " minutes"
                            : "");
        }
    }

    private boolean canOthersTakeOver() {
        Set<String> others = overview.read().instances().stream()
                .filter(each -> !each.self() && each.state() == Instance.State.ACTIVE && each.trouble() == null)
                .filter(each -> each.store() != null && each.store().outage() == null)
                .map(Overview.ClusterInstance::name)
                .collect(Collectors.toSet());
        return others.size() >= minimumInstances
                && heap.measure().filter(usage -> usage.fitsInto(others)).isPresent();
    }
}
