package dev.dispatch.engine.client;

import dev.dispatch.engine.client.FollowUpDelivery.Progress;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ErrorHandler;

/**
 * Runs the rounds of {@link FollowUpDelivery} in the background, one at a time for each shard, until that shard has no
 * follow-ups left. Thread-safe.
 */
public final class FollowUpForwarder {

    /** Shorter than the time for which a worker waits for the retry of a refused put. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final FollowUpDelivery delivery;
    private final BiConsumer<Runnable, Duration> scheduler;
    private final ErrorHandler errors;

    /** The shards whose round is queued or running. */
    private final Set<ShardId> active = new HashSet<>();

    /** The shards that may have got follow-ups since their last round began. */
    private final Set<ShardId> woken = new HashSet<>();

    /** The shards whose retry is scheduled. */
    private final Set<ShardId> retrying = new HashSet<>();

    /** {@code scheduler} runs a task after a delay, in a thread that may block. */
    public FollowUpForwarder(FollowUpDelivery delivery, BiConsumer<Runnable, Duration> scheduler, ErrorHandler errors) {
        this.delivery = delivery;
        this.scheduler = scheduler;
        this.errors = errors;
    }

    /** Asks for a round. Does not block. */
    synchronized void wake(ShardId source) {
        woken.add(source);
        if (active.add(source)) {
            scheduler.accept(() -> runRound(source), Duration.ZERO);
        }
    }

    private void runRound(ShardId source) {
        synchronized (this) {
            woken.remove(source);
        }
        Progress progress = Progress.BLOCKED;
        try {
            progress = delivery.deliver(source);
        } catch (WorkersUnavailableException e) {
            log.debug("Could not forward the changes of afterTurn from {}; retrying", source, e);
        } catch (RuntimeException | Error e) {
            errors.handleError(e);
        } finally {
            planNextRound(source, progress);
        }
    }

    private synchronized void planNextRound(ShardId source, Progress progress) {
        active.remove(source);
        if (progress == Progress.ADVANCED || woken.contains(source)) {
            wake(source);
        } else if (progress == Progress.BLOCKED && retrying.add(source)) {
            scheduler.accept(() -> retry(source), RETRY_DELAY);
        }
    }

    private synchronized void retry(ShardId source) {
        retrying.remove(source);
        wake(source);
    }
}
