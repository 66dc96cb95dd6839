package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.model.OutboxRow;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.engine.store.outbox.OutboxIndex.Entry;
import dev.dispatch.engine.store.outbox.OutboxIndex.Position;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One pass over an outbox that does not fit into a page, worker by worker. It takes the first rows of each worker, and jumps over the others in the index. So
 * its cost does not depend on the length of a backlog. Not thread-safe.
 */
final class OutboxSweep {

    /** It is cheaper to read fewer rows than this than to jump over them. */
    static final int FEW_ROWS = 32;

    /** The limit for one page, because calls wait for their save meanwhile. */
    static final int MAX_QUERIES = 64;

    /** How many rows a worker gets ahead of its place in the pass. All such workers fill at most half a page, so the pass goes on. */
    private static final int PREFERRED_ROWS = OutboxRelay.PAGE / 2 / MAX_QUERIES;

    private final LastRowsCache lastRows;
    private final WorkerBackoff backoff;

    /** The ids for the present page, each with the last rows of its worker. */
    private final Map<Long, LastRows> chosen = new HashMap<>();

    private long chosenBytes;
    private Position position = Position.START;
    private int windowSize = FEW_ROWS;

    /** Workers with only later rows wait for the next pass. Otherwise a steady stream of new names could keep this pass from ending. */
    private long lastId = Long.MAX_VALUE;

    private boolean isComplete;
    private long congestingRows;

    OutboxSweep(LastRowsCache lastRows, WorkerBackoff backoff) {
        this.lastRows = lastRows;
        this.backoff = backoff;
    }

    /** Whether this pass has met enough waiting rows that the next pass should be a sweep too. */
    boolean isCongested() {
        return congestingRows >= FEW_ROWS;
    }

    boolean isComplete() {
        return isComplete;
    }

    boolean isPageFull() {
        return chosen.size() >= OutboxRelay.PAGE || !hasRoom();
    }

    /** Reads the rows of the {@code first} workers, and then goes on with the pass. */
    List<PendingRow> nextPage(OutboxIndex index, Set<WorkerId> first, Predicate<WorkerId> isWanted, long now) {
        chosen.clear();
        chosenBytes = 0;
        for (WorkerId worker : first) {
            if (isWanted.test(worker) && !backoff.isWaiting(worker)) {
                chooseFromBacklog(index, worker, PREFERRED_ROWS, now);
            }
        }
        for (int window = 0; !isComplete && window < MAX_QUERIES && !isPageFull(); window++) {
            isComplete = !readWindow(index, isWanted, now);
        }
        if (!isComplete && lastId == Long.MAX_VALUE) {
            lastId = index.lastId();
        }
        return index.rows(chosen.keySet()).stream()
                .map(row -> row.before(
                        Objects.requireNonNull(chosen.get(row.receipt().id()))))
                .toList();
    }

    /** Chooses among the next entries of the index. Returns false at its end. */
    private boolean readWindow(OutboxIndex index, Predicate<WorkerId> isWanted, long now) {
        List<Entry> window = index.entries(position, windowSize);
        WorkerId cutOff =
                window.size() < windowSize ? null : window.get(windowSize - 1).worker();
        Map<WorkerId, List<Entry>> byWorker =
                window.stream().collect(Collectors.groupingBy(Entry::worker, LinkedHashMap::new, Collectors.toList()));
        for (List<Entry> entries : byWorker.values()) {
            WorkerId worker = entries.get(0).worker();
            long firstId = entries.get(0).id();
            int quota = isWanted.test(worker) && firstId <= lastId ? backoff.quota(worker, firstId, now) : 0;
            if (backoff.isWaiting(worker) || entries.get(0).operation().equals(OutboxRow.Operation.SEND.name())) {
                congestingRows += entries.size();
            }
            if (quota > 0 && worker.equals(cutOff)) {
                chooseFromBacklog(index, worker, quota, now);
            } else {
                choose(entries, quota, LastRows.NONE);
            }
            if (!hasRoom()) {
                position = Position.after(worker);
                return true;
            }
        }
        if (cutOff != null) {
            position = Position.after(cutOff);
            int complete =
                    window.size() - Objects.requireNonNull(byWorker.get(cutOff)).size();
            windowSize = Math.max(FEW_ROWS, Math.min(OutboxRelay.PAGE, 2 * complete));
        }
        return cutOff != null;
    }

    private void chooseFromBacklog(OutboxIndex index, WorkerId worker, int quota, long now) {
        List<Entry> entries = index.entries(Position.before(worker), quota + 1).stream()
                .filter(entry -> entry.worker().equals(worker))
                .toList();
        choose(entries, quota, entries.size() > quota ? lastRows.find(index, worker, now) : LastRows.NONE);
    }

    private void choose(List<Entry> entries, int quota, LastRows beyond) {
        LastRows last = entries.stream()
                .map(entry -> LastRows.of(entry.id(), entry.operation()))
                .reduce(beyond, LastRows::merge);
        for (int next = 0; next < Math.min(quota, entries.size()) && hasRoom(); next++) {
            chosen.put(entries.get(next).id(), last);
            chosenBytes += entries.get(next).bytes();
        }
    }

    private boolean hasRoom() {
        return chosenBytes < OutboxRelay.PAGE_BYTES;
    }
}
