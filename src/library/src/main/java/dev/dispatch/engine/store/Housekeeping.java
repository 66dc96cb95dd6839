package dev.dispatch.engine.store;

import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.tables.FencedTable;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Deletes expired rows after the saves, in small batches. A failure only postpones the work, and is no outage. Not
 * thread-safe.
 */
final class Housekeeping {
    private static final int MAX_ROWS = 1_000;
    private static final long RETRY_MILLIS = 1_000;
    private static final long INTERVAL_MILLIS = 60_000;
    private static final Logger log = LoggerFactory.getLogger(Housekeeping.class);

    /** One sort of work, with its own pace. So a table that fails does not keep the others from shrinking. */
    private final class Job {
        final FencedTable.Cleanup cleanup;
        final IntervalTimer next = new IntervalTimer(context.nanoTime);
        int rows = MAX_ROWS;

        Job(FencedTable.Cleanup cleanup) {
            this.cleanup = cleanup;
        }

        void run() {
            long start = context.nanos();
            try {
                boolean hasMore = cleanup.runBatch(context.owned.loaded(), rows, context.clock.millis());
                // A pause as long as the batch leaves half of the time to saves
                next.restart(hasMore ? TimeUnit.NANOSECONDS.toMillis(context.nanos() - start) : INTERVAL_MILLIS);
                rows = hasMore ? Math.min(MAX_ROWS, rows + 1) : MAX_ROWS;
            } catch (StoreException e) {
                boolean mayBeTooLarge = rows > 1;
                log.atLevel(mayBeTooLarge ? Level.DEBUG : Level.WARN)
                        .log("Could not delete expired rows; retrying later. {}", e.getMessage());
                next.restart(mayBeTooLarge ? RETRY_MILLIS : INTERVAL_MILLIS);
                rows = Math.max(1, rows / 10);
            }
        }
    }

    private final LoopContext context;
    private final List<Job> jobs;

    Housekeeping(LoopContext context) {
        this.context = context;
        this.jobs = context.table.cleanups().stream().map(Job::new).toList();
    }

    /** Runs one batch of each job that is due, and returns the milliseconds until the next batch. */
    long runIfDue() {
        // Wait for the end of a load, because a cleanup would pass the missing shards by
        boolean isLoading = !context.owned.areAllLoaded() && context.status.heapShortage() == null;
        long pause = Long.MAX_VALUE;
        for (Job job : jobs) {
            if (job.next.isDue()) {
                if (isLoading || context.owned.loaded().isEmpty()) {
                    return Long.MAX_VALUE;
                }
                job.run();
            }
            pause = Math.min(pause, job.next.remainingMillis());
        }
        return pause;
    }
}
