package dev.dispatch.engine.store;

import dev.dispatch.engine.outbox.OutboxBacklog;
import dev.dispatch.engine.outbox.OutboxTable;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerName;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.sql.Database;
import dev.dispatch.engine.sql.StoreException;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Looks up what only the store knows: ended workers, and the backlog of the outbox. Thread-safe. */
public final class StoreReader {
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);

    private final Database database;
    private final WorkerQueries queries;
    private final boolean hasOutbox;

    /** Has at most one thread. So all lookups together need one connection, and they never join the transaction or tenant of a caller. */
    private final ExecutorService lookups;

    StoreReader(Database database, boolean hasOutbox) {
        this.database = database;
        this.queries = new WorkerQueries(database);
        this.hasOutbox = hasOutbox;
        CustomizableThreadFactory threads = new CustomizableThreadFactory("worker-store-lookup-");
        threads.setDaemon(true);
        this.lookups = new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), threads);
    }

    /**
     * The latest worker of a name, if it has ended at or after {@code since}.
     *
     * @throws WorkersUnavailableException if the database fails, or does not answer within 10 s
     */
    public Optional<WorkerSnapshot> findEnded(String kind, int roster, String name, long since) {
        return matchesNoName(name)
                ? Optional.empty()
                : lookUp(() -> queries.find(new RosterId(kind, roster), name))
                        .filter(worker -> !worker.isAlive() && worker.endedAt() >= since);
    }

    /**
     * A page of the workers that have ended at or after {@code since}, latest first. Only the first 10,000 matches are counted and listed.
     *
     * @param search part of the name, case-insensitive; empty for all
     * @param page from 0
     * @throws WorkersUnavailableException if the database fails, or does not answer within 10 s
     */
    public Roster.Slice listEnded(String kind, String search, long since, int page, int size) {
        return matchesNoName(search)
                ? new Roster.Slice(0, 0, List.of())
                : lookUp(() -> queries.listEnded(kind, search, since, page, size));
    }

    /** What waits in the outbox, for all kinds. Fails as {@link #findEnded} does. */
    public List<OutboxBacklog> outboxBacklog() {
        return hasOutbox ? lookUp(new OutboxTable(database)::backlog) : List.of();
    }

    /** Whether no valid name can contain this text. A database may refuse such a text as a parameter. */
    private static boolean matchesNoName(String text) {
        return text.codePointCount(0, text.length()) > WorkerName.MAX_LENGTH || text.contains("\0");
    }

    private <T> T lookUp(Callable<T> query) {
        Future<T> answer;
        try {
            answer = lookups.submit(query);
        } catch (RejectedExecutionException e) {
            throw new WorkersUnavailableException("The application has stopped", e);
        }
        try {
            return answer.get(LOOKUP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StoreException failure) {
                throw new WorkersUnavailableException(String.valueOf(failure.getMessage()), failure);
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new WorkersUnavailableException(
                    "%s did not answer within %s s".formatted(database.place, LOOKUP_TIMEOUT.toSeconds()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WorkersUnavailableException("Interrupted while waiting for the store", e);
        } finally {
            answer.cancel(false); // an interrupt would close the file of H2
        }
    }

    void close() {
        lookups.shutdown();
    }
}
