package dev.dispatch.engine.model;

import dev.dispatch.engine.model.history.RosterOverview;
import dev.dispatch.engine.model.mailbox.MailCount;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.Exchange.Answer;
import dev.dispatch.engine.model.value.Exchange.Watcher;
import dev.dispatch.engine.model.value.LoadCause;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.RosterBytes;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.engine.model.value.RosterCount;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterSnapshot;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.Tombstones;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The roster of an application's workers. It hands out each turn to one instance, and commits the result. At most one
 * attempt runs for a name at a time, even if the worker is terminated and enlisted again.
 *
 * <p>A turn passes through {@link #exchange} twice:
 *
 * <ol>
 *   <li>{@link ExchangeHandler} picks the worker, and {@link WorkerLifecycle#begin} gives its attempt a fencing token.
 *       The {@code TurnLoop} of the instance then runs that attempt.
 *   <li>{@link RunningAttempts#reconcile} drops a result with another token. It passes a valid result to
 *       {@link WorkerLifecycle}, or to {@link RosterMail} for a message. They store the deadline that the result
 *       carries. If the instance is lost before it reports a result, the turn is due again, and {@link CrashSuspicion}
 *       counts the crash.
 * </ol>
 *
 * <p>This class joins the parts that do the work:
 *
 * <ul>
 *   <li>{@link WorkerLifecycle} is the state machine of a worker. Read it first.
 *   <li>{@link CommandHandler}, {@link RosterMail}, {@link ExchangeHandler} and {@link OutboxHandler} turn commands
 *       into its events.
 *   <li>{@link EntryColumns} holds the workers, and {@link ChangeTracker} records what the store needs.
 * </ul>
 *
 * <p>A part that has replicated state must appear in {@link #extras} and {@link #of}, and usually in
 * {@link #mergedWith}.
 */
public final class WorkerRoster extends Roster {

    private final VersionClock versions = new VersionClock();
    private final CallerTraces traces = new CallerTraces();
    private final TurnLoopNotifier turnLoop;
    private final EntryColumns workers;
    private final ChangeTracker changes;
    private final RosterStatistics statistics;
    private final WorkerLifecycle lifecycle;
    private final RosterMail mail;
    private final RunningAttempts attempts;
    private final OutboxHandler outbox;
    private final ExchangeHandler exchanges;
    private final CommandHandler calls;
    private final RosterClock clock;
    private Consumer<WorkerSnapshot> endListener = ended -> {};

    /** Creates an empty roster without a store. */
    public WorkerRoster() {
        this(null, new TurnLoopNotifier());
    }

    private WorkerRoster(@Nullable SaveLog log, TurnLoopNotifier turnLoop) {
        this(log, turnLoop, new EntryColumns(turnLoop::announceDeadline));
    }

    private WorkerRoster(@Nullable SaveLog log, TurnLoopNotifier turnLoop, EntryColumns workers) {
        super(workers, new Tombstones(HashedTombstoneTable::new));
        this.turnLoop = turnLoop;
        this.workers = workers;
        changes = new ChangeTracker(workers, log);
        statistics = new RosterStatistics(workers, versions, traces);
        lifecycle = new WorkerLifecycle(this, workers, changes, versions, traces);
        mail = new RosterMail(this, workers, lifecycle, changes, statistics, turnLoop);
        attempts = new RunningAttempts(workers, lifecycle, mail, statistics, turnLoop);
        outbox = new OutboxHandler(workers, lifecycle, changes, turnLoop);
        clock = new RosterClock(processedCommands(), workers, lifecycle, mail);
        exchanges = new ExchangeHandler(
                this, workers, lifecycle, changes, attempts, mail, outbox, clock, statistics, versions, turnLoop);
        calls = new CommandHandler(this, workers, lifecycle, changes, exchanges, mail, statistics, turnLoop);
    }

    /**
     * Creates an empty roster, which the caller fills with the workers that the store has at this mark. The roster
     * {@linkplain #isLoaded is loaded} after its first save.
     *
     * @param load a random number that identifies this load
     */
    public static WorkerRoster stored(Mark mark, long load) {
        return new WorkerRoster(new SaveLog(mark, load), new TurnLoopNotifier());
    }

    /** Must follow the last worker and message of a load. Returns how many attempts a crash has ended. */
    public int finishLoad(LoadCause cause, long now) {
        mail.finishLoad(now);
        int crashed = attempts.finishLoad(cause, now);
        changes.recordsUntil =
                cause != LoadCause.START && !saveLog().storedMark().equals(Mark.NONE) ? NEVER : 0;
        return crashed;
    }

    // Calls

    /** Must precede each call, with the clocks of the owner; see {@link RosterClock}. */
    public void setTime(long wallTime, long clusterTime) {
        clock.set(wallTime, clusterTime);
    }

    /** The commands of an application have the time of a wall clock, by which no id may expire. */
    @Override
    protected void onCommand(long now) {}

    public CommandHandler calls() {
        return calls;
    }

    @Override
    public int terminate(UUID command, WorkerSelection selection, long now) {
        if (selection.filter() == null && processedCommands().answerTo(command) == null) {
            mail.terminateSuccessors(selection.selectsName(), now);
        }
        return super.terminate(command, selection, now);
    }

    @Override
    protected void terminateSlot(int slot, long now) {
        WorkerEntry entry = workers.entry(slot);
        statistics.recordWaitIfOverdue(slot, now);
        if (entry.attempt() != null) {
            attempts.addOrphan(workers.name[slot], entry.attempt());
        }
        String name = workers.name[slot];
        lifecycle.terminate(slot, entry, now);
        mail.giveUpAll(name, RosterMail.TERMINATED, now);
    }

    // Messages

    public RosterMail mail() {
        return mail;
    }

    public MailOperations mailOperations() {
        return new MailOperations(workers, mail, changes, turnLoop);
    }

    // Turns

    /** Executes an exchange without a watcher, as a backup does. */
    public Answer exchange(Exchange exchange) {
        return exchange(exchange, null);
    }

    /** Ends attempts and begins others. The watcher is ignored unless the exchange comes from the home. */
    public Answer exchange(Exchange exchange, @Nullable Watcher watcher) {
        return exchanges.execute(exchange, watcher);
    }

    @Override
    public long nextDueAt() {
        long next =
                size() == 0 ? super.nextDueAt() : Math.min(workers.deadlines.earliest(), attempts.earliestRevived());
        return Math.min(next, mail.nextCleanupAt());
    }

    @Override
    public boolean isServedBy(UUID member) {
        return member.equals(exchanges.homeMember()) && turnLoop.hasWatcher();
    }

    /** Tells the watcher that this object is no longer used. */
    public void discard() {
        turnLoop.announceReplacement();
    }

    // The outbox

    public OutboxHandler outbox() {
        return outbox;
    }

    // The store

    /** Must only be called if the roster has a store. */
    public SaveLog saveLog() {
        return changes.log();
    }

    public SaveLog.Summary summary() {
        return saveLog().summary(workers);
    }

    /** Begins a save. Returns null if the store needs nothing. */
    public @Nullable RosterCheckpoint checkpoint() {
        return saveLog().checkpoint(this, workers.mailboxes);
    }

    /**
     * Compares this replica with the store, and counts the changes that the store has as saved. Idempotent, and
     * harmless if it arrives late.
     *
     * @param known the {@linkplain SaveLog#storedMark stored mark} of this roster before the store was read
     * @param found the mark that the store had at some time in this epoch of the member list
     */
    public SaveLog.Comparison compare(Mark known, Mark found, long epoch) {
        mail.wakeForSaved(found);
        SaveLog.Comparison comparison = saveLog().compare(known, found, epoch, workers.mailboxes);
        turnLoop.announceAfterSave(workers.deadlines.earliest());
        return comparison;
    }

    /** Queues the changes for the next save that were deferred because of {@link SaveLog#SAVE_PERIOD_MILLIS}. */
    public void queueDeferredChanges() {
        changes.queueDeferred();
    }

    @Override
    public boolean isLoaded() {
        return isComparedIn(0);
    }

    /** See {@link SaveLog#isComparedIn}; true without a store. */
    public boolean isComparedIn(long epoch) {
        return changes.isComparedIn(epoch);
    }

    @Override
    protected void recordEnlistment(String name) {
        changes.enlisted(name);
    }

    @Override
    protected void recordEnd(WorkerSnapshot ended) {
        changes.ended(ended);
        endListener.accept(ended);
    }

    // Statistics

    public RosterCount count() {
        return statistics.count(mailOperations().count(), bookkeepingBytes() + mail.heapBytes(length -> 0));
    }

    /** Estimates the heap of this replica. {@code padding} gives the heap that an array of some length wastes. */
    public RosterBytes bytes(IntToLongFunction padding) {
        long dead = workers.mailboxes.deadLetterBytes(padding);
        long ended = changes.hasStore() ? saveLog().bytesOfEnded(padding) : 0;
        return new RosterBytes(
                statistics.count(MailCount.NONE, bookkeepingBytes() + ended).bytes() + statistics.padding(padding),
                mail.heapBytes(padding) - dead,
                dead);
    }

    public RosterOverview overview(long now) {
        return statistics.overview(mailOperations().count(), now);
    }

    /**
     * The workers that ended last and whose names contain the search text, the oldest first. A worker of exactly that
     * name is also included while its end waits for a save.
     */
    public List<WorkerSnapshot> recentlyEnded(String search) {
        Predicate<String> matches = WorkerSelection.matching(search).selectsName();
        WorkerSnapshot unsaved = changes.hasStore() && statistics.lastEnded(search) == null
                ? saveLog().unsavedEnd(search)
                : null;
        return Stream.concat(Stream.ofNullable(unsaved), statistics.recentlyEnded().stream())
                .filter(ended -> matches.test(ended.name()))
                .toList();
    }

    /** Reports each worker that ends from now on. The test kit keeps these workers in place of a store. */
    public void reportEndsTo(Consumer<WorkerSnapshot> listener) {
        endListener = listener;
    }

    /** Only the statistics keep how the worker has ended. All tombstones have one cause, so they share one table. */
    @Override
    protected void addTombstone(WorkerSnapshot ended) {
        statistics.recordEnd(ended);
        super.addTombstone(ended.ended(Tombstone.Cause.TERMINATED, ended.endedAt()));
    }

    // Replication and merges

    /** The state that a new replica needs besides the {@link #snapshot}. */
    public WorkerRosterSnapshot extras() {
        return new WorkerRosterSnapshot(
                workers.entries(),
                workers.deferred.toLongArray(),
                changes.snapshot(),
                versions.isInMinority(),
                clock.offset(),
                clock.latestTime(),
                changes.recordsUntil,
                traces.names(),
                traces.contexts(),
                attempts.orphanNames(),
                attempts.orphans(),
                attempts.stopping(),
                attempts.isMerged(),
                attempts.lastPositionAtCrash(),
                exchanges.blockedByCommands(),
                exchanges.lastHandOutAt(),
                exchanges.homeMember(),
                exchanges.processes(),
                exchanges.latestTokens(),
                statistics.recentlyEnded(),
                statistics.activityRows(),
                mail.snapshot());
    }

    /** Restores a replica. The roster takes over the arrays of the snapshot. */
    public static WorkerRoster of(RosterSnapshot snapshot, WorkerRosterSnapshot extras) {
        SaveLog log = extras.saves() == null ? null : new SaveLog(extras.saves());
        WorkerRoster roster = new WorkerRoster(log, new TurnLoopNotifier());
        roster.load(snapshot);
        roster.workers.restore(extras);
        roster.mail.restore(extras.mail());
        roster.versions.setInMinority(extras.isInMinority());
        roster.clock.restore(extras);
        roster.changes.recordsUntil = extras.recordsUntil();
        roster.traces.restore(extras);
        roster.attempts.restore(extras);
        roster.exchanges.restore(extras);
        roster.statistics.restore(extras);
        return roster;
    }

    /** Only rosters without a store are merged. {@link WorkerEntry#MERGE_ORDER} decides which side's worker wins. */
    @Override
    protected Roster mergedWith(Roster roster) {
        WorkerRoster other = (WorkerRoster) roster;
        discard();
        WorkerRoster merged = new WorkerRoster();
        merged.mergeSides(this, other);
        merged.statistics.merge(statistics, other.statistics);
        MailMerge merge = new MailMerge(merged);
        for (WorkerRoster side : List.of(this, other)) {
            merged.clock.merge(side.clock);
            merged.attempts.merge(side.attempts);
            merged.exchanges.merge(side.exchanges);
            merge.add(side, side.mail.snapshot());
        }
        merged.mail.restore(merge.result());
        return merged;
    }
}
