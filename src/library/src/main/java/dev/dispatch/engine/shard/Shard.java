package dev.dispatch.engine.shard;

import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.history.ShardCount;
import dev.dispatch.engine.shard.history.ShardOverview;
import dev.dispatch.engine.shard.mailbox.MailCount;
import dev.dispatch.engine.shard.memory.NameIndex;
import dev.dispatch.engine.shard.memory.ProcessedCommands;
import dev.dispatch.engine.shard.memory.Tombstones;
import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.engine.shard.poll.Poll.Answer;
import dev.dispatch.engine.shard.poll.Poll.Watcher;
import dev.dispatch.engine.shard.query.Search;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.save.LoadCause;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.storeless.MailMerge;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.ShardBytes;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerLookupResult;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The workers of one kind in one partition. A shard is one entry of a Hazelcast map. The partition's owner changes it,
 * and the backups replay each change. It hands out each turn to one instance, and commits the result. At most one
 * attempt runs for a name at a time, even if the worker is terminated and enlisted again.
 *
 * <p>Each change is a deterministic function of the shard and the arguments, so replicas that replay the same changes
 * are equal. The <em>recorded owner</em> of a shard is the instance that takes its turns. The owner of the partition
 * becomes the recorded owner when it first asks for due turns. Not thread-safe.
 *
 * <p>Three kinds of requests reach a shard, all on its partition thread:
 *
 * <ul>
 *   <li><b>Commands</b> of the application go to the {@link CommandHandler}, and messages to the {@link ShardMail}.
 *       Changes that the application has made in a transaction come through the {@link OutboxHandler}.
 *   <li><b>Polls</b> of the turn loop go to the {@link PollHandler}. Each turn passes through {@link #poll} twice. One
 *       poll hands out the attempt, and a later one brings back its result.
 *   <li><b>The commit loop</b> takes a {@link #checkpoint} of the {@link SaveLog}, and writes it to the store. Then it
 *       calls {@link #compare}, so that the shard forgets the saved changes.
 * </ul>
 *
 * <p>The handlers change a worker only through {@link WorkerLifecycle}, so read that class next. This class builds the
 * parts, and copies their state for a new replica. A part that has replicated state must appear in {@link #snapshot}
 * and {@link #of}, and usually in {@link #merge}.
 */
public final class Shard {

    private final TurnLoopNotifier turnLoop = new TurnLoopNotifier();
    private final EntryColumns workers = new EntryColumns(turnLoop);
    private final ShardStatistics statistics = new ShardStatistics(workers);

    // These two keep a merge and a retry from bringing a worker back
    private final Tombstones tombstones = new Tombstones();
    private final ProcessedCommands processed = new ProcessedCommands();

    private final ChangeTracker changes;
    private final WorkerLifecycle lifecycle;
    private final ShardMail mail;
    private final RunningAttempts attempts;
    private final OutboxHandler outbox;
    private final PollHandler polls;
    private final CommandHandler commands;
    private final ShardClock clock;

    /** Creates an empty shard without a store. */
    public Shard() {
        this(null);
    }

    private Shard(@Nullable SaveLog log) {
        changes = new ChangeTracker(workers, log);
        lifecycle = new WorkerLifecycle(workers, tombstones, changes, statistics);
        mail = new ShardMail(processed, workers, lifecycle, changes, statistics, turnLoop);
        attempts = new RunningAttempts(workers, lifecycle, mail, statistics, turnLoop);
        outbox = new OutboxHandler(workers, lifecycle, changes, turnLoop);
        clock = new ShardClock(processed, lifecycle, mail);
        polls = new PollHandler(
                processed, workers, lifecycle, changes, attempts, mail, outbox, clock, statistics, turnLoop);
        commands =
                new CommandHandler(processed, workers, lifecycle, changes, attempts, polls, mail, statistics, turnLoop);
    }

    /**
     * Creates an empty shard, which the caller fills with the workers that the store has at this version. The shard
     * {@linkplain #isLoaded is loaded} after its first save.
     *
     * @param load a random number that identifies this load
     */
    public static Shard stored(ShardVersion version, long load) {
        return new Shard(new SaveLog(version, load));
    }

    /**
     * Adds a worker from the store. It must be the latest worker of its name. Ended workers must be added in the order
     * of their ends.
     */
    public void restore(WorkerSnapshot worker) {
        if (worker.isAlive()) {
            workers.add(worker);
        } else {
            statistics.recordEnd(worker);
            tombstones.add(worker);
        }
    }

    /** Must follow the last worker and message of a load. */
    public void finishLoad(LoadCause cause, long now) {
        mail.finishLoad(now);
        attempts.finishLoad(cause, now);
        outbox.recoveredAt = cause == LoadCause.START ? 0 : now;
        boolean recordsAttempts = cause == LoadCause.CRASH || cause == LoadCause.KILL_DURING_STOP;
        changes.recordsUntil =
                recordsAttempts && !saveLog().storedVersion().equals(ShardVersion.NONE) ? Deadline.NEVER : 0;
    }

    // Queries

    public int size() {
        return workers.size();
    }

    /** All living workers as the store keeps them. */
    public List<WorkerSnapshot> living() {
        return IntStream.range(0, workers.size()).mapToObj(workers::asStored).toList();
    }

    public @Nullable WorkerSnapshot find(String name) {
        int slot = workers.find(name);
        return slot == NameIndex.ABSENT ? null : PresentFailure.describe(workers, slot);
    }

    public WorkerLookupResult lookUp(String name) {
        return new WorkerLookupResult(find(name));
    }

    /** When the last ended worker of a name has enlisted; {@link Long#MIN_VALUE} if no tombstone is kept. */
    public long lastEndedEnlistment(String name) {
        return tombstones.lastEnlistedAt(name);
    }

    /** The names of the selected living workers. */
    public List<String> names(Selection selection) {
        return new ShardSearch(workers, selection).names().toList();
    }

    /** The selected names under which this shard keeps something, for an erasure. */
    public List<String> keptNames(Selection selection) {
        Stream<WorkerSnapshot> ends = Stream.concat(
                statistics.recentlyEnded().stream(),
                changes.hasStore() ? saveLog().unsavedEnds() : Stream.of());
        return Stream.of(
                        names(selection).stream(),
                        ends.filter(selection.endedMatcher()).map(WorkerSnapshot::name),
                        selection.isByName()
                                ? mail.names().filter(selection.names().matcher())
                                : Stream.<String>of())
                .flatMap(Function.identity())
                .distinct()
                .toList();
    }

    /** The names of a selection's list whose latest worker fails its other filters. An erasure must spare them. */
    public List<String> namesakes(Selection selection) {
        Set<String> living = Set.copyOf(names(selection));
        Predicate<WorkerSnapshot> isSelected = selection.endedMatcher();
        return selection.names().list().stream()
                .filter(name -> workers.find(name) != NameIndex.ABSENT
                        ? !living.contains(name)
                        : lastEndedEnlistment(name) > selection.enlistedUntil()
                                || !Stream.ofNullable(lastEnd(name)).allMatch(isSelected))
                .toList();
    }

    public @Nullable WorkerSnapshot lastEnd(String name) {
        return mail.lastEnded(name);
    }

    public Search.Result search(Search search) {
        return new ShardSearch(workers, search.selection()).run(search);
    }

    // Commands

    /**
     * Must precede each command. Gives the {@link ShardClock} the owner's clocks, so that all replicas use the same
     * times.
     */
    public void setTime(long wallTime, long clusterTime) {
        clock.set(wallTime, clusterTime);
    }

    public ProcessedCommands processedCommands() {
        return processed;
    }

    public CommandHandler commands() {
        return commands;
    }

    /** Removes the selected workers, and returns how many. A repeated command changes nothing and returns the same. */
    public int terminate(UUID command, Selection selection, long now) {
        return processed.once(command, () -> terminate(selection, now));
    }

    private int terminate(Selection selection, long now) {
        if (selection.condition() == Selection.Condition.ANY && !selection.readsStates()) {
            mail.terminateSuccessors(
                    selection.names().matcher().and(name -> lastEndedEnlistment(name) <= selection.enlistedUntil()),
                    now);
        }
        List<Integer> slots = new ShardSearch(workers, selection).slots();
        for (int slot : slots) {
            commands.terminate(slot, now);
        }
        // afterwards, because an empty shard may get no other command that would drop what is over the limit
        tombstones.expire(now);
        return slots.size();
    }

    /** See {@link CommandHandler#erase}. It spares the {@link #namesakes}. Idempotent for each command id. */
    public int erase(UUID command, String kind, Selection listed, List<UUID> followUps, long now) {
        return processed.once(command, () -> commands.erase(kind, listed, namesakes(listed), followUps, now));
    }

    // Messages

    public ShardMail mail() {
        return mail;
    }

    public MailOperations mailOperations() {
        return new MailOperations(workers, mail, changes, turnLoop);
    }

    // Turns

    /** Executes a poll without a watcher, as a backup does. */
    public Answer poll(Poll poll) {
        return poll(poll, null);
    }

    /**
     * Ends the attempts that are over, and begins the due ones. If the poll comes from the owner, the watcher hears of
     * new deadlines until the next poll. Otherwise, it is ignored.
     */
    public Answer poll(Poll poll, @Nullable Watcher watcher) {
        return polls.execute(poll, watcher);
    }

    /**
     * When the next turn is due, in epoch milliseconds. An empty shard is due when it has expired tombstones or
     * commands to drop, or else {@link Deadline#NEVER}.
     */
    public long nextDueAt() {
        long next = size() == 0
                ? Math.min(tombstones.lastExpiry(), processed.lastExpiry())
                : Math.min(workers.deadlines.earliest(), attempts.earliestRevived());
        return Math.min(next, mail.nextCleanupAt());
    }

    /** Whether this instance is the recorded owner, and learns of due turns without asking again. */
    public boolean isServedBy(UUID instance) {
        return polls.isServedBy(instance);
    }

    /** Tells the watcher that this object is no longer used. */
    public void discard() {
        turnLoop.announceReplacement();
        if (changes.hasStore()) {
            saveLog().clearCache();
        }
    }

    // The outbox

    public OutboxHandler outbox() {
        return outbox;
    }

    // The store

    /** Must only be called if the shard has a store. */
    public SaveLog saveLog() {
        return changes.log();
    }

    public SaveLog.Summary summary() {
        return saveLog().summary(workers);
    }

    /** Begins a save. Returns null if the store needs nothing. */
    public @Nullable ShardCheckpoint checkpoint() {
        return saveLog().checkpoint(workers);
    }

    /**
     * Compares this replica with the store, and counts the changes that the store has as saved. Idempotent, and
     * harmless if it arrives late.
     *
     * @param known the {@linkplain SaveLog#storedVersion stored version} of this shard before the store was read
     * @param found the version that the store had at some time in this epoch of the member list
     */
    public SaveLog.Comparison compare(ShardVersion known, ShardVersion found, long epoch) {
        mail.wakeForSaved(found);
        SaveLog.Comparison comparison = saveLog().compare(known, found, epoch, workers.mailboxes);
        turnLoop.announceAfterSave(workers.deadlines.earliest());
        return comparison;
    }

    /** Lets the next save try the workers again that the store has rejected. */
    public void retryRejected() {
        saveLog().retryRejected(workers);
    }

    /** Queues the changes for the next save that were deferred because of {@link SaveLog#SAVE_PERIOD_MILLIS}. */
    public void queueDeferredChanges() {
        changes.queueDeferred();
    }

    /** False while the store has yet to confirm the load. Commands and queries then have no answer. */
    public boolean isLoaded() {
        return isComparedIn(0);
    }

    /**
     * Whether this replica was found to have all that the store has, in this epoch of the member list or a later one.
     * Until then, it hands out no turns. Always true without a store.
     */
    public boolean isComparedIn(long epoch) {
        return changes.isComparedIn(epoch);
    }

    // Statistics

    public ShardCount count() {
        return statistics.count(mailOperations().count(), bookkeepingBytes() + mail.heapBytes());
    }

    /** Estimates the heap of this replica. */
    public ShardBytes bytes() {
        long dead = workers.mailboxes.deadLetterBytes();
        long ended = changes.hasStore() ? saveLog().bytesOfEnded() : 0;
        return new ShardBytes(
                statistics.count(MailCount.NONE, bookkeepingBytes() + ended).bytes(), mail.heapBytes() - dead, dead);
    }

    /** Estimates the heap for the tombstones and the processed commands. */
    long bookkeepingBytes() {
        return processed.bytes() + tombstones.bytes();
    }

    public ShardOverview overview(long now) {
        return statistics.overview(mailOperations().count(), now);
    }

    /** The workers that ended last, the oldest first. */
    public List<WorkerSnapshot> recentlyEnded() {
        return statistics.recentlyEnded();
    }

    /** Reports each worker that ends from now on. The test kit keeps these workers in place of a store. */
    public void reportEndsTo(Consumer<WorkerSnapshot> listener) {
        statistics.endListener = listener;
    }

    // Replication and merges

    /** All that a new replica needs. */
    public ShardSnapshot snapshot() {
        int size = workers.size();

        return new ShardSnapshot(
                Arrays.copyOf(workers.name, size),
                Arrays.copyOf(workers.turns, size),
                Arrays.copyOf(workers.nextTurnAt, size),
                Arrays.copyOf(workers.enlistedAt, size),
                workers.entries(),
                tombstones.toLongs(),
                processed.toLongs(),
                workers.deferred.toLongArray(),
                changes.snapshot(),
                lifecycle.isInMinority,
                clock.offset(),
                clock.latestTime(),
                changes.recordsUntil,
                outbox.recoveredAt,
                workers.traces.keySet().toArray(String[]::new),
                workers.traces.values().toArray(String[]::new),
                attempts.snapshot(),
                polls.snapshot(),
                statistics.recentlyEnded(),
                statistics.activityRows(),
                mail.snapshot());
    }

    /** Restores a replica. The shard takes over the arrays of the snapshot. */
    public static Shard of(ShardSnapshot snapshot) {
        SaveLog log = snapshot.saves() == null ? null : new SaveLog(snapshot.saves());
        Shard shard = new Shard(log);
        shard.tombstones.addAll(snapshot.tombstones());
        shard.processed.addAll(snapshot.commands());
        shard.workers.restore(snapshot);
        shard.mail.restore(snapshot.mail());
        shard.lifecycle.isInMinority = snapshot.isInMinority();
        shard.clock.restore(snapshot);
        shard.changes.recordsUntil = snapshot.recordsUntil();
        shard.outbox.recoveredAt = snapshot.recoveredAt();
        shard.attempts.restore(snapshot.attempts());
        shard.polls.restore(snapshot.polls());
        shard.statistics.restore(snapshot);
        return shard;
    }

    /**
     * Merges the two sides of a split brain into a new shard. A worker that has ended on either side is gone. Of two
     * different workers with one name, the one that enlisted later wins. Of two states of one worker,
     * {@link WorkerEntry#MERGE_ORDER} decides. Only shards without a store are merged.
     *
     * <p>Commutative, associative and idempotent, because each part takes the maximum of a total order.
     */
    public static Shard merge(Shard present, Shard other) {
        present.discard();
        Shard merged = new Shard();
        for (Shard side : List.of(present, other)) {
            merged.tombstones.addAll(side.tombstones.toLongs());
            merged.processed.addAll(side.processed.toLongs());
        }
        Stream.concat(present.living().stream(), other.living().stream())
                .filter(worker -> worker.enlistedAt() > merged.lastEndedEnlistment(worker.name()))
                .forEach(merged.workers::merge);
        merged.statistics.merge(present.statistics, other.statistics);
        MailMerge merge = new MailMerge(merged::find);
        for (Shard side : List.of(present, other)) {
            merged.clock.merge(side.clock);
            merged.attempts.merge(side.attempts);
            merged.polls.merge(side.polls);
            merge.add(side::find, side.mail.snapshot());
        }
        merged.mail.restore(merge.result());
        return merged;
    }
}
