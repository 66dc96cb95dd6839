package dev.dispatch.engine.call;

import dev.dispatch.engine.cluster.HeapBudget;
import dev.dispatch.engine.cluster.HeapLimit;
import dev.dispatch.engine.cluster.ReplicatingClient;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.mailbox.Reply;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the calls of a kind before this instance has joined the cluster, and after it has begun to leave. In between,
 * it passes them to the client of the cluster. Thread-safe.
 */
final class LifecycleGuard implements RosterClient, ReplySource {
    private record Connection(ReplicatingClient client, ReplySource replies, HeapBudget heap) {}

    /** Each change holds the read lock. */
    private final ReadWriteLock changes = new ReentrantReadWriteLock();

    private volatile @Nullable Connection connection;
    private volatile @Nullable String refusal;

    /** Accepts calls from now on. */
    void open(ReplicatingClient client, ReplySource replies, HeapBudget heap) {
        connection = new Connection(client, replies, heap);
    }

    /** Refuses all further calls, with this message. */
    void refuse(String message) {
        refusal = message;
    }

    /** After {@link #refuse}, waits until each change that is under way has been acknowledged or has failed. */
    @SuppressWarnings("LockNotBeforeTry") // only waits for the readers
    void close() {
        changes.writeLock().lock();
        changes.writeLock().unlock();
    }

    private Connection connection() {
        Connection opened = connection;
        String message = refusal;
        if (message != null) {
            throw new WorkersUnavailableException(message, null);
        }
        if (opened == null) {
            // A caller must not wait here, because it may hold a lock, a connection or a bean that the start needs
            throw new IllegalStateException(
                    "Workers can be used once the application has started, such as in an ApplicationRunner."
                            + " With Spring Modulith, turn off republish-outstanding-events-on-restart, and call"
                            + " IncompleteEventPublications.resubmitIncompletePublications in such a runner");
        }
        return opened;
    }

    @Override
    public Set<Integer> keys() {
        return connection().client().keys();
    }

    /** Works after the stop too, because a row of the outbox needs only the database. */
    @Override
    public int key(String name) {
        return Objects.requireNonNullElseGet(connection, this::connection)
                .client()
                .key(name);
    }

    /** A stopped instance cannot measure the heaps. Its rows wait in the outbox until there is room. */
    @Override
    public void reserve(long bytes) {
        Connection opened = connection;
        if (opened != null && refusal == null) {
            opened.heap().reserve(bytes, CurrentTurn.isPresent() ? HeapLimit.TURNS : HeapLimit.CALLS);
        }
    }

    @Override
    public void hold(long bytes) {
        Objects.requireNonNullElseGet(connection, this::connection).heap().hold(bytes);
    }

    @Override
    public void requireOpen() {
        var unused = connection();
    }

    @Override
    public int change(Map<Integer, ? extends RosterCommand<Integer>> commands) {
        changes.readLock().lock();
        try {
            ReplicatingClient client = connection().client();
            client.gate().requireNotSuspended();
            return client.change(commands);
        } finally {
            changes.readLock().unlock();
        }
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, RosterQuery<R> query) {
        return connection().client().query(keys, query);
    }

    @Override
    public CompletableFuture<Roster.Slice> queryOnce(int key, RosterQuery<Roster.Slice> query) {
        return connection().client().queryOnce(key, query);
    }

    @Override
    public Reply await(Function<Message.Caller, Message> send, Duration timeout, CallerLimit.Wait wait) {
        return connection().replies().await(send, timeout, wait);
    }

    @Override
    public LocatedWorker locate(WorkerSnapshot worker) {
        return connection().client().locate(worker);
    }
}
