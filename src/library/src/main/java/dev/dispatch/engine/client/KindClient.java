package dev.dispatch.engine.client;

import dev.dispatch.engine.client.watch.WatchPoller;
import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.heap.HeapLimit;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.protocol.UpdateCommand;
import dev.dispatch.engine.cluster.shards.KindPause;
import dev.dispatch.engine.cluster.shards.QueryGate;
import dev.dispatch.engine.cluster.shards.ReplicatingClient;
import dev.dispatch.engine.cluster.shards.WorkerFinder;
import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.history.FailureGroup;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.poll.ShardEvents;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Search.Result;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.membership.InstanceStore;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.writer.OutboxWriter;
import dev.dispatch.engine.turn.CurrentTurn;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.engine.turn.pool.PoolGate;
import dev.dispatch.settings.DispatchProperties.Acknowledge;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the callers at this instance to the workers of one kind, wherever those live in the cluster. The callers are
 * the application, the console and the relay of the outbox. Thread-safe.
 *
 * <p>The client exists before the engine starts, so that beans can inject its {@link #bean}. It refuses calls until the
 * engine {@linkplain #open opens} it, and again when the instance {@linkplain #refuse stops}.
 */
public class KindClient<S> implements KindConnection<S>, OutboxRelay.Kind {

    /**
     * The parts of an instance that the clients of all kinds share.
     *
     * @param kinds returns the clients of all kinds in the cluster
     * @param failedCalls makes all instances forget the failed calls of some workers of a kind
     */
    public record Context(
            InstanceStore store,
            HeapBudget heap,
            Acknowledgments acknowledgments,
            FollowUpForwarder followUps,
            List<PoolGate> gates,
            boolean hasReactiveTransactions,
            Supplier<Collection<KindClient<?>>> kinds,
            BiConsumer<String, NameFilter> failedCalls,
            QueryGate queries) {}

    /** The parts that need a running engine. */
    private record Open(
            Context context,
            ReplicatingClient cluster,
            KindStore store,
            ReplyWaiter replies,
            Setup setup,
            WatchPoller poller) {}

    private final WorkerKind<S> kind;
    private final KindWorkers<S> workers;

    /** Each change holds the read lock, so that a stop can wait for all changes. */
    private final ReadWriteLock changes = new ReentrantReadWriteLock();

    private volatile @Nullable Open open;
    private volatile @Nullable String refusal;
    private volatile @Nullable KindPause pause;

    @SuppressWarnings("this-escape") // KindWorkers only stores the reference, and reads the kind
    public KindClient(WorkerKind<S> kind, InstantSource clock) {
        this.kind = kind;
        this.workers = new KindWorkers<>(this, clock);
    }

    /** The bean that the application injects. */
    public Workers<S> bean() {
        return workers;
    }

    @Override
    public WorkerKind<S> kind() {
        return kind;
    }

    /** Accepts calls from now on. */
    public void open(ReplicatingClient client, Context context) {
        Optional<WorkerStore> store = context.store().workers();
        CallerLimit callers = new CallerLimit(
                kind.name(),
                context.gates(),
                store.flatMap(WorkerStore::borrowedPool).orElse(null));
        Setup setup = new Setup(
                store.map(WorkerStore::outbox)
                        .map(outbox -> new OutboxWriter(
                                outbox, client.shards(), callers::canSpareConnection, client.nanoTime()))
                        .orElse(null),
                store.filter(WorkerStore::isLasting).isPresent(),
                client.properties().store().acknowledge() == Acknowledge.STORED,
                context.hasReactiveTransactions(),
                callers);
        open = new Open(
                context,
                client,
                KindStore.of(this, context, workers.clock),
                new ReplyWaiter(this, client, context.acknowledgments(), CompletableFuture::new),
                setup,
                new WatchPoller(kind.name(), workers.watches, client));
    }

    /** Refuses all further calls with this message, and closes the watches. */
    public void refuse(String message) {
        refusal = message;
        workers.watches.closeAll();
    }

    /** Waits until each change that is under way has been acknowledged or has failed. Must follow {@link #refuse}. */
    @SuppressWarnings("LockNotBeforeTry") // only waits for the readers
    public void awaitChanges() {
        changes.writeLock().lock();
        changes.writeLock().unlock();
    }

    /** Throws before the start and after the stop. */
    private Open accepting() {
        Open parts = open;
        String message = refusal;
        if (message != null) {
            throw new WorkersUnavailableException(message, null);
        }
        if (parts == null) {
            // A caller must not wait here, because it may hold a lock, a connection or a bean that the start needs
            throw new IllegalStateException(
                    "Workers can be used once the application has started, such as in an ApplicationRunner."
                            + " With Spring Modulith, turn off republish-outstanding-events-on-restart, and call"
                            + " IncompleteEventPublications.resubmitIncompletePublications in such a runner");
        }
        return parts;
    }

    /** Throws only if the client was never opened. A row of the outbox needs no cluster, so it works after the stop. */
    private Open opened() {
        Open parts = open;
        return parts != null ? parts : accepting();
    }

    // ---- For KindWorkers

    @Override
    public <A> List<A> execute(Map<Integer, ? extends ShardCommand<A>> commands) {
        changes.readLock().lock();
        try {
            ReplicatingClient cluster = accepting().cluster();
            cluster.gate().requireNotSuspended();
            return CallerRules.isAfterCommit() ? cluster.executeAfterCommit(commands) : cluster.execute(commands);
        } finally {
            changes.readLock().unlock();
        }
    }

    @Override
    public <R> Map<Integer, R> query(Set<Integer> keys, ShardQuery<R> query) {
        return accepting().cluster().query(keys, query);
    }

    @Override
    public CompletableFuture<Result> queryOnce(int key, ShardQuery<Result> query) {
        return accepting().cluster().queryOnce(key, query);
    }

    @Override
    public Reply awaitReply(Function<Message.Caller, Message> send, Duration timeout, CallerLimit.Wait wait) {
        return accepting().replies().await(send, timeout, wait);
    }

    @Override
    public WorkerFinder finder() {
        // A turn waits until its timeout interrupts it, because a refusal would count as a failed attempt
        Duration maxWait = CurrentTurn.isPresent() ? Duration.ofDays(1) : CallTimes.TIMEOUT;
        return new WorkerFinder(kind.name(), this, accepting().context().queries(), maxWait);
    }

    @Override
    public String ownerName(int key) {
        return accepting().cluster().ownerName(key);
    }

    @Override
    public Set<Integer> keys() {
        return accepting().cluster().keys();
    }

    @Override
    public int key(String name) {
        return opened().cluster().key(name);
    }

    @Override
    public void requireOpen() {
        var _ = accepting();
    }

    /** A stopped instance cannot measure the heaps. Its rows wait in the outbox until there is room. */
    @Override
    public void reserve(long bytes) {
        Open parts = open;
        if (parts != null && refusal == null) {
            parts.context().heap().reserve(bytes, CurrentTurn.isPresent() ? HeapLimit.TURNS : HeapLimit.CALLS);
        }
    }

    @Override
    public void hold(long bytes) {
        opened().context().heap().hold(bytes);
    }

    @Override
    public KindStore store() {
        return opened().store();
    }

    @Override
    public void forgetFailedCalls(NameFilter names) {
        accepting().context().failedCalls().accept(kind.name(), names);
    }

    @Override
    public Setup setup() {
        Open parts = open;
        return parts == null ? Setup.IN_MEMORY : parts.setup();
    }

    @Override
    public Optional<KindPause> kindPause() {
        return Optional.ofNullable(pause);
    }

    @Override
    public void pollWatches() {
        opened().poller().start();
    }

    // ---- For the RunningKind

    /** Refuses {@link Workers#call} during a pause of the kind. Null ends the pause. */
    public void setPause(@Nullable KindPause pause) {
        this.pause = pause;
    }

    /** Sends the replies of a shard to their callers, and forwards its follow-ups. Does not block. */
    public void onEvents(int shard, ShardEvents events) {
        Context context = opened().context();
        context.acknowledgments().sendUnsaved(events.replies());
        if (events.hasFollowUps()) {
            context.followUps().wake(new ShardId(kind.name(), shard));
        }
    }

    // ---- For the console

    /** See {@link Eraser#eraseAll}. */
    public long eraseAll(Selection selection, long until) {
        return workers.eraseAll(selection, until);
    }

    /** The latest ended worker of a name that no living worker has. */
    public Optional<WorkerSnapshot> lastEnd(String name) {
        return workers.lastEnd(name);
    }

    /** Replaces a state by JSON, unless the worker has changed since the snapshot. */
    public CommandHandler.UpdateResult edit(WorkerSnapshot worker, byte[] json) {
        return workers.updater.edit(worker, json);
    }

    /** Null if the stack trace of this cause is no longer kept, or its instance does not answer within a second. */
    public @Nullable String stackTrace(long cause) {
        return kind.observer().stackTraces().find(FailureGroup.place(cause));
    }

    // ---- For the relay of the outbox

    @Override
    public boolean isWritable() {
        return opened().cluster().gate().isOpen();
    }

    @Override
    public long clusterTime() {
        return opened().cluster().instances().clusterTime();
    }

    @Override
    public int maxMessages() {
        return kind.settings().maxMessages();
    }

    @Override
    public boolean reserveForRow(long bytes) {
        return opened().context().heap().reserveForOutbox(bytes);
    }

    @Override
    public UpdateCommand.@Nullable UpdateWorker replacement(WorkerSnapshot worker, NewWorker row) {
        return workers.updater.commands.forOutboxRow(worker, row);
    }
}
