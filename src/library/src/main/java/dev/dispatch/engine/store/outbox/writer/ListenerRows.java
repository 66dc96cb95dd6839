package dev.dispatch.engine.store.outbox.writer;

import dev.dispatch.grid.sql.StoreException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The rows of one kind that listeners after a transaction of SQLite have written. Outside a transaction, a change must
 * be visible at once. But such a listener holds the write lock, so it cannot wait for the relay. Instead, the next call
 * for the same worker waits. Thread-safe.
 *
 * <p>The listener cannot give up the lock either. The store would then write, and a listener that is still reading a
 * result could never write again.
 */
public final class ListenerRows {
    /** A row can stay for long, for example in an outage or before a full mailbox. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A worker's next call may never come, so only about this many rows are remembered. */
    private static final int REMEMBERED_ROWS = 10_000;

    private static final Logger log = LoggerFactory.getLogger(ListenerRows.class);

    private final OutboxInserter outbox;
    private final Map<String, Long> lastIdsByName = new ConcurrentHashMap<>();

    ListenerRows(OutboxInserter outbox) {
        this.outbox = outbox;
    }

    void add(String name, long id) {
        lastIdsByName.put(name, id);
        if (lastIdsByName.size() > 2 * REMEMBERED_ROWS) {
            lastIdsByName.values().removeIf(old -> old <= id - REMEMBERED_ROWS);
        }
    }

    public boolean isEmpty() {
        return lastIdsByName.isEmpty();
    }

    public void awaitAll() {
        await(lastIdsByName.keySet());
    }

    /** Waits until the rows of these workers have taken effect, unless this thread may itself hold the lock. */
    public void await(Collection<String> names) {
        if (TransactionSynchronizationManager.isActualTransactionActive()) {
            return;
        }
        long deadline = System.nanoTime() + MAX_WAIT_NANOS;
        for (String name : names) {
            Long id = lastIdsByName.get(name);
            if (id != null) {
                while (System.nanoTime() - deadline < 0 && isWaiting(id)) {
                    LockSupport.parkNanos(POLL_NANOS);
                }
                lastIdsByName.remove(name, id);
            }
        }
    }

    private boolean isWaiting(long id) {
        try {
            return !Thread.currentThread().isInterrupted() && outbox.hasRow(id);
        } catch (StoreException e) {
            log.debug("Cannot look for a listener's row; the call goes on without it", e);
            return false;
        }
    }
}
