package dev.dispatch.engine.outbox;

import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerLookupResult;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.Mark;
import dev.dispatch.engine.roster.application.NewWorker;
import dev.dispatch.engine.roster.application.NewWorkers;
import dev.dispatch.engine.roster.application.OutboxRow;
import dev.dispatch.engine.roster.application.WorkerRoster;
import dev.dispatch.engine.save.Relay;
import dev.dispatch.engine.save.RosterRequests;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the rows of the outbox to the rosters of this instance. The rows of one worker are applied in the order of their ids.
 * A row is deleted by the save that stores its effect. Not thread-safe: only the save loop calls it.
 *
 * <p>A row with a low id can commit late. So the relay keeps no offset, but reads from the beginning again; see {@link
 * OutboxCursor}.
 */
public final class OutboxRelay implements Relay {

    public static final int PAGE = 500;

    /** How often to poll. A wake-up call is lost if its process ends right after the commit. */
    private static final long POLL_MILLIS = 1_000;

    /** How soon a row is tried again whose worker was busy. */
    private static final long RETRY_MILLIS = 200;

    /** How soon applied rows are saved. A short turn has ended by then, so one save covers both the row and the turn. */
    private static final long SAVE_MILLIS = 20;

    private static final Logger log = LoggerFactory.getLogger(OutboxRelay.class);

    /** What the relay needs of a kind. */
    public interface Kind {

        /** Whether this instance may change rosters now. */
        boolean isWritable();

        /** The size of a mailbox. */
        default int maxMessages() {
            return 1_000;
        }

        /** The command that gives a worker the state of a row. Null if this instance cannot compute the schedule; the row then waits. */
        WorkerCommand.@Nullable UpdateWorker replacement(WorkerSnapshot worker, NewWorker row);
    }

    private record WorkerKey(RosterId roster, String worker) {}

    /** Reads the first rows of some rosters after an id; {@code expectsMany} says that the last page was full. */
    public interface PageReader {
        List<PendingRow> read(Set<RosterId> rosters, long after, boolean expectsMany);
    }

    private final PageReader pages;
    private final Map<String, Kind> kinds;
    private final InstantSource clock;

    private final OutboxCursor cursor = new OutboxCursor();
    private final Set<String> unknownOperations = new HashSet<>();

    private long polledAt;
    private boolean hasWaitingRows;
    private boolean isPageFull;

    /** {@code kinds} may grow later. */
    public OutboxRelay(OutboxTable table, Map<String, Kind> kinds, InstantSource clock) {
        this((rosters, after, expectsMany) -> table.readPage(rosters, after, PAGE, expectsMany), kinds, clock);
    }

    public OutboxRelay(PageReader pages, Map<String, Kind> kinds, InstantSource clock) {
        this.pages = pages;
        this.kinds = kinds;
        this.clock = clock;
    }

    /** Whether to look for rows although no commit has asked for it. */
    @Override
    public boolean isDue() {
        return hasWaitingRows || Math.abs(clock.millis() - polledAt) >= POLL_MILLIS;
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
        Set<RosterId> writable = new HashSet<>(loaded.keySet());
        writable.removeIf(id -> !kinds.containsKey(id.kind()) || !kind(id).isWritable());
        List<PendingRow> page = writable.isEmpty() ? List.of() : pages.read(writable, cursor.after(), isPageFull);
        isPageFull = page.size() == PAGE;
        Map<WorkerKey, Queue<PendingRow>> rows = new LinkedHashMap<>();
        page.forEach(row -> rows.computeIfAbsent(
                        new WorkerKey(row.roster(), row.worker().name()), name -> new ArrayDeque<>())
                .add(row));
        int applied = 0;
        while (!rows.isEmpty()) {
            rows.keySet()
                    .removeIf(name -> !writable.contains(name.roster())
                            || !kind(name.roster()).isWritable());
            applied += applyNextRowOfEachWorker(rows, loaded, requests);
        }
        if (isPageFull) {
            cursor.advance(page.get(PAGE - 1).receipt().id(), applied, PAGE - applied);
            return 0;
        }
        hasWaitingRows = applied < page.size() || cursor.after() != OutboxCursor.START;
        cursor.rewind();
        return applied > 0 ? SAVE_MILLIS : hasWaitingRows ? RETRY_MILLIS : POLL_MILLIS;
    }

    /** Applies and removes the first row of each name, and returns how many are applied. If a row must wait, it removes all rows of its name. */
    private int applyNextRowOfEachWorker(
            Map<WorkerKey, Queue<PendingRow>> rows, Map<RosterId, Mark> loaded, RosterRequests requests) {
        Map<WorkerKey, WorkerLookupResult> present = findReplaced(rows, requests);
        long now = clock.millis();
        Map<RosterId, List<ApplyOutbox.Change>> changes = new TreeMap<>();
        rows.forEach((name, queue) -> {
            WorkerSnapshot worker =
                    present.getOrDefault(name, WorkerLookupResult.UNKNOWN).worker();
            changes.computeIfAbsent(name.roster(), id -> new ArrayList<>()).add(change(queue.remove(), worker, now));
        });
        Map<RosterId, long[]> answers = requests.submit(
                changes.keySet(),
                id -> new ApplyOutbox(
                        Objects.requireNonNull(loaded.get(id)), Objects.requireNonNull(changes.get(id)), now));
        changes.forEach((id, some) -> {
            long[] refused = answers.get(id); // null if the roster has not answered
            for (ApplyOutbox.Change change : some) {
                if (refused == null
                        || LongStream.of(refused)
                                .anyMatch(row -> row == change.row().id())) {
                    rows.remove(new WorkerKey(id, change.row().name()));
                }
            }
        });
        int applied = rows.size();
        rows.values().removeIf(Queue::isEmpty);
        return applied;
    }

    /** Reads the workers whose next row is a put, because their new deadline depends on the present one. */
    private Map<WorkerKey, WorkerLookupResult> findReplaced(
            Map<WorkerKey, Queue<PendingRow>> rows, RosterRequests requests) {
        Map<WorkerKey, Queue<PendingRow>> puts = new LinkedHashMap<>(rows);
        puts.values().removeIf(queue -> !isPut(queue.element()));
        return requests.<WorkerKey, WorkerLookupResult>ask(
                        puts.keySet(),
                        name -> new RosterRequests.Request<>(name.roster(), new RosterQuery.FindWorker(name.worker())))
                .given();
    }

    private static boolean isPut(PendingRow row) {
        return row.operation().equals(OutboxRow.Operation.PUT.name());
    }

    private ApplyOutbox.Change change(PendingRow row, @Nullable WorkerSnapshot replaced, long now) {
        int put = replaced == null ? 1 : WorkerRoster.UpdateResult.MADE.ordinal();
        return new ApplyOutbox.Change(
                row.receipt(), command(row, replaced, now), isPut(row) ? put : ApplyOutbox.ANY, row.isFollowed());
    }

    /** Null if this instance cannot apply the row. */
    private @Nullable RosterCommand<Integer> command(PendingRow row, @Nullable WorkerSnapshot replaced, long now) {
        Optional<OutboxRow.Operation> operation = OutboxRow.Operation.named(row.operation());
        if (operation.isEmpty()) {
            if (unknownOperations.add(row.operation())) {
                log.warn(
                        "dispatch_outbox has the operation {}, which this version does not know, first for {} ({}); "
                                + "such workers wait until a newer version runs, or until you delete these rows",
                        row.operation(),
                        row.worker().name(),
                        row.roster().kind());
            }
            return null;
        }
        UUID id = UUID.randomUUID();
        WorkerSelection named = WorkerSelection.named(List.of(row.worker().name()));
        return switch (operation.get()) {
            case ENLIST, PUT ->
                replaced != null
                        ? kind(row.roster()).replacement(replaced, row.worker())
                        : new WorkerCommand.EnlistWorkers(id, NewWorkers.of(List.of(row.worker())), row.enlistAt());
            case SEND -> null;
            case RUN -> new WorkerCommand.ControlWorkers(id, named, WorkerRoster.Control.RUN, now);
            case TERMINATE -> new RosterCommand.Terminate(id, named, now);
        };
    }

    private Kind kind(RosterId roster) {
        return Objects.requireNonNull(kinds.get(roster.kind()));
    }
}
