package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.protocol.UpdateCommand;
import dev.dispatch.engine.cluster.shards.ShardRequests;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.common.WorkerId;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.save.OutboxReceipt;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.WorkerLookupResult;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.outbox.OutboxPage.Rest;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rows of the outbox to the shards of this instance. The rows of one worker are applied in the order of
 * their ids. A row is deleted by the save that stores its effect. The relay finds rows in two ways:
 *
 * <ul>
 *   <li>When a wake-up call names workers, the relay reads their rows at once. So these rows do not wait behind the
 *       backlog of other workers.
 *   <li>A pass over the whole outbox finds all other rows: those of a fan-out, of a lost wake-up call, or of a worker
 *       that had to wait.
 * </ul>
 *
 * <p>Only the commit loop calls it, between two saves, except for {@link #requestPass}. The loop passes the
 * {@code loaded} shards that may be changed, each with the version of its last save. The methods that apply rows return
 * how long their save may wait. Times are in milliseconds.
 *
 * <p>A wake-up call does not carry the rows, because a late call could then apply a row again.
 */
public final class OutboxRelay {

    public static final int PAGE = 500;

    /** How often to poll. A wake-up call is lost if its process ends right after the commit. */
    static final long POLL_MILLIS = 1_000;

    /**
     * How soon applied rows are saved. The outbox keeps them meanwhile, so many rows and their short turns can share a
     * save.
     */
    private static final long SAVE_MILLIS = 200;

    /**
     * The same for a worker that gets rows often. Each wake-up call reads its applied rows again, until a save deletes
     * them.
     */
    private static final long EARLY_SAVE_MILLIS = 20;

    /** How long the relay waits for busy shards, for each worker of a page. The wait is its back pressure. */
    private static final long GRACE_MILLIS_PER_WORKER = 1;

    /** Rows stay in memory while their answer is late. Beyond this size, further late rows count as refused. */
    private static final long MAX_LATE_BYTES = 2L * OutboxPage.MAX_BYTES;

    /** What the relay needs of a kind. */
    public interface Kind {

        /** Whether this instance may change shards now. */
        boolean isWritable();

        long clusterTime();

        /** The size of a mailbox. */
        int maxMessages();

        /** Reserves memory for a row, and returns false if the heaps are full. */
        boolean reserveForRow(long bytes);

        /**
         * The command that gives a worker the state of a row. Null if this instance cannot compute the schedule; the
         * row then waits.
         */
        UpdateCommand.@Nullable UpdateWorker replacement(WorkerSnapshot worker, NewWorker row);
    }

    /** Where the rows come from. */
    public interface PageReader {

        /** Reads the first rows of these workers. */
        OutboxPage readWorkers(Set<WorkerId> workers);

        /** Reads the next page of a pass. It may leave out the rows that exceed the quota of their worker. */
        OutboxPage readPass(Set<ShardId> shards, WorkerBackoff backoff);
    }

    /** Looks up the idempotency keys of a page. */
    public interface KeyReader {
        /** Returns those rows that repeat a key of the store. Each row must have a message with a key. */
        Set<OutboxReceipt> findRepeats(List<PendingRow> rows, long now);
    }

    private final PageReader pages;
    private final KeyReader keys;
    private final Map<String, ? extends Kind> kinds;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final RowChecker checker;
    private final WorkerBackoff backoff;
    private final List<SentRows> late = new ArrayList<>();

    private boolean isInPass;
    private boolean hasPassProgressed;
    private volatile boolean needsPass;

    /** {@code kinds} may grow later. */
    public OutboxRelay(
            PageReader pages,
            KeyReader keys,
            Map<String, ? extends Kind> kinds,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.pages = pages;
        this.keys = keys;
        this.kinds = kinds;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.checker = new RowChecker(nanoTime);
        this.backoff = new WorkerBackoff(nanoTime);
    }

    /** Applies the rows of workers that wake-up calls have named. A pass finds the rows that remain. */
    public long applyWorkers(Set<WorkerId> named, Map<ShardId, ShardVersion> loaded, ShardRequests requests) {
        Set<ShardId> writable = writable(loaded);
        Set<WorkerId> due = new HashSet<>(named);
        due.removeIf(backoff::isWaiting);
        boolean lacksShard = due.removeIf(worker -> !writable.contains(worker.shard()));
        OutboxPage page = due.isEmpty() ? OutboxPage.of(List.of()) : pages.readWorkers(due);
        Map<WorkerId, WorkerRows> workers = apply(page, loaded, requests);
        // A repeat is no sign of trouble here, because no save may have come between the two reads
        workers.forEach((worker, rows) -> {
            if (rows.waiting() != null) {
                recordTry(worker, rows);
            }
        });
        if (lacksShard || page.rest() != Rest.NONE) {
            needsPass = true;
        }
        return workers.values().stream().anyMatch(WorkerRows::hasRepeats) ? EARLY_SAVE_MILLIS : SAVE_MILLIS;
    }

    /** Makes a pass over the whole outbox due. Any thread may call it. */
    public void requestPass() {
        backoff.setStuck(false);
        needsPass = true;
    }

    /** The time until the next page of a pass is due. */
    public long untilPass() {
        return needsPass || isInPass ? backoff.untilPage() : backoff.untilPass();
    }

    /**
     * Applies the next page of a pass. A save must come first, so that the page has no rows which are applied already.
     */
    public long continuePass(Map<ShardId, ShardVersion> loaded, ShardRequests requests) {
        if (!isInPass) {
            isInPass = true;
            needsPass = false; // before the read, so that a fan-out which commits after the read gets another pass
            backoff.beginPass();
            hasPassProgressed = false;
        }
        collectLate(loaded);
        OutboxPage page = pages.readPass(writable(loaded), backoff);
        Map<WorkerId, WorkerRows> workers = apply(page, loaded, requests);
        recordInPass(workers);
        isInPass = page.rest() == Rest.NEXT_PAGE;
        boolean isStuck = isInPass
                ? backoff.isFull() && workers.values().stream().noneMatch(WorkerRows::hasProgressed)
                : !hasPassProgressed;
        backoff.setStuck(isStuck);
        if (!isInPass) {
            backoff.endPass();
        }
        if (page.rest() == Rest.NEXT_PASS) {
            needsPass = true;
        }
        return hasPassProgressed ? SAVE_MILLIS : POLL_MILLIS;
    }

    private void collectLate(Map<ShardId, ShardVersion> loaded) {
        for (Iterator<SentRows> each = late.iterator(); each.hasNext(); ) {
            SentRows sent = each.next();
            needsPass = true; // this pass may skip the late workers
            if (sent.collect()) {
                recordInPass(sent.workers);
            }
            if (sent.isSettled(loaded.get(sent.shard), nanoTime.getAsLong())) {
                backoff.late.removeAll(sent.workers.keySet());
                each.remove();
            }
        }
    }

    private void recordInPass(Map<WorkerId, WorkerRows> workers) {
        workers.forEach(this::recordTry);
        // A full mailbox is in no hurry
        hasPassProgressed |=
                workers.values().stream().anyMatch(rows -> rows.hasProgressed() && !rows.waitsForMailbox());
    }

    private Set<ShardId> writable(Map<ShardId, ShardVersion> loaded) {
        return loaded.keySet().stream()
                .filter(id -> kinds.containsKey(id.kind()) && kind(id).isWritable())
                .collect(Collectors.toSet());
    }

    private void recordTry(WorkerId worker, WorkerRows rows) {
        backoff.record(worker, rows, kind(worker.shard()).maxMessages());
        if (rows.waitsForMailbox()) {
            checker.checkWait(worker, backoff.waitedFor(worker));
        }
    }

    /** Returns how far each worker has come, unless its answer is late. */
    private Map<WorkerId, WorkerRows> apply(
            OutboxPage page, Map<ShardId, ShardVersion> loaded, ShardRequests requests) {
        Map<WorkerId, WorkerRows> workers = dueRows(page);
        Map<WorkerId, WorkerRows> rest = new LinkedHashMap<>(workers);
        Set<OutboxReceipt> repeats = findRepeats(page, workers.keySet());
        while (!rest.isEmpty()) {
            rest.keySet().removeIf(worker -> !kind(worker.shard()).isWritable());
            applyNextRows(rest, repeats, loaded, requests);
            rest.values().removeIf(rows -> !rows.hasNext());
            rest.keySet().removeAll(backoff.late);
        }
        workers.keySet().removeAll(backoff.late);
        return workers;
    }

    private Map<WorkerId, WorkerRows> dueRows(OutboxPage page) {
        Map<WorkerId, List<PendingRow>> all = page.rows().stream()
                .collect(Collectors.groupingBy(PendingRow::workerId, LinkedHashMap::new, Collectors.toList()));
        Map<WorkerId, WorkerRows> due = new LinkedHashMap<>();
        all.forEach((worker, rows) -> {
            int quota = backoff.quota(worker, rows.getFirst().receipt().id());
            if (quota > 0) {
                due.put(worker, new WorkerRows(rows.subList(0, Math.min(quota, rows.size()))));
            }
        });
        return due;
    }

    /**
     * A shard refuses the rows if it is saved after this query, so no key can slip from the shard to the store unseen.
     */
    private Set<OutboxReceipt> findRepeats(OutboxPage page, Set<WorkerId> due) {
        List<PendingRow> withKeys = page.rows().stream()
                .filter(row -> row.message() != null && row.message().key() != null && due.contains(row.workerId()))
                .toList();
        return withKeys.isEmpty() ? Set.of() : keys.findRepeats(withKeys, clock.millis());
    }

    /** Sends one command to each shard, with the {@linkplain WorkerRows#next next rows} of its workers. */
    private void applyNextRows(
            Map<WorkerId, WorkerRows> workers,
            Set<OutboxReceipt> repeats,
            Map<ShardId, ShardVersion> loaded,
            ShardRequests requests) {
        Map<WorkerId, WorkerLookupResult> present = findReplaced(workers, requests);
        Map<ShardId, List<ApplyOutbox.Change>> changes = new TreeMap<>();
        workers.forEach((worker, rows) -> {
            WorkerSnapshot replaced =
                    present.getOrDefault(worker, WorkerLookupResult.UNKNOWN).worker();
            List<ApplyOutbox.Change> ofShard = changes.computeIfAbsent(worker.shard(), id -> new ArrayList<>());
            OutboxReceipt previous = rows.previous();
            for (PendingRow row : rows.next()) {
                KeyCheck key = repeats.contains(row.receipt()) ? KeyCheck.STORED : KeyCheck.NONE;
                ofShard.add(checker.check(kind(worker.shard()), row, previous, replaced, key));
                previous = row.receipt();
            }
        });
        // Read the clock after the checks. Otherwise a put that is due at once could have a later deadline
        long now = clock.millis();
        Map<ShardId, ApplyOutbox> commands = new TreeMap<>();
        changes.forEach((id, some) -> {
            ShardVersion from = Objects.requireNonNull(loaded.get(id));
            commands.put(id, new ApplyOutbox(from, some, kind(id).maxMessages(), now, kind(id).clusterTime()));
        });
        send(commands, workers, requests);
    }

    private void send(Map<ShardId, ApplyOutbox> commands, Map<WorkerId, WorkerRows> workers, ShardRequests requests) {
        long graceMillis = GRACE_MILLIS_PER_WORKER * Math.min(workers.size(), PAGE);
        long now = nanoTime.getAsLong();
        requests.submitOnce(commands, graceMillis).forEach((id, answer) -> {
            SentRows sent = new SentRows(id, Objects.requireNonNull(commands.get(id)), workers, answer, now);
            if (!sent.collect()) {
                keepLate(sent);
            }
        });
    }

    private void keepLate(SentRows sent) {
        if (late.stream().mapToLong(each -> each.bytes).sum() < MAX_LATE_BYTES) {
            late.add(sent);
            backoff.late.addAll(sent.workers.keySet());
        } else {
            sent.giveUp();
        }
        needsPass = true;
    }

    /** Reads the workers whose next row is a put, because their new deadline depends on the present one. */
    private Map<WorkerId, WorkerLookupResult> findReplaced(Map<WorkerId, WorkerRows> workers, ShardRequests requests) {
        Map<WorkerId, WorkerRows> puts = new LinkedHashMap<>(workers);
        puts.values().removeIf(rows -> !rows.next().getFirst().is(OutboxRow.Operation.PUT));
        return requests.<WorkerId, WorkerLookupResult>ask(
                        puts.keySet(),
                        worker -> new ShardRequests.Request<>(worker.shard(), new ShardQuery.FindWorker(worker.name())))
                .given();
    }

    private Kind kind(ShardId shard) {
        return Objects.requireNonNull(kinds.get(shard.kind()));
    }
}
