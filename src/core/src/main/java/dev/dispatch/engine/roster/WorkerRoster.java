package dev.dispatch.engine.roster;

import dev.dispatch.engine.history.Activity;
import dev.dispatch.engine.history.History;
import dev.dispatch.engine.history.Survey;
import dev.dispatch.engine.roster.Exchange.Answer;
import dev.dispatch.engine.roster.Exchange.Request;
import dev.dispatch.engine.roster.Exchange.Watcher;
import dev.dispatch.engine.roster.Result.Outcome;
import dev.dispatch.engine.roster.WorkerEntry.Attempt;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.table.BoundedLog;
import dev.dispatch.engine.table.DeadlineIndex;
import dev.dispatch.engine.table.NameIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A roster of an application, whose turns run once: begins and ends attempts, and changes workers between two turns. One attempt of a name runs
 * at a time, also across workers of the same name.
 */
public final class WorkerRoster extends Roster {
    /** How soon a worker is looked at again that waits for a namesake, another suspect or the store. */
    private static final long RECHECK_MILLIS = 50;

    /** An exchange looks past so many workers that wait for the store. The store saves the oldest changes first. */
    private static final int MAX_UNSAVED_SKIPPED = 1_000;

    private static final long HOLD_MILLIS = 1_000;

    /** The longest wait of a turn for rows of the outbox, such as while the database is away. */
    private static final long OUTBOX_MILLIS = 60_000;

    private static final long UNTIL_FIRST_HOME = NEVER - 1;

    /** The turns of a worker are saved at most once in this period. */
    public static final long MERGED_TURNS_MILLIS = 30_000;

    /** The heap for one copy of a worker that has taken a turn, without its name and state, and for a trace or a failure. */
    private static final int WORKER_BYTES = 170;

    private static final int ENTRY_BYTES = 150;

    private static final int ENDS_BYTES = 24_000;

    private final EntryColumns workers;
    private final Home home;

    /** The workers that have ended last. A store has the earlier ones. */
    private final BoundedLog<WorkerSnapshot> ends = new BoundedLog<>(ENDS_BYTES, WorkerRoster::bytesOfEnd);

    private Activity activity = new Activity();

    /** The running attempts of workers that were terminated, by name. */
    private final Map<String, Attempt> orphans = new TreeMap<>();

    /** The traces of workers that have not completed a turn yet, by name. Best effort: a merge and a cold start lose them. */
    private final Map<String, String> traces = new TreeMap<>();

    /** The first token of the latest exchange, by process. An earlier one can arrive later, and must change nothing. */
    private final Map<UUID, Long> exchanges = new TreeMap<>();

    /** The processes that have announced a graceful stop; see {@link Exchange#isStopping}. */
    private final Set<UUID> stopping = new TreeSet<>();

    /** The rows of the outbox that are applied and may not be deleted yet, each with the position after its effect. */
    private final Map<Receipt, Long> receipts = new LinkedHashMap<>();

    /** The rows that the outbox had at the load. Only {@link #refreshed} needs them, so the first home drops them. */
    private final List<Receipt> awaited = new ArrayList<>();

    /** As the latest {@link Request} said. */
    private boolean isOutnumbered;

    /**
     * True from a merge until the next exchange of the home. A merge can bring back attempts whose process has already reported their end,
     * and never will again. So the home then ends all attempts but its own.
     */
    private boolean isMerged;

    private Lineage lineage = Lineage.NONE;

    /** The link to the process in which this object lives. No copy has it, and no change depends on it. */
    private static final class Home {
        @Nullable
        Watcher watcher;

        long announced;
        boolean awaitsSave;

        void announce(long dueAt) {
            if (dueAt < announced && watcher != null) {
                announced = dueAt;
                watcher.dueAt(dueAt);
            }
        }

        void withdraw(@Nullable Attempt attempt) {
            if (attempt != null && watcher != null) {
                watcher.withdrawn(attempt.token());
            }
        }

        void release() {
            if (watcher != null) {
                watcher.replaced();
            }
            watcher = null;
        }
    }

    /** A number of workers, how many of them are failing and paused, and the heap for one copy of their rosters. */
    public record Count(long workers, long failing, long paused, long bytes) {
        public static final Count NONE = new Count(0, 0, 0, 0);

        public Count plus(Count other) {
            return new Count(
                    workers + other.workers, failing + other.failing, paused + other.paused, bytes + other.bytes);
        }
    }

    /**
     * What a copy has besides its {@link RosterSnapshot}.
     *
     * @param unlisted a bit for each of the entries; see {@link #listRest}
     * @param orphans the names of terminated workers of which an attempt still runs
     * @param traced the names of workers that have one of the {@code traces}
     * @param processes those that exchange with the roster, with the first token of the latest {@code exchanges}
     */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record Extras(
            WorkerEntry[] entries,
            long[] unlisted,
            String[] orphans,
            Attempt[] attempts,
            String[] traced,
            String[] traces,
            UUID[] processes,
            long[] exchanges,
            List<UUID> stopping,
            Receipt[] receipts,
            long[] positions,
            List<Receipt> awaited,
            boolean isOutnumbered,
            boolean isMerged,
            long[] terms,
            long answersSince,
            boolean isStale,
            List<WorkerSnapshot> ends,
            int[] activity) {}

    public WorkerRoster() {
        this(new Home());
    }

    private WorkerRoster(Home home) {
        this(home, new EntryColumns(home::announce));
    }

    private WorkerRoster(Home home, EntryColumns workers) {
        super(workers, Tombstones.Hashed::new);
        this.home = home;
        this.workers = workers;
    }

    /** See {@link #listChangesFrom}. */
    public static WorkerRoster stored(long position) {
        WorkerRoster roster = new WorkerRoster();
        roster.listChangesFrom(position);
        return roster;
    }

    /** Restores a copy, whose arrays become part of the roster. */
    public static WorkerRoster of(RosterSnapshot snapshot, Extras extras) {
        WorkerRoster restored = new WorkerRoster();
        restored.load(snapshot);
        restored.isOutnumbered = extras.isOutnumbered();
        restored.isMerged = extras.isMerged();
        restored.stopping.addAll(extras.stopping());
        restored.awaited.addAll(extras.awaited());
        restored.lineage = new Lineage(extras.terms(), extras.answersSince(), extras.isStale());
        extras.ends().forEach(restored.ends::add);
        restored.activity = new Activity(extras.activity());
        restored.workers.loadEntries(extras.entries());
        restored.workers.unlisted.or(BitSet.valueOf(extras.unlisted()));
        for (int i = 0; i < extras.orphans().length; i++) {
            restored.orphans.put(extras.orphans()[i], extras.attempts()[i]);
        }
        for (int i = 0; i < extras.traced().length; i++) {
            restored.traces.put(extras.traced()[i], extras.traces()[i]);
        }
        for (int i = 0; i < extras.processes().length; i++) {
            restored.exchanges.put(extras.processes()[i], extras.exchanges()[i]);
        }
        for (int i = 0; i < extras.receipts().length; i++) {
            restored.receipts.put(extras.receipts()[i], extras.positions()[i]);
        }
        return restored;
    }

    public Extras extras() {
        return new Extras(
                workers.entries(),
                workers.unlisted.toLongArray(),
                orphans.keySet().toArray(String[]::new),
                orphans.values().toArray(Attempt[]::new),
                traces.keySet().toArray(String[]::new),
                traces.values().toArray(String[]::new),
                exchanges.keySet().toArray(UUID[]::new),
                exchanges.values().stream().mapToLong(Long::longValue).toArray(),
                List.copyOf(stopping),
                receipts.keySet().toArray(Receipt[]::new),
                receipts.values().stream().mapToLong(Long::longValue).toArray(),
                List.copyOf(awaited),
                isOutnumbered,
                isMerged,
                lineage.terms(),
                lineage.answersSince(),
                lineage.isStale(),
                ends.items(),
                activity.rows());
    }

    @Override
    protected Roster empty() {
        return new WorkerRoster();
    }

    /** Notes the term in which the next changes are made; an earlier one changes nothing. */
    public void enter(long term) {
        lineage = lineage.entered(term);
    }

    /**
     * Whether this roster can deduplicate a command that was first sent in this term. A load loses answers, and a merge can lose changes.
     */
    public boolean remembers(long term) {
        // A merge of equal terms counts from the next term on. Until then, all retries would fail
        return term >= Math.min(lineage.answersSince(), lineage.term());
    }

    @Override
    public long earliestTerm() {
        return lineage.earliestTerm();
    }

    @Override
    public boolean isStale() {
        return lineage.isStale();
    }

    /** Has a roster of a term up to this one count as {@linkplain #isStale stale}. */
    public void retire(long term) {
        if (lineage.term() != 0 && lineage.term() <= term) {
            lineage = lineage.plus(lineage, true);
            home.release();
        }
    }

    /** The store may be ahead. Unless this copy is known to be stale, it keeps the workers that the store lacks, such as rejected ones. */
    @Override
    public void adopt() {
        if (changes != null && lineage.term() != 0 && !isStale()) {
            for (int slot = 0; slot < workers.size(); slot++) {
                changes.add(workers.name[slot], null, workers.size());
            }
        }
        retire(lineage.term());
    }

    /**
     * Of two terms, the later one has the last word. If its roster has gone on from the other one, that has nothing to add. Else it was
     * loaded from the store, and gets the workers that it has not changed since.
     */
    @Override
    protected Roster mergedWith(Roster roster) {
        WorkerRoster other = (WorkerRoster) roster;
        home.release();
        if (lineage.continues(other.lineage)) {
            return this;
        }
        if (other.lineage.continues(lineage)) {
            WorkerRoster copy = of(other.snapshot(), other.extras());
            copy.isMerged = true;
            return copy;
        }
        long ahead = lineage.term() - other.lineage.term();
        return ahead == 0
                ? plus(other, isStale() || other.isStale())
                : ahead > 0 ? plus(other.newsFor(this), isStale()) : other.plus(newsFor(other), other.isStale());
    }

    @Override
    public Roster refreshed(Roster loaded) {
        WorkerRoster stored = (WorkerRoster) loaded;
        WorkerRoster merged = stored.plus(newsFor(stored), false);
        // The stale copy may have the later state. The next save deletes the rows that it has applied
        stored.awaited.stream().filter(row -> !merged.receipts.containsKey(row)).forEach(merged::awaitOutbox);
        return merged;
    }

    private WorkerRoster plus(WorkerRoster other, boolean isStale) {
        WorkerRoster merged = (WorkerRoster) super.mergedWith(other);
        merged.lineage = lineage.plus(other.lineage, isStale);

        Stream.concat(ends.items().stream(), other.ends.items().stream())
                .distinct()
                .sorted(Comparator.comparingLong(WorkerSnapshot::endedAt).thenComparing(WorkerSnapshot::name))
                .forEach(merged.ends::add);
        return merged;
    }

    /** A copy without the workers that a later roster has changed since, or has ended so long ago that no tombstone is left. */
    private WorkerRoster newsFor(WorkerRoster later) {
        Predicate<String> isUnsaved = changes == null ? name -> true : changes.listed();
        Predicate<String> isOutdated = name -> {
            int slot = later.workers.find(name);
            return slot == NameIndex.ABSENT
                    ? workers.find(name) != NameIndex.ABSENT && !isUnsaved.test(name)
                    : later.workers.entry(slot).term() > lineage.term();
        };
        WorkerRoster news = of(snapshot(), extras());
        news.forget(isOutdated, later);
        news.receipts.keySet().removeIf(row -> isOutdated.test(row.name()));
        return news;
    }

    @Override
    protected void beforeTermination(int slot, long now) {
        keepWait(slot, now);
        traces.remove(workers.name[slot]);
        Attempt attempt = workers.entry(slot).attempt();
        if (attempt != null) {
            orphans.put(workers.name[slot], attempt);
            home.withdraw(attempt);
        }
    }

    /** Tombstones do not tell how a worker has ended. */
    @Override
    void bury(WorkerSnapshot ended) {
        ends.add(ended);
        super.bury(ended.ended(Tombstone.Cause.TERMINATED, ended.endedAt()));
    }

    /** The workers that have ended last, the oldest first, of which a part of the name matches. */
    public List<WorkerSnapshot> ends(String search) {
        WorkerQuery query = new WorkerQuery(search, WorkerOrder.NAME, false, null);
        return ends.items().stream()
                .filter(ended -> query.matches(ended.name()))
                .toList();
    }

    public Survey survey(long now) {
        return workers.survey(new Activity(activity.rows()), now);
    }

    @Override
    protected void addMerged(Roster side) {
        WorkerRoster other = (WorkerRoster) side;
        activity.merge(other.activity);
        stopping.addAll(other.stopping);
        isMerged = true;
        other.exchanges.forEach((process, token) -> exchanges.merge(process, token, Math::max));
        other.receipts.forEach((receipt, position) -> receipts.merge(receipt, position, Math::max));
        other.orphans.forEach((name, attempt) ->
                orphans.merge(name, attempt, BinaryOperator.maxBy(Comparator.comparingLong(Attempt::token))));
    }

    @Override
    public long nextDueAt() {
        if (workers.size() == 0) {
            return super.nextDueAt();
        }
        return Arrays.stream(isMerged ? workers.running() : new int[0])
                .mapToLong(slot -> workers.nextTurnAt[slot])
                .reduce(workers.deadlines.earliest(), Math::min);
    }

    @Override
    public boolean isServedBy(UUID member) {
        return isAt(member) && home.watcher != null;
    }

    /** Enlists workers whose name is free, and returns how many. A repeated command changes nothing and returns the same. */
    public int enlist(UUID command, Results newcomers, long now) {
        Map<String, Result> byName = new LinkedHashMap<>();
        newcomers.forEach(each -> byName.putIfAbsent(each.name(), each));
        if (Objects.requireNonNullElse(processed.answerTo(command, now), 0) > 0) {
            byName.keySet().forEach(name -> confirm(workers.find(name)));
        }
        return enlist(command, byName.keySet(), now, (name, at) -> {
            Result given = Objects.requireNonNull(byName.get(name));
            if (given.trace() != null) {
                traces.put(name, given.trace());
            }
            WorkerEntry first = new WorkerEntry(Objects.requireNonNull(given.state()), given.next(), now)
                    .changedIn(lineage.term(), null);
            return new WorkerSnapshot(name, first, at, 0, given.next().at(), 0, null);
        });
    }

    /**
     * Applies a row of the outbox once, and returns whether it is applied, now or before.
     *
     * @param from {@link UnsavedChanges#from} before the row was read. After a later save, the row may be deleted, and its receipt forgotten
     * @param change returns false if the row must wait
     * @param isFollowed whether another row of this name comes next, for which the next turn waits
     */
    public boolean apply(Receipt row, long from, BooleanSupplier change, boolean isFollowed, long now) {
        if (changes == null || changes.start() != from) {
            return false;
        }
        boolean wasApplied = receipts.containsKey(row);
        boolean isDone = wasApplied || change.getAsBoolean();
        if (isDone && !wasApplied) {
            changes.add(row.name(), null, workers.size()); // also if nothing has changed: the store may lack the reason
            receipts.put(row, changes.end());
        }

        holdForOutbox(row.name(), isDone && !isFollowed ? 0 : now + OUTBOX_MILLIS);
        return isDone;
    }

    /** Holds the turn of a loaded worker until its rows of the outbox are applied, which may end it. */
    public void awaitOutbox(Receipt row) {
        awaited.add(row);
        holdForOutbox(row.name(), UNTIL_FIRST_HOME);
    }

    /** The wait for the outbox begins when turns could: the cluster may have had too few instances since the load. */
    private void limitHolds(long now) {
        awaited.clear();
        for (int slot = 0; slot < workers.size(); slot++) {
            if (workers.entry(slot).holds().outbox() == UNTIL_FIRST_HOME) {
                holdForOutbox(workers.name[slot], now + OUTBOX_MILLIS);
            }
        }
    }

    private void holdForOutbox(String name, long until) {
        int slot = workers.find(name);
        if (slot != NameIndex.ABSENT) {
            WorkerEntry entry = workers.entry(slot);
            workers.set(slot, entry.held(entry.holds().forOutbox(until)));
        }
    }

    /** With receipts, lists all changes: a worker is saved in its present state, which has the effects of all its rows. */
    @Override
    public UnsavedChanges unsaved(int limit) {
        if (limit == 0 || receipts.isEmpty()) {
            return super.unsaved(limit);
        }
        UnsavedChanges all = super.unsaved(Integer.MAX_VALUE);
        return all.with(all.workers(), List.copyOf(receipts.keySet()));
    }

    @Override
    public boolean markSaved(UUID member, long position, boolean all) {
        boolean advances = changes != null && position > changes.start();
        boolean isRecorded = super.markSaved(member, position, all);
        if (isRecorded && advances) {
            receipts.values().removeIf(applied -> applied <= position);
            home.announce(home.awaitsSave ? workers.deadlines.earliest() : NEVER);
        }
        return isRecorded;
    }

    /** Lists the turns that were left out because of {@link #MERGED_TURNS_MILLIS}, and returns the position after them. */
    public long listRest() {
        ChangeLog log = Objects.requireNonNull(changes);
        workers.unlisted.stream().forEach(slot -> log.add(workers.name[slot], null, workers.size()));
        workers.unlisted.clear();
        return log.end();
    }

    /** Estimates the heap for one copy of a worker. */
    public static long bytes(String name, byte[] state) {
        return (long) WORKER_BYTES + name.length() + state.length;
    }

    private static long bytesOfEnd(WorkerSnapshot ended) {
        WorkerEntry entry = WorkerEntry.of(ended);
        return ENTRY_BYTES
                + bytes(ended.name(), entry.state())
                + (entry.failure() == null ? 0 : entry.failure().message().length())
                + (long) History.LINE_BYTES * Math.max(0, History.length(entry.history()) - 1);
    }

    public Count count() {
        long failing = 0;
        long paused = 0;
        long bytes = rememberedBytes()
                + ends.bytes()
                + (long) ENTRY_BYTES * traces.size()
                + (long) History.LINE_BYTES * workers.earlierLines();
        for (int slot = 0; slot < workers.size(); slot++) {
            WorkerEntry entry = workers.entry(slot);
            failing += entry.isFailing() ? 1 : 0;
            paused += entry.paused() ? 1 : 0;
            bytes += bytes(workers.name[slot], entry.state());
            bytes += entry.failure() == null
                    ? 0
                    : ENTRY_BYTES + entry.failure().message().length();
        }
        return new Count(workers.size(), failing, paused, bytes);
    }

    /** What came of a change of a worker. Unless it is made, the next attempt waits for a second, so that a retry can come first. */
    public enum Update {
        MADE,
        /** An attempt of its turn runs. */
        BUSY,
        /** The worker is gone, or has changed since it was read. */
        OUTDATED
    }

    /**
     * Replaces the state of a worker between two turns. A repeated command changes nothing and returns the same.
     *
     * @param enlistedAt of the worker that was read, as is its {@link WorkerEntry#revision}
     * @param isEqual whether the state is known to equal the present one, whatever its bytes; the turn keeps its id then
     */
    public Update update(
            UUID command,
            String name,
            long enlistedAt,
            long revision,
            byte[] state,
            boolean isEqual,
            Deadline next,
            long now) {
        int slot = workers.find(name);
        Integer updated = processed.answerTo(command, now);
        if (updated != null && updated > 0) {
            confirm(slot);
            return Update.MADE;
        }
        if (updated != null) {
            return Update.BUSY;
        }
        if (slot == NameIndex.ABSENT || workers.enlistedAt[slot] != enlistedAt) {
            return Update.OUTDATED;
        }
        WorkerEntry entry = workers.entry(slot);
        if (entry.attempt() != null || entry.revision() != revision) {
            // A flood of conflicting updates must not keep a due turn from beginning
            boolean isStarved = entry.attempt() == null && workers.nextTurnAt[slot] < now - HOLD_MILLIS;
            workers.set(slot, isStarved ? entry : entry.held(entry.holds().forUpdate(now + HOLD_MILLIS)));
            if (entry.attempt() == null) {
                return Update.OUTDATED;
            }
            // An attempt that is given up keeps the revision. A duplicate would then succeed, while its caller retries
            // with a new command
            processed.record(command, 0, now);
            return Update.BUSY;
        }
        keepWait(slot, now);
        long dueAt = entry.runs().addsTurn() ? Math.min(now, next.at()) : next.at();
        change(slot, entry.updated(state, isEqual, next, now, nextVersion(entry, now)), dueAt, true);
        processed.record(command, 1, now);
        return Update.MADE;
    }

    /**
     * Sets the deadlines of workers whose schedule has changed with the application, and returns how many. Skips workers that run, or have
     * changed since they were read. Idempotent.
     *
     * @param deadlines each with the {@link WorkerEntry#revision} that was read as its token
     */
    public int reschedule(Results deadlines) {
        int[] rescheduled = {0};
        deadlines.forEach(result -> {
            int slot = workers.find(result.name());
            WorkerEntry entry = slot == NameIndex.ABSENT ? null : workers.entry(slot);
            if (entry != null && entry.attempt() == null && entry.revision() == result.token()) {
                change(slot, entry.rescheduled(result.next()), result.next().at(), true);
                rescheduled[0]++;
            }
        });
        return rescheduled[0];
    }

    /** How somebody intervenes in the turns of workers. */
    public enum Steering {
        /** The next attempt is due now. During an attempt, adds a turn. Does not apply to paused workers. */
        RUN,
        PAUSE,
        RESUME
    }

    /** Steers the selected workers, and returns how many. A repeated command changes nothing and returns the same. */
    public int steer(UUID command, WorkerSelection selection, Steering steering, long now) {
        Integer answer = processed.answerTo(command, now);
        if (answer != null) {
            if (answer > 0) {
                selection.slots(workers).forEach(this::confirm);
            }
            return answer;
        }
        int steered = 0;
        for (int slot : selection.slots(workers)) {
            if (steering != Steering.RUN || !workers.entry(slot).paused()) {
                steer(slot, steering, now);
                steered++;
            }
        }
        return processed.record(command, steered, now);
    }

    private void steer(int slot, Steering steering, long now) {
        WorkerEntry entry = workers.entry(slot);
        long next = workers.nextTurnAt[slot];
        long version = nextVersion(entry, now);
        keepWait(slot, now);
        if (steering == Steering.RUN) {
            boolean isEarly = entry.attempt() == null && now < next;
            change(slot, entry.afterRun(isEarly, version), isEarly ? now : next, true);
        } else {
            change(slot, entry.withPaused(steering == Steering.PAUSE, version), next, true);
            withdrawIfPaused(slot);
        }
    }

    /** An attempt that is handed out may still wait for a thread. */
    private void withdrawIfPaused(int slot) {
        WorkerEntry entry = workers.entry(slot);
        if (entry.paused()) {
            home.withdraw(entry.attempt());
        }
    }

    /**
     * Raises the term of a worker to the present one, as a turn or a repeated command relies on its state. Otherwise an unacknowledged
     * change of another side could win a merge.
     */
    private void confirm(int slot) {
        WorkerEntry entry = slot == NameIndex.ABSENT ? null : workers.entry(slot);
        if (entry != null && entry.term() < lineage.term()) {
            workers.set(slot, entry.changedIn(lineage.term(), entry.history()));
        }
    }

    /** Called before a change that ends the wait of a turn, which would else vanish from the activity. */
    private void keepWait(int slot, long now) {
        // The versions of an outnumbered side stay old, and so does the wait
        if (!isOutnumbered && workers.dueSince(slot) < now - Activity.OVERDUE_MILLIS) {
            activity.waited(workers.dueSince(slot), now, false);
        }
    }

    /**
     * A version is the time of its change, but the smaller side of a split only counts on. So its state wins a merge only if the larger side
     * has not changed the worker.
     */
    private long nextVersion(WorkerEntry entry, long now) {
        return isOutnumbered ? entry.version() + 1 : Math.max(now, entry.version() + 1);
    }

    private void change(int slot, WorkerEntry entry, long nextTurnAt, boolean isToBeSaved) {
        change(slot, entry, null, nextTurnAt, isToBeSaved);
    }

    /** {@code ended} is the attempt that has caused the change, if any has. */
    private void change(int slot, WorkerEntry entry, @Nullable History ended, long nextTurnAt, boolean isToBeSaved) {
        workers.nextTurnAt[slot] = nextTurnAt;
        History history = ended == null ? entry.history() : ended.after(entry.history(), workers.room());
        workers.set(
                slot,
                entry.version() == workers.entry(slot).version() ? entry : entry.changedIn(lineage.term(), history));
        workers.unlisted.set(slot, !isToBeSaved);
        if (isToBeSaved && changes != null) {
            changes.add(workers.name[slot], null, workers.size());
        }
    }

    /** An exchange without a watcher, as a backup replays it. */
    public Answer exchange(Exchange exchange) {
        return exchange(exchange, null);
    }

    /** Ends attempts and begins others. The watcher counts if the exchange is from the home. */
    public Answer exchange(Exchange exchange, @Nullable Watcher watcher) {
        if (exchanges.getOrDefault(exchange.process(), Long.MIN_VALUE) >= exchange.firstToken()) {
            return new Answer(new long[0]);
        }
        enter(exchange.term());
        if (exchange.isStopping()) {
            stopping.add(exchange.process());
        }
        boolean wasWatched = isServedBy(exchange.here().centerId());
        Request request = exchange.request();
        if (request != null) {
            exchanges.keySet().retainAll(request.processes());
            isOutnumbered = request.isOutnumbered();
            if (!isAt(exchange.here().centerId())) {
                home.release();
            }
            home.watcher = null; // the answer tells all
        }
        exchanges.put(exchange.process(), exchange.firstToken());
        long now = exchange.here().since().toEpochMilli();
        expire(now);
        if (request != null && !isAt(exchange.here().centerId())) {
            moveTo(exchange.here(), null);
            limitHolds(now);
        }
        // A result from a former home is always saved: the present one may be stopping, and have saved its rest
        exchange.results().forEach(result -> end(result, now, request == null || request.awaitsStore()));
        if (request != null && isMerged) {
            isMerged = false;
            limitHolds(now);
            endForeignAttempts(exchange.process(), request.processes());
        }
        long[] revoked = settle(exchange, now);
        if (request == null) {
            return new Answer(revoked);
        }
        stopping.retainAll(request.processes());
        Answer answer = handOut(exchange, request, revoked, now);
        home.watcher = watcher;
        home.announced = answer.nextTurnAt();
        home.awaitsSave = answer.awaitsSave();
        if (watcher != null && !wasWatched) {
            Arrays.stream(workers.running()).forEach(this::withdrawIfPaused);
        }
        return answer;
    }

    /** Begins the attempts of the workers that have been due for longest. */
    private Answer handOut(Exchange exchange, Request request, long[] revoked, long now) {
        DeadlineIndex deadlines = workers.deadlines;
        Predicate<String> isUnsaved = request.awaitsStore() && changes != null && deadlines.earliest() <= now
                ? changes.unsaved()
                : name -> false;
        List<WorkerSnapshot> due = new ArrayList<>();
        long next = NEVER;
        long waitingSince = NEVER;
        int suspects = 0;
        int unsaved = 0;
        while (deadlines.earliest() <= now && unsaved < MAX_UNSAVED_SKIPPED) {
            int slot = deadlines.first();
            String name = workers.name[slot];
            WorkerEntry entry = workers.entry(slot);
            boolean awaitsSave = isUnsaved.test(name);
            boolean isBlocked = awaitsSave
                    || (!orphans.isEmpty() && orphans.containsKey(name))
                    || (entry.isSuspect() && (++suspects > 1 || !request.takesSuspect()));
            if (!isBlocked && due.size() < request.limit()) {
                long token = exchange.firstToken() + due.size();
                activity.waited(workers.dueSince(slot), now, false);
                workers.set(
                        slot,
                        entry.running(new Attempt(
                                token,
                                exchange.process(),
                                exchange.host(),
                                workers.nextTurnAt[slot],
                                now,
                                traces.isEmpty() ? null : traces.get(name))));
                confirm(slot);
                due.add(workers.saved(slot));
                continue;
            }
            waitingSince = Math.min(waitingSince, workers.dueSince(slot));
            if (!isBlocked) {
                break;
            }
            next = now + RECHECK_MILLIS;
            unsaved += awaitsSave ? 1 : 0;
            deadlines.skip(slot);
        }
        next = unsaved < MAX_UNSAVED_SKIPPED ? Math.min(next, deadlines.earliest()) : next;
        deadlines.restoreSkipped();
        return new Answer(due, revoked, next, waitingSince, suspects > 0, unsaved > 0, true);
    }

    /** Attempts of lost processes stay, as {@link #settle} counts them. */
    private void endForeignAttempts(UUID own, Set<UUID> processes) {
        orphans.values().removeIf(attempt -> !attempt.process().equals(own));
        for (int slot : workers.running()) {
            WorkerEntry entry = workers.entry(slot);
            Attempt attempt = Objects.requireNonNull(entry.attempt());
            if (!attempt.process().equals(own) && processes.contains(attempt.process())) {
                change(slot, entry.running(null), attempt.dueAt(), false);
            }
        }
    }

    /** Ends the attempts that no longer run. Returns those of the running ones that belong to no worker. */
    private long[] settle(Exchange exchange, long now) {
        Set<Long> running = new HashSet<>();
        for (long token : exchange.running()) {
            running.add(token);
        }
        orphans.values().removeIf(attempt -> isOver(attempt, exchange, running));
        for (int slot : workers.running()) {
            WorkerEntry entry = workers.entry(slot);
            Attempt attempt = Objects.requireNonNull(entry.attempt());
            if (!isOver(attempt, exchange, running)) {
                running.remove(attempt.token());
            } else if (attempt.process().equals(exchange.process()) || stopping.contains(attempt.process())) {
                change(slot, entry.running(null), attempt.dueAt(), false); // an answer was lost, or the process stops
            } else {
                lose(slot, entry, attempt, now);
            }
        }
        return running.stream().mapToLong(Long::longValue).toArray();
    }

    private void lose(int slot, WorkerEntry entry, Attempt attempt, long now) {
        History line = History.of(attempt.since(), 0, History.Outcome.LOST, attempt.host(), null, null);
        change(slot, entry.lost(attempt, now, nextVersion(entry, now)), line, attempt.dueAt(), entry.isSuspect());
    }

    private static boolean isOver(Attempt attempt, Exchange exchange, Set<Long> running) {
        return attempt.process().equals(exchange.process())
                ? !running.contains(attempt.token())
                // another member than the home may not know the latest ones
                : exchange.request() != null && !exchange.request().processes().contains(attempt.process());
    }

    /** Commits the result of an attempt, unless it is not the present one of the worker. */
    private void end(Result result, long now, boolean isToBeSaved) {
        int slot = workers.find(result.name());
        WorkerEntry entry = slot == NameIndex.ABSENT ? null : workers.entry(slot);
        Attempt attempt = entry == null ? null : entry.attempt();
        if (entry == null || attempt == null || attempt.token() != result.token()) {
            return;
        }
        activity.ended(result.isFailure(), now);
        if (result.outcome() == Outcome.OUT_OF_MEMORY) {
            lose(slot, entry, attempt, now);
            return;
        }
        if (!result.isFailure()) {
            traces.remove(result.name());
        }
        long version = nextVersion(entry, now);
        byte[] state = Objects.requireNonNullElse(result.state(), entry.state());
        WorkerEntry ended = result.isFailure()
                ? entry.failed(result, attempt, now, version)
                : entry.committed(state, result.next(), attempt, result.tookMillis(), version);
        workers.turns[slot] += result.isFailure() ? 0 : 1;
        if (result.outcome() == Outcome.FINISHED) {
            change(slot, ended, result.line(attempt), NEVER, false);
            end(slot, Tombstone.Cause.FALLEN, Math.max(now, workers.enlistedAt[slot]));
            return;
        }
        long due = result.next().at();
        boolean isRequested =
                result.isFailure() ? entry.runs().retriesAtOnce() : entry.runs().addsTurn();
        long next = isRequested ? Math.min(now, due) : due;
        boolean isListed = isToBeSaved || entry.paused() || period(slot, attempt.dueAt()) != period(slot, next);
        change(slot, ended, result.line(attempt), next, isListed);
    }

    /** Counts the periods of {@link #MERGED_TURNS_MILLIS}. Each worker has its own, which spreads the writes evenly. */
    private long period(int slot, long time) {
        long phase = workers.enlistedAt[slot] + workers.name[slot].hashCode() * 0x9E3779B97F4A7C15L;
        return Math.floorDiv(time - Math.floorMod(phase, MERGED_TURNS_MILLIS), MERGED_TURNS_MILLIS);
    }
}
