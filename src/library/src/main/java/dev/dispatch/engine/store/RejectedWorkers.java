package dev.dispatch.engine.store;

import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.RejectedWorker;
import dev.dispatch.engine.model.value.WorkerId;
import dev.dispatch.engine.store.tables.FencedTable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deals with the workers whose rows the database rejects, for example because they violate a constraint. It logs each
 * of them once, and decides when to try them again. The pause doubles while the database accepts none of them. Not
 * thread-safe.
 */
final class RejectedWorkers {

    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_LOGGED = 100_000;

    private static final Logger log = LoggerFactory.getLogger(RejectedWorkers.class);

    private final FencedTable table;
    private final Set<WorkerId> logged = new HashSet<>();

    private int rejectedBefore;
    private long pause = MIN_PAUSE_NANOS;
    private long retriedAt;

    RejectedWorkers(FencedTable table) {
        this.table = table;
    }

    /** Logs the rejected workers of a roster, unless the log has named them before. */
    void logOnce(RosterId id, List<RejectedWorker> rows) {
        for (RejectedWorker row : rows) {
            if (logged.size() < MAX_LOGGED && logged.add(new WorkerId(id, row.name()))) {
                log.warn(
                        "{} rejects {} of {}; retrying. Only its changes in the outbox outlast a stop of all instances: {}",
                        table.database().place,
                        row.name(),
                        id.kind(),
                        row.reason());
            }
        }
    }

    /**
     * Takes the present number of rejected workers. If it returns true, the caller retries them, and the next pause
     * begins.
     */
    boolean beginRetryIfDue(int rejected, long nanoTime) {
        pause = rejected < rejectedBefore ? MIN_PAUSE_NANOS : pause;
        rejectedBefore = rejected;
        if (rejected == 0) {
            retriedAt = nanoTime;
        }
        if (nanoTime - retriedAt < pause) {
            return false;
        }
        retriedAt = nanoTime;
        pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
        return true;
    }
}
