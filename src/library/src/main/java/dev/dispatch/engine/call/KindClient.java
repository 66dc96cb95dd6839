package dev.dispatch.engine.call;

import dev.dispatch.engine.cluster.DurableClient;
import dev.dispatch.engine.cluster.HeapBudget;
import dev.dispatch.engine.cluster.KindPause;
import dev.dispatch.engine.cluster.ReplicatingClient;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.CommandHandler;
import dev.dispatch.engine.model.history.FailureGroup;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.RosterEvents;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.store.StoreReader;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import dev.dispatch.engine.store.outbox.OutboxWriter;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.engine.turn.pool.PoolGate;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.member.ProtocolFeature;
import dev.dispatch.grid.registry.PageRequest;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.registry.WorkerPage;
import dev.dispatch.grid.registry.WorkerPager;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerQuery;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.settings.DispatchProperties.Acknowledge;
import dev.dispatch.grid.sql.StoreException;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Connects the callers at this instance to the workers of one kind, wherever those live. The callers are the
 * application, the console and the relay of the outbox. The client exists before the engine starts, so that beans can
 * inject its {@link #workers}. Thread-safe.
 */
public class KindClient<S> implements OutboxRelay.Kind {

    /** The parts of an instance that the clients of all kinds share. */
    public record Context(
            Optional<WorkerStore> store,
            HeapBudget heap,
            Acknowledgments acknowledgments,
            FollowUpForwarder followUps,
            List<PoolGate> gates) {}

    private final WorkerKind<S> kind;
    private final LifecycleGuard rosters = new LifecycleGuard();
    private final KindWorkers<S> workers;

    private volatile @Nullable Context context;
    private volatile @Nullable Instances instances;
    private volatile @Nullable WorkerPager pager;

    /** Creates a client whose calls fail until {@link #open}. */
    @SuppressWarnings("this-escape") // KindWorkers only stores the reference
    public KindClient(WorkerKind<S> kind, InstantSource clock) {
        this.kind = kind;
        this.workers = new KindWorkers<>(kind, rosters, rosters, this::checkKey, this::findStoredEnd, clock);
    }

    /** Accepts calls from now on. */
    public void open(ReplicatingClient client, Context shared) {
        Optional<WorkerStore> store = shared.store();
        context = shared;
        instances = client.instances();
        workers.watches.onAdd = new WatchPoller(kind.name(), workers.watches, client)::start;
        pager = new WorkerPager(client.rosters(), client, WorkerEntry.SORT_KEYS);
        store.map(WorkerStore::outbox)
                .ifPresent(outbox ->
                        workers.onCommit.useOutbox(new OutboxWriter(outbox, client.rosters(), client.nanoTime())));
        workers.callers.set(new CallerLimit(
                kind.name(),
                shared.gates(),
                store.flatMap(WorkerStore::borrowedPool).orElse(null),
                kind.settings().awaitStore() || client.properties().store().acknowledge() == Acknowledge.STORED));
        ReplySource replies =
                new ReplyWaiter(rosters, client, shared.acknowledgments(), workers.clock, CompletableFuture::new);
        rosters.open(
                store.isPresent() ? new DurableClient(kind.name(), client, shared.acknowledgments()) : client,
                replies,
                shared.heap());
    }

    /**
     * Sends the replies of a roster to their callers, and forwards its follow-ups. Must follow {@link #open}. Does not
     * block.
     */
    public void onEvents(int roster, RosterEvents events) {
        Context shared = Objects.requireNonNull(context);
        shared.acknowledgments().sendUnsaved(events.replies());
        if (events.hasFollowUps()) {
            shared.followUps().wake(new RosterId(kind.name(), roster));
        }
    }

    /** Makes the next change of {@code onCommit()} without a transaction warn, because it may be in a reactive one. */
    public void expectReactiveTransactions() {
        workers.onCommit.expectReactiveTransactions();
    }

    /** Refuses all further calls with this message, and closes the watches. */
    public void refuse(String message) {
        rosters.refuse(message);
        workers.watches.closeAll();
    }

    /** Waits for the changes that are in flight. Must follow {@link #refuse}. */
    public void close() {
        rosters.close();
    }

    /** Refuses {@link Workers#call} during a pause of the kind. Null ends the pause. */
    public void setPause(@Nullable KindPause pause) {
        workers.pause = pause;
    }

    public Optional<KindPause> pause() {
        return Optional.ofNullable(workers.pause);
    }

    public WorkerKind<S> kind() {
        return kind;
    }

    /** The bean that the application injects. */
    public Workers<S> workers() {
        return workers;
    }

    /** The rosters, for callers that do not decode states. */
    public RosterClient rosters() {
        return rosters;
    }

    /** What the delivery of follow-ups needs of this kind; null before {@link #open}. */
    public FollowUpDelivery.@Nullable Kind forFollowUps() {
        return pager == null ? null : new FollowUpDelivery.Kind(kind, rosters, this::checkKey);
    }

    /** See {@link StoreReader#findBodies}; empty without a store. */
    public Map<UUID, byte[]> storedBodies(List<UUID> messages) {
        return Objects.requireNonNull(context)
                .store()
                .map(store -> store.reader().findBodies(messages))
                .orElse(Map.of());
    }

    /** See {@link WorkerReader#lastEnd}. */
    public Optional<WorkerSnapshot> lastEnd(String name) {
        return workers.reader.lastEnd(name);
    }

    private Optional<WorkerSnapshot> findStoredEnd(String name, long since) {
        return Objects.requireNonNull(context)
                .store()
                .flatMap(store -> store.reader().findEnded(kind.name(), rosters.key(name), name, since));
    }

    /** See {@link KeyChecker#check}. */
    public KeyCheck checkKey(Message message, long keptSince) {
        WorkerStore store = Objects.requireNonNull(context).store().orElse(null);
        String name = message.name();
        try {
            if (store == null
                    || !store.keys()
                            .contains(
                                    kind.name(), name, Objects.requireNonNull(message.key()), workers.clock.millis())) {
                return KeyCheck.notFound(keptSince);
            }
        } catch (StoreException e) {
            throw new WorkersUnavailableException(
                    "Cannot check the idempotency key for '%s' (%s): %s".formatted(name, kind.name(), e.getMessage()),
                    e);
        }
        Optional<WorkerSnapshot> ended = message.caller() == null ? Optional.empty() : findStoredEnd(name, keptSince);
        return new KeyCheck(
                KeyCheck.Result.STORED,
                ended.map(last -> WorkerEntry.of(last).state()).orElse(null),
                keptSince);
    }

    /** See {@link StateUpdater#edit}. */
    public CommandHandler.UpdateResult edit(WorkerSnapshot worker, byte[] json) {
        return workers.updater.edit(worker, json);
    }

    /** Null if the stack trace of this cause is no longer kept, or its instance does not answer within a second. */
    public @Nullable String stackTrace(long cause) {
        return kind.observer().stackTraces().find(FailureGroup.place(cause));
    }

    /** Returns a page of the living workers. {@code filter} is null for all workers. */
    public WorkerPage page(PageRequest request, WorkerQuery.@Nullable Filter filter) {
        WorkerQuery query = new WorkerQuery(request.search(), request.order(), request.descending(), null, filter);
        return Objects.requireNonNull(pager).page(query, request.page(), request.size());
    }

    @Override
    public boolean isWritable() {
        return Objects.requireNonNull(instances).gate().isOpen();
    }

    @Override
    public long clusterTime() {
        return Objects.requireNonNull(instances).clusterTime();
    }

    @Override
    public boolean allKnow(ProtocolFeature feature) {
        return Objects.requireNonNull(instances).allKnow(feature);
    }

    @Override
    public int maxMessages() {
        return kind.settings().maxMessages();
    }

    @Override
    public boolean reserve(long bytes) {
        return Objects.requireNonNull(context).heap().reserveForOutbox(bytes);
    }

    @Override
    public WorkerCommand.@Nullable UpdateWorker replacement(WorkerSnapshot worker, NewWorker row) {
        return workers.updater.commands.forOutboxRow(worker, row);
    }
}
