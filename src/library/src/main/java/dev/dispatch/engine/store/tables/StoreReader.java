package dev.dispatch.engine.store.tables;

import dev.dispatch.engine.model.mailbox.StoredOutbox;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.roster.Slice;
import dev.dispatch.engine.model.roster.WorkerName;
import dev.dispatch.engine.model.roster.WorkerSnapshot;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.engine.store.outbox.table.DeadRowScanner;
import dev.dispatch.engine.store.outbox.table.OutboxLookups;
import dev.dispatch.engine.store.outbox.table.OutboxTable;
import dev.dispatch.engine.store.outbox.table.OutboxTable.Backlog;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Looks up what only the store knows: ended workers, the bodies of dead letters, and the backlog of the outbox.
 * Thread-safe.
 */
public final class StoreReader {

    private final Database database;
    private final WorkerQueries queries;

    private final LookupThread lookups;

    // Applications look up single ends often. So these lookups keep a connection, and do not wait for the console's
    // lists
    private final Database pooled;
    private final LookupThread endLookups;

    public StoreReader(Database database, Database pooled) {
        this.pooled = pooled;
        this.endLookups = new LookupThread("worker-store-ends-", pooled.place);
        this.database = database;
        this.queries = new WorkerQueries(database);
        this.lookups = new LookupThread("worker-store-lookup-", database.place);
    }

    /**
     * The latest worker of a name, if it has ended at or after {@code since}.
     *
     * @throws WorkersUnavailableException if the database fails, or does not answer within 10 s
     */
    public Optional<WorkerSnapshot> findEnded(String kind, int roster, String name, long since) {
        Supplier<Optional<WorkerSnapshot>> query =
                () -> new WorkerQueries(pooled).find(new RosterId(kind, roster), name);
        return matchesNoName(name)
                ? Optional.empty()
                : lookUp(endLookups, () -> pooled.retryOnce(query))
                        .filter(worker -> !worker.isAlive() && worker.endedAt() >= since);
    }

    /**
     * A page of the workers that have ended at or after {@code since}, latest first. Only the first 10,000 matches are
     * counted and listed.
     *
     * @param search part of the name, case-insensitive; empty for all
     * @param page from 0
     * @throws WorkersUnavailableException if the database fails, or does not answer within 10 s
     */
    public Slice listEnded(String kind, String search, long since, int page, int size) {
        return matchesNoName(search)
                ? new Slice(0, 0, List.of())
                : lookUp(lookups, () -> queries.listEnded(kind, search, since, page, size));
    }

    /** What waits in the outbox, for all kinds. Fails as {@link #findEnded} does. */
    public List<Backlog> outboxBacklog() {
        return lookUp(lookups, new OutboxTable(database)::backlog);
    }

    /** The bodies of those messages that the store has. Fails as {@link #findEnded} does. */
    public Map<UUID, byte[]> findBodies(List<UUID> messages) {
        return messages.isEmpty() ? Map.of() : lookUp(lookups, () -> MessageTable.findBodies(database, messages));
    }

    /**
     * By roster, the ids of the dead letters whose JSON contains a text in any case. Fails as {@link #findEnded} does.
     */
    public Map<Integer, Set<UUID>> searchDeadLetters(String kind, String text) {
        return text.contains("\0")
                ? Map.of()
                : lookUp(lookups, () -> MessageTable.searchDeadLetters(database, kind, text));
    }

    /**
     * It uses the thread of the console's lookups. Keys and single ends have other threads, so no call waits for a
     * scan.
     */
    public DeadRowScanner deadRowScanner() {
        return new DeadRowScanner(database, lookups::execute, System::nanoTime);
    }

    /** It uses the thread of the console's lookups too, for one page at a time. */
    public ErasedRows erasedRows() {
        return new ErasedRows(database, lookups);
    }

    /** It shares the thread and the connection of single ends, whose queries are as short. */
    public StoredOutbox outboxLookups() {
        return new OutboxLookups(pooled, endLookups::execute);
    }

    /** The address of the store's connections. Fails as {@link #findEnded} does. */
    RouterCheck.Address address() {
        return lookUp(lookups, () -> database.query(RouterCheck.Address::of));
    }

    /** Whether no valid name can contain this text. A database may refuse such a text as a parameter. */
    private static boolean matchesNoName(String text) {
        return text.codePointCount(0, text.length()) > WorkerName.MAX_LENGTH || text.contains("\0");
    }

    static <T> T lookUp(LookupThread thread, Callable<T> query) {
        try {
            return thread.call(query);
        } catch (StoreException e) {
            throw new WorkersUnavailableException(String.valueOf(e.getMessage()), e);
        }
    }

    public void close() {
        lookups.close();
        endLookups.close();
    }
}
