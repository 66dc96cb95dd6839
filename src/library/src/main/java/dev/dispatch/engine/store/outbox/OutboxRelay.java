package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.Mark;
import dev.dispatch.engine.model.NewWorker;
import dev.dispatch.engine.model.OutboxRow;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.store.save.Relay;
import dev.dispatch.engine.store.save.RosterRequests;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.roster.OutboxReceipt;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerLookupResult;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rows of the outbox to the rosters of this instance. The rows of one worker are applied in the order of their ids.
 * A row is deleted by the save that stores its effect. Not thread-safe: only the save loop calls it.
 */
public final class OutboxRelay implements Relay {

    public static final int PAGE = 500;

    /** A page ends with the row that exceeds this size. */
    static final int PAGE_BYTES = 4 << 20;

    /** How often to poll. A wake-up call is lost if its process ends right after the commit. */
    static final long POLL_MILLIS = 1_000;

    /** How soon applied rows are saved. A short turn has ended by then, so one save covers both the row and the turn. */
    static final long SAVE_MILLIS = 20;

    /** After a pass with this many workers, the relay is {@linkplain #isBusy busy}: it waits for their save, or it would read their rows again. */
    private static final int BUSY_WORKERS = 5;

    /**
     * How long the relay waits for busy rosters, for each worker of a page. Giving up too early is expensive: the rows count as waiting, so
     * a sweep reads and sends them again.
     */
    private static final long GRACE_MILLIS_PER_WORKER = 1;

    /** What the relay needs of a kind. */
    public interface Kind {

        /** Whether this instance may change rosters now. */
        boolean isWritable();

        long clusterTime();

        /** The size of a mailbox. */
        int maxMessages();

        /** Reserves memory for a row, and returns false if the heaps are full. */
        boolean reserve(long bytes);

        /** The command that gives a worker the state of a row. Null if this instance cannot compute the schedule; the row then waits. */
        WorkerCommand.@Nullable UpdateWorker replacement(WorkerSnapshot worker, NewWorker row);
    }

    /** Where the rows come from; see {@link OutboxCursor}. */
    public interface PageReader {

        /** Reads the next rows of some rosters. It may leave out those that exceed the quota of their worker. */
        OutboxPage read(Set<RosterId> rosters, WorkerBackoff backoff);

        /** See {@link Relay#prefer}. */
        default void prefer(Collection<WorkerId> workers) {}

        /** A cheap check, which spares an idle instance from asking its rosters for their marks. */
        default boolean mayHaveRows() {
            return true;
        }
    }

    /** Looks up the idempotency keys of a page. */
    public interface KeyReader {
        /** Returns those rows whose keys the store has. Each row must have a message with a key. */
        Set<OutboxReceipt> findRepeats(List<PendingRow> rows, long now);
    }

    private final PageReader pages;
    private final KeyReader keys;
    private final Map<String, Kind> kinds;
    private final InstantSource clock;
    private final RowChecker checker = new RowChecker();
    private final WorkerBackoff backoff = new WorkerBackoff();

    private long polledAt;
    private long passStartedAt;
    private boolean isInPass;
    private long progressedWorkers;
    private boolean hasWaitingRows;
    private volatile boolean isBusy;

    /** {@code kinds} may grow later. */
    public OutboxRelay(OutboxTable table, KeyReader keys, Map<String, Kind> kinds, InstantSource clock) {
        this(new OutboxCursor(table, clock), keys, kinds, clock);
    }

    public OutboxRelay(PageReader pages, KeyReader keys, Map<String, Kind> kinds, InstantSource clock) {
        this.pages = pages;
        this.keys = keys;
        this.kinds = kinds;
        this.clock = clock;
    }

    @Override
    public boolean isDue() {
        if (!hasWaitingRows && Math.abs(clock.millis() - polledAt) >= POLL_MILLIS) {
            hasWaitingRows = pages.mayHaveRows();
            polledAt = clock.millis();
        }
        return hasWaitingRows;
    }

    @Override
    public boolean isBusy() {
        return isBusy;
    }

    @Override
    public void prefer(Collection<WorkerId> workers) {
        pages.prefer(workers);
    }

    /**
     * Applies a page of rows, and returns the longest pause until the next step of the loop, in milliseconds.
     *
     * @param loaded the stored marks of the rosters of this instance
     */
    @Override
    public long apply(Map<RosterId, Mark> loaded, RosterRequests requests) {
        polledAt = clock.millis();
        hasWaitingRows = true;
        isBusy = false; // before the read, so that a row which commits after the read wakes the loop

        if (!isInPass) {
            passStartedAt = polledAt;
            progressedWorkers = 0;
        }
        Set<RosterId> writable = new HashSet<>(loaded.keySet());
        writable.removeIf(id -> !kinds.containsKey(id.kind()) || !kind(id).isWritable());
        OutboxPage page = writable.isEmpty() ? OutboxPage.of(List.of()) : pages.read(writable, backoff);

        Map<WorkerId, WorkerRows> workers = dueRows(page);
        Map<WorkerId, WorkerRows> rest = new LinkedHashMap<>(workers);
        Set<OutboxReceipt> repeats = findRepeats(page, workers.keySet());
        while (!rest.isEmpty()) {
            rest.keySet()
                    .removeIf(worker -> !writable.contains(worker.roster())
                            || !kind(worker.roster()).isWritable());
            applyNextRows(rest, repeats, loaded, requests);
            rest.values().removeIf(rows -> !rows.hasNext());
        }
        long now = clock.millis();
        workers.forEach((worker, rows) -> {
            backoff.record(worker, rows, kind(worker.roster()).maxMessages(), now);
            if (rows.hasProgressed() && !rows.waitsForMailbox()) { // a full mailbox is in no hurry
                progressedWorkers++;
            }
        });
        isInPass = page.rest() == OutboxPage.Rest.NEXT_PAGE;
        if (isInPass) {
            boolean isStuck = backoff.isFull() && workers.values().stream().noneMatch(WorkerRows::hasProgressed);
            return isStuck ? WorkerBackoff.RETRY_MILLIS : 0;
        }
        if (page.rest() != OutboxPage.Rest.BACKLOG) {
            backoff.endPass(passStartedAt, now);
        }
        isBusy = progressedWorkers >= BUSY_WORKERS;
        hasWaitingRows = isBusy || page.rest() != OutboxPage.Rest.NONE || !backoff.isEmpty();
        long pause = progressedWorkers > 0
                ? SAVE_MILLIS
                : page.rest() == OutboxPage.Rest.NEXT_PASS ? WorkerBackoff.RETRY_MILLIS : POLL_MILLIS;
        return Math.min(pause, backoff.untilPass(now));
    }

    private Map<WorkerId, WorkerRows> dueRows(OutboxPage page) {
        long now = clock.millis();
        Map<WorkerId, List<PendingRow>> all = page.rows().stream()
                .collect(Collectors.groupingBy(PendingRow::workerId, LinkedHashMap::new, Collectors.toList()));
        Map<WorkerId, WorkerRows> due = new LinkedHashMap<>();
        all.forEach((worker, rows) -> {
            int quota = backoff.quota(worker, rows.get(0).receipt().id(), now);
            if (quota > 0) {
                due.put(worker, new WorkerRows(rows.subList(0, Math.min(quota, rows.size()))));
            }
        });
        return due;
    }

    /** A roster refuses the rows if it is saved after this query, so no key can slip from the roster to the store unseen. */
    private Set<OutboxReceipt> findRepeats(OutboxPage page, Set<WorkerId> due) {
        List<PendingRow> withKeys = page.rows().stream()
                .filter(row -> row.message() != null && row.message().key() != null && due.contains(row.workerId()))
                .toList();
        return withKeys.isEmpty() ? Set.of() : keys.findRepeats(withKeys, clock.millis());
    }

    /** Sends one command to each roster, with the {@linkplain WorkerRows#next next rows} of its workers. */
    private void applyNextRows(
            Map<WorkerId, WorkerRows> workers,
            Set<OutboxReceipt> repeats,
            Map<RosterId, Mark> loaded,
            RosterRequests requests) {
        Map<WorkerId, WorkerLookupResult> present = findReplaced(workers, requests);
        long now = clock.millis();
        Map<RosterId, List<ApplyOutbox.Change>> changes = new TreeMap<>();
        workers.forEach((worker, rows) -> {
            WorkerSnapshot replaced =
                    present.getOrDefault(worker, WorkerLookupResult.UNKNOWN).worker();
            List<ApplyOutbox.Change> ofRoster = changes.computeIfAbsent(worker.roster(), id -> new ArrayList<>());
            OutboxReceipt previous = rows.previous();
            for (PendingRow row : rows.next()) {
                KeyCheck key = repeats.contains(row.receipt()) ? KeyCheck.STORED : KeyCheck.NONE;
                ofRoster.add(checker.check(kind(worker.roster()), row, previous, replaced, key));
                previous = row.receipt();
            }
        });
        Map<RosterId, long[]> answers = requests.submit(
                changes.keySet(),
                id -> new ApplyOutbox(
                        Objects.requireNonNull(loaded.get(id)),
                        Objects.requireNonNull(changes.get(id)),
                        kind(id).maxMessages(),
                        now,
                        kind(id).clusterTime()),
                GRACE_MILLIS_PER_WORKER * Math.min(workers.size(), PAGE));
        changes.forEach((id, some) -> {
            long[] results = answers.get(id); // null if the roster has not answered
            for (int index = 0; index < some.size(); index++) {
                WorkerRows rows =
                        Objects.requireNonNull(workers.get(some.get(index).row().workerId()));
                rows.record(
                        results == null
                                ? ApplyOutbox.Result.WAITING
                                : ApplyOutbox.Result.values()[(int) results[index]]);
            }
        });
    }

    /** Reads the workers whose next row is a put, because their new deadline depends on the present one. */
    private Map<WorkerId, WorkerLookupResult> findReplaced(Map<WorkerId, WorkerRows> workers, RosterRequests requests) {
        Map<WorkerId, WorkerRows> puts = new LinkedHashMap<>(workers);
        puts.values().removeIf(rows -> !rows.next().get(0).is(OutboxRow.Operation.PUT));
        return requests.<WorkerId, WorkerLookupResult>ask(
                        puts.keySet(),
                        worker -> new RosterRequests.Request<>(
                                worker.roster(), new RosterQuery.FindWorker(worker.name())))
                .given();
    }

    private Kind kind(RosterId roster) {
        return Objects.requireNonNull(kinds.get(roster.kind()));
    }
}
