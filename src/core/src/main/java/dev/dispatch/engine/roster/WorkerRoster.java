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
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A roster of an application, whose turns run once: begins and ends attempts, and changes workers between two turns. One attempt of a name runs
 * at a time, also across workers of the same name.
 */
public final class WorkerRoster extends Roster {
    /** How soon a worker is looked at again that waits for a namesake, another suspect or the store. */
    private static final long RECHECK_MILLIS = 50;

    /** An exchange looks past so many workers that wait for the store. */
    private static final int MAX_UNSAVED_SKIPPED = 1_000;

    private static final long HOLD_MILLIS = 1_000;

    /** A save or a comparison announces the turns that wait for it. Without one, the home looks at these turns after this time. */
    private static final long SAVE_MILLIS = 500;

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

    /** Null without a store. */
    private @Nullable SaveLog saves;

    /** True only while a command runs whose caller waits for the store. */
    private boolean isAwaited;

    /** The workers whose due turns waited for a call in the last exchange, and the time of that exchange. */
    private Set<String> passedOver = Set.of();

    private long passedOverAt;

    /** As the latest {@link Request} said. */
    private boolean isOutnumbered;

    /**
     * True from a merge until the next exchange of the home. A merge can bring back attempts whose process has already reported their end,
     * and never will again. So the home then ends all attempts but its own.
     */
    private boolean isMerged;

    /** The link to the process in which this object lives. No copy has it, and no change depends on it. */
    private static final class Home {
        @Nullable
        Watcher watcher;

        long announced;

        /** While an awaited command runs, no earlier time is announced, because an exchange could not hand out the turn yet. */
        long notBefore = Long.MIN_VALUE;

        void announce(long deadline) {
            long dueAt = Math.max(deadline, notBefore);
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
            SaveLog.@Nullable Snapshot saves,
            Set<String> passedOver,
            long passedOverAt,
            boolean isOutnumbered,
            boolean isMerged,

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

    /**
     * An empty roster, to be filled with what the store has at a mark. It {@linkplain #isLoaded is loaded} after its first save.
     *
     * @param load a random number
     */
    public static WorkerRoster stored(Mark mark, long load) {
        WorkerRoster roster = new WorkerRoster();
        roster.saves = new SaveLog(mark, load);
        return roster;
    }

    /** Restores a copy, whose arrays become part of the roster. */
    public static WorkerRoster of(RosterSnapshot snapshot, Extras extras) {
        WorkerRoster restored = new WorkerRoster();
        restored.load(snapshot);
        restored.isOutnumbered = extras.isOutnumbered();
        restored.isMerged = extras.isMerged();
        restored.stopping.addAll(extras.stopping());
        restored.saves = extras.saves() == null ? null : new SaveLog(extras.saves());
        restored.passedOver = extras.passedOver();
        restored.passedOverAt = extras.passedOverAt();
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
                saves == null ? null : saves.snapshot(),
                passedOver,
                passedOverAt,
                isOutnumbered,
                isMerged,
                ends.items(),
                activity.rows());
    }

    @Override
    protected Roster empty() {
        return new WorkerRoster();
    }

    @Override
    public boolean isLoaded() {
        return isComparedIn(0);
    }

    /** See {@link SaveLog#isComparedIn}; true without a store. */
    public boolean isComparedIn(long epoch) {
        return saves == null || saves.isComparedIn(epoch);
    }

    /** Tells the home that this object is no longer used. */
    public void discard() {
        home.release();
    }

    /** Only rosters without a store are merged. */
    @Override
    protected Roster mergedWith(Roster roster) {
        WorkerRoster other = (WorkerRoster) roster;
        discard();
        WorkerRoster merged = (WorkerRoster) super.mergedWith(other);

        Stream.concat(ends.items().stream(), other.ends.items().stream())
                .distinct()
                .sorted(Comparator.comparingLong(WorkerSnapshot::endedAt).thenComparing(WorkerSnapshot::name))
                .forEach(merged.ends::add);
        return merged;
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
    public int enlist(UUID command, NewWorkers newcomers, long now) {
        Map<String, NewWorker> byName = new LinkedHashMap<>();
        newcomers.forEach(each -> byName.putIfAbsent(each.name(), each));
        deferAnnouncements(now);
        return enlist(command, byName.keySet(), now, (name, at) -> {
            NewWorker given = Objects.requireNonNull(byName.get(name));
            if (given.trace() != null) {
                traces.put(name, given.trace());
            }
            WorkerEntry first = new WorkerEntry(Objects.requireNonNull(given.state()), given.next(), now);
            return new WorkerSnapshot(name, first, at, 0, given.next().at(), 0, null);
        });
    }

    /**
     * Applies a row of the outbox once, and returns whether it is applied, now or before.
     *
     * @param from the {@linkplain SaveLog#stored stored mark} before the row was read. After a later save, the row may be deleted, and its receipt forgotten
     * @param change returns false if the row must wait
     * @param isFollowed whether another row of this name comes next, for which the next turn waits
     */
    public boolean apply(Receipt row, Mark from, BooleanSupplier change, boolean isFollowed, long now) {
        if (!saves().stored().equals(from)) {
            return false;
        }
        boolean wasApplied = saves().has(row);
        boolean isDone = wasApplied || change.getAsBoolean();
        if (isDone && !wasApplied) {
            saves().add(row);
        }

        holdForOutbox(row.name(), isDone && !isFollowed ? 0 : now + OUTBOX_MILLIS);
        return isDone;
    }

    /** Holds the turn of a loaded worker until its rows of the outbox are applied, which may end it. */
    public void awaitOutbox(Receipt row) {

        holdForOutbox(row.name(), UNTIL_FIRST_HOME);
    }

    /** The wait for the outbox begins when turns could: the cluster may have had too few instances since the load. */
    private void limitHolds(long now) {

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

    /** Only a roster with a store has this log. */
    public SaveLog saves() {
        return Objects.requireNonNull(saves);
    }

    public SaveLog.Summary summary() {
        return saves().summary(size());
    }

    /** Begins a save; null if the store needs nothing. */
    public @Nullable Checkpoint checkpoint() {
        return saves().checkpoint(this);
    }

    /**
     * Shows this roster the mark that the store had at some time in an epoch. Idempotent, and harmless if it arrives late.
     *
     * @param known the {@linkplain SaveLog#stored stored mark} of this roster before the store was read
     */
    public SaveLog.Comparison compare(Mark known, Mark found, long epoch) {
        SaveLog.Comparison comparison = saves().compare(known, found, epoch);
        home.announce(workers.deadlines.earliest());
        return comparison;
    }

    /** Runs a command whose caller waits for the store. A turn that would see a state of this command waits too. */
    public int runAwaited(IntSupplier command) {
        isAwaited = true;
        try {
            // Also without a change: the save proves that the answer does not come from a stale copy
            saves().requireSave();
            return command.getAsInt();
        } finally {
            isAwaited = false;
            home.notBefore = Long.MIN_VALUE;
        }
    }

    private void deferAnnouncements(long now) {
        if (isAwaited) {
            home.notBefore = now + SAVE_MILLIS;
        }
    }

    @Override
    void listChange(String name, @Nullable WorkerSnapshot ended) {
        if (saves != null) {
            saves.trim(size());
            saves.advance(ended == null ? fingerprint(workers.find(name)) : ended.endedAt());
            saves.list(name, ended, isAwaited && ended == null);
        }
    }

    private long fingerprint(int slot) {
        return Mark.mix(
                Mark.mix(workers.entry(slot).fingerprint(), workers.nextTurnAt[slot]), workers.name[slot].hashCode());
    }

    /** Lists the turns that were left out because of {@link #MERGED_TURNS_MILLIS}. */
    public void listRest() {
        workers.unlisted.stream().forEach(slot -> saves().list(workers.name[slot], null, false));
        workers.unlisted.clear();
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
        /** The worker is gone, has changed since it was read, or is about to take a turn. */
        OUTDATED,
        /** An attempt of its turn runs. */
        BUSY,
        /** Comes last, because a merge keeps the highest answer to a command. */
        MADE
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
        if (updated != null) {
            return Update.values()[updated];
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
            return answer(command, Update.BUSY, now);
        }
        if (passedOver.contains(name) && Math.abs(now - passedOverAt) < HOLD_MILLIS) {
            // The turn comes first, or it would wait for one save after the other
            return answer(command, Update.OUTDATED, now);
        }
        deferAnnouncements(now);
        keepWait(slot, now);
        long dueAt = entry.runs().addsTurn() ? Math.min(now, next.at()) : next.at();
        change(slot, entry.updated(state, isEqual, next, now, nextVersion(entry, now)), dueAt, true);
        if (isAwaited) {
            saves().list(name, null, true);
        }
        return answer(command, Update.MADE, now);
    }

    private Update answer(UUID command, Update answer, long now) {
        processed.record(command, answer.ordinal(), now);
        return answer;
    }

    /**
     * Sets the deadlines of workers whose schedule has changed with the application, and returns how many. Skips workers that run, or have
     * changed since they were read. Idempotent.
     *
     * @param deadlines each with the {@link WorkerEntry#revision} that was read as its token
     */
    public int reschedule(List<NewDeadline> deadlines) {
        int[] rescheduled = {0};
        deadlines.forEach(result -> {
            int slot = workers.find(result.name());
            WorkerEntry entry = slot == NameIndex.ABSENT ? null : workers.entry(slot);
            if (entry != null && entry.attempt() == null && entry.revision() == result.revision()) {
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
        workers.set(slot, ended == null ? entry : entry.withHistory(ended.after(entry.history(), workers.room())));
        workers.unlisted.set(slot, !isToBeSaved);
        if (saves != null) {
            saves.advance(fingerprint(slot));
            if (isToBeSaved) {
                saves.list(workers.name[slot], null, false);
            }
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
        Answer answer = isComparedIn(exchange.epoch())
                ? handOut(exchange, request, revoked, now)
                : new Answer(
                        List.of(),
                        revoked,
                        Math.max(workers.deadlines.earliest(), now + SAVE_MILLIS),
                        NEVER,
                        false,
                        false,
                        true);
        home.watcher = watcher;
        home.announced = answer.nextTurnAt();

        if (watcher != null && !wasWatched) {
            Arrays.stream(workers.running()).forEach(this::withdrawIfPaused);
        }
        return answer;
    }

    /** Begins the attempts of the workers that have been due for longest. */
    private Answer handOut(Exchange exchange, Request request, long[] revoked, long now) {
        DeadlineIndex deadlines = workers.deadlines;
        Set<String> awaitingCalls = new HashSet<>();
        List<WorkerSnapshot> due = new ArrayList<>();
        long next = NEVER;
        long waitingSince = NEVER;
        int suspects = 0;
        int unsaved = 0;
        while (deadlines.earliest() <= now && unsaved < MAX_UNSAVED_SKIPPED) {
            int slot = deadlines.first();
            String name = workers.name[slot];
            WorkerEntry entry = workers.entry(slot);
            boolean awaitsCall = request.awaitsCalls() && saves != null && saves.isAwaited(name);
            if (awaitsCall) {
                awaitingCalls.add(name);
            }
            boolean awaitsSave = awaitsCall || (request.awaitsStore() && saves != null && saves.isUnsaved(name));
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
                                Mark.mix(Mark.mix(workers.enlistedAt[slot], workers.turns[slot]), entry.edit()),
                                exchange.process(),
                                exchange.host(),
                                workers.nextTurnAt[slot],
                                now,
                                traces.isEmpty() ? null : traces.get(name))));

                due.add(workers.saved(slot));
                continue;
            }
            waitingSince = Math.min(waitingSince, workers.dueSince(slot));
            if (!isBlocked) {
                break;
            }
            next = Math.min(next, now + (awaitsCall ? SAVE_MILLIS : RECHECK_MILLIS));
            unsaved += awaitsSave ? 1 : 0;
            deadlines.skip(slot);
        }
        next = unsaved < MAX_UNSAVED_SKIPPED ? Math.min(next, deadlines.earliest()) : next;
        deadlines.restoreSkipped();
        passedOver = awaitingCalls;
        passedOverAt = now;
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

    public int enlist(UUID command, Results workers, long now) {
        return enlist(command, workers.asNewWorkers(), now);
    }
}
