package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.MailChange;
import dev.dispatch.engine.model.mailbox.Mailboxes;
import dev.dispatch.engine.model.mailbox.RemovedMessage;
import dev.dispatch.engine.model.mailbox.Reply;
import dev.dispatch.engine.model.mailbox.UsedKey;
import dev.dispatch.engine.model.value.Acknowledgment;
import dev.dispatch.engine.model.value.CheckpointMail;
import dev.dispatch.engine.model.value.FollowUp;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.RejectedWorker;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.grid.roster.OutboxReceipt;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which changes of a {@link WorkerRoster} the store has, and which it lacks. The log is replicated with the
 * roster, so a new owner saves what the last one did not. A change goes through three steps:
 *
 * <ol>
 *   <li>The change moves the {@link Mark} of the roster, and its worker is {@linkplain #queue queued}.
 *   <li>A {@linkplain #checkpoint checkpoint} collects the queued workers. The store gets them together with the mark.
 *   <li>The roster is {@linkplain #compare compared} with the stored mark, and forgets the changes up to that mark.
 * </ol>
 *
 * <p>The store only ever gets the mark of a checkpoint. So the marks of the unconfirmed checkpoints are enough to tell
 * whether this replica has all that the store has.
 */
public final class SaveLog {
    /**
     * The turns of a worker are saved at least once in this period. In between, they wait for
     * {@code WorkerRoster.queueDeferredChanges}.
     */
    public static final long SAVE_PERIOD_MILLIS = 30_000;

    /** If more ended workers than this are unsaved, the log forgets all names, and the next checkpoint is full. */
    private static final int MAX_ENDS = 65_536;

    /** Limits a retry of rejected workers, so that a new rejection does not look like a failure of the whole store. */
    private static final int MAX_RETRIED = 500;

    private static final long NOT_COMPARED = -1;

    /** How the store relates to this replica. */
    public enum Comparison {
        /** This replica has had the stored mark, so it has all that the store has. */
        PASSED,
        /** The store has lost commits, so the next checkpoint is full. */
        WENT_BACK,
        /** The store has changes that this replica lacks, so the roster must be loaded. */
        DIVERGED,
        /** The roster was saved while the mark was read, so the mark tells nothing. */
        OUTDATED
    }

    /**
     * The last change of a worker. A living worker is saved in its present state.
     *
     * @param number of the mark after the change
     * @param awaited the number of the last change whose caller waits for the store; 0 if there is none
     * @param ended null if the worker lives
     * @param rejection why the store refuses the worker; else empty
     */
    public record Change(
            String name,
            long number,
            long awaited,
            @Nullable WorkerSnapshot ended,
            String rejection) {}

    /**
     * A summary for the loop that saves.
     *
     * @param end the number of the present mark
     * @param comparedIn see {@link #isComparedIn}; negative until the store has the mark of the load
     * @param unsaved how many workers and changes of mail the next checkpoint has
     * @param deferred how many workers have changes that no checkpoint has until they are queued
     */
    public record Summary(
            long load,
            Mark stored,
            long end,
            long comparedIn,
            boolean needsSave,
            int unsaved,
            int rejected,
            int deferred,
            long deferredBytes) {

        public boolean isLoaded() {
            return comparedIn != NOT_COMPARED;
        }
    }

    /** A copy of the log, for another replica. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    public record Snapshot(
            long load,
            Mark mark,
            Mark stored,
            List<Mark> checkpoints,
            long comparedIn,
            long required,
            long fullFrom,
            List<Change> unsaved,
            List<Change> rejected,
            List<OutboxReceipt> receipts,
            long[] receiptNumbers,
            List<UnsavedMail.Change> mail,
            List<UnsavedMail.Omission> omissions) {}

    private final long load;
    private Mark mark;
    private Mark stored;

    /** The marks after {@link #storedMark} that a save may have written. */
    private final List<Mark> checkpoints = new ArrayList<>();

    private long comparedIn = NOT_COMPARED;

    /** A save is needed until the stored mark has reached this number. Deferred changes do not raise it. */
    private long required;

    /** Checkpoints are full until the store has a mark of this number. */
    private long fullFrom;

    private final UnsavedWorkers unsaved = new UnsavedWorkers();
    private final UnsavedMail mail = new UnsavedMail();

    /** The rows of the outbox that are applied but not deleted yet, each with the number of its change. */
    private final Map<OutboxReceipt, Long> receipts = new LinkedHashMap<>();

    private final WaitingCallers callers = new WaitingCallers();

    /**
     * Creates the log of a roster that is loaded at a stored mark. {@code load} is random, so no other load produces
     * the same marks.
     */
    SaveLog(Mark stored, long load) {
        this.load = load;
        this.stored = stored;
        this.mark = stored.next(load);
        this.required = mark.number();
    }

    SaveLog(Snapshot copy) {
        load = copy.load();
        mark = copy.mark();
        stored = copy.stored();
        checkpoints.addAll(copy.checkpoints());
        comparedIn = copy.comparedIn();
        required = copy.required();
        fullFrom = copy.fullFrom();
        unsaved.restore(copy);
        mail.restore(copy);
        for (int i = 0; i < copy.receiptNumbers().length; i++) {
            receipts.put(copy.receipts().get(i), copy.receiptNumbers()[i]);
        }
    }

    Snapshot snapshot() {
        return new Snapshot(
                load,
                mark,
                stored,
                List.copyOf(checkpoints),
                comparedIn,
                required,
                fullFrom,
                List.copyOf(unsaved.queued()),
                List.copyOf(unsaved.rejected()),
                List.copyOf(receipts.keySet()),
                receipts.values().stream().mapToLong(Long::longValue).toArray(),
                List.copyOf(mail.changes()),
                mail.omissions());
    }

    /** Identifies the load that this roster comes from. The roster knows no command from before it. */
    public long loadId() {
        return load;
    }

    /** The latest mark that the store is known to have. */
    public Mark storedMark() {
        return stored;
    }

    /**
     * Whether this replica was found to have all that the store has, in this epoch of the member list or a later one.
     */
    public boolean isComparedIn(long epoch) {
        return comparedIn >= epoch;
    }

    Summary summary(EntryColumns workers) {
        return new Summary(
                load,
                stored,
                mark.number(),
                comparedIn,
                needsSave(),
                unsaved.queued().size() + mail.changes().size() + (isFull() ? workers.size() : 0),
                unsaved.rejected().size(),
                workers.deferred.cardinality(),
                workers.deferredBytes());
    }

    /** The number of the mark with which the store has all queued changes. */
    long requiredNumber() {
        return required;
    }

    private boolean needsSave() {
        return stored.number() < required;
    }

    private boolean isFull() {
        return stored.number() < fullFrom;
    }

    /** Moves the mark, for a change with this fingerprint. */
    void advance(long change) {
        mark = mark.next(change);
    }

    /** Asks for a save, even if no worker has changed. */
    void requireSave() {
        advance(0);
        required = mark.number();
    }

    /** Makes the next checkpoint {@linkplain RosterCheckpoint#isFull full}. */
    public void requireFullSave() {
        requireSave();
        fullFrom = mark.number();
    }

    /** Queues a worker for the next save; {@code ended} is null if the worker lives. */
    void queue(String name, @Nullable WorkerSnapshot ended, boolean isAwaited) {
        advance(name.hashCode());
        required = mark.number();
        unsaved.queue(name, required, ended, isAwaited);
    }

    /** Queues a message that the store cannot have yet. */
    void queueArrival(Envelope envelope, boolean isAwaited) {
        advance(envelope.id().getLeastSignificantBits());
        required = mark.number();
        mail.addArrival(envelope, required, isAwaited);
    }

    void queue(MailChange change) {
        advance(Mark.mix(
                change.identity().hashCode(),
                change instanceof Envelope envelope
                        ? envelope.dueAt() + envelope.status().ordinal()
                        : 0));
        required = mark.number();
        long lastCheckpoint = stored.number();
        for (Mark checkpoint : checkpoints) {
            lastCheckpoint = Math.max(lastCheckpoint, checkpoint.number());
        }
        mail.add(change, required, lastCheckpoint);
    }

    UnsavedMail mail() {
        return mail;
    }

    @Nullable
    WorkerSnapshot unsavedEnd(String name) {
        return unsaved.end(name);
    }

    long bytesOfEnded(IntToLongFunction padding) {
        return unsaved.bytesOfEnded(padding);
    }

    /** Bounds the size of the log during a long outage. {@code workers} is the number of living workers. */
    void trim(int workers) {
        if (unsaved.queued().size() + unsaved.rejected().size() > workers + MAX_ENDS) {
            unsaved.clearForFullSave();
            requireFullSave();
        }
    }

    /** Whether the store may lack a change of a worker. Deferred changes do not count. */
    boolean isUnsaved(String name) {
        return isFull() || unsaved.contains(name);
    }

    /** Whether a caller waits until the store has the state of a worker. */
    boolean isAwaited(String name) {
        return unsaved.lastAwaited(name) > stored.number();
    }

    boolean hasReceipt(OutboxReceipt row) {
        return receipts.containsKey(row);
    }

    /** Records an applied row of the outbox, which the next save deletes. */
    void addReceipt(OutboxReceipt row) {
        advance(row.id());
        required = mark.number();
        receipts.put(row, required);
    }

    /**
     * Registers the caller of a command that has just run, so that the next save acknowledges it. Backups do not call
     * this method.
     */
    public void addWaitingCaller(UUID process, long ticket, Supplier<Predicate<String>> names) {
        callers.add(process, ticket, mark.number(), names);
    }

    /** Leaves workers out of checkpoints until they change or are {@linkplain #retryRejected retried}. */
    public void reject(List<RejectedWorker> rejections) {
        for (RejectedWorker rejection : rejections) {
            advance(rejection.name().hashCode());
            unsaved.reject(rejection, mark.number());
        }
    }

    /** Queues the workers again that have been rejected for longest, because somebody may have repaired the store. */
    public void retryRejected(Roster roster) {
        for (Change change : unsaved.rejected().stream().limit(MAX_RETRIED).toList()) {
            queue(change.name(), change.ended(), false);
            if (unsaved.row(change.name(), roster) == null) {
                requireFullSave(); // the store has refused to end a row that only it has
            }
        }
    }

    /** Notes that a save may write the present mark, if the store needs one. */
    public void recordCheckpoint() {
        if (needsSave()) {
            advance(1); // so that two checkpoints never have the same mark
            checkpoints.add(mark);
            if (!unsaved.rejected().isEmpty()) {
                mail.omit(mark.number(), unsaved::isRejected);
            }
        }
    }

    /** Null if the store needs nothing. */
    @Nullable
    RosterCheckpoint checkpoint(Roster roster, Mailboxes mailboxes) {
        if (!needsSave()) {
            return null;
        }
        recordCheckpoint();
        List<String> skipped =
                isFull() ? unsaved.rejected().stream().map(Change::name).toList() : List.of();
        Set<String> omitted = mail.omittedFrom(mark.number());
        List<Envelope> messages = isFull()
                ? mailboxes
                        .all()
                        .filter(message -> !unsaved.isRejected(message.name()))
                        .toList()
                : mail.select(Envelope.class, omitted);
        List<Acknowledgment> acknowledgments = new ArrayList<>(callers.acknowledgments(unsaved.rejected()));
        mail.select(Reply.class, omitted).forEach(reply -> acknowledgments.add(Acknowledgment.of(reply, true)));
        return new RosterCheckpoint(
                stored,
                mark,
                unsaved.rows(roster, isFull()),
                isFull(),
                skipped,
                receipts.keySet().stream()
                        .filter(row -> !omitted.contains(row.name()))
                        .toList(),
                new CheckpointMail(
                        messages,
                        mail.select(RemovedMessage.class, omitted),
                        mail.select(UsedKey.class, omitted),
                        mail.select(FollowUp.class, omitted)),
                acknowledgments);
    }

    /** See {@link WorkerRoster#compare}. */
    Comparison compare(Mark known, Mark found, long epoch, Mailboxes mailboxes) {
        boolean isLoaded = comparedIn != NOT_COMPARED;
        if (checkpoints.contains(found)) {
            markSaved(found, mailboxes);
            comparedIn = Math.max(comparedIn, epoch);
            return Comparison.PASSED;
        }
        if (found.equals(stored)) {
            comparedIn = isLoaded ? Math.max(comparedIn, epoch) : NOT_COMPARED;
            return Comparison.PASSED;
        }
        if (!known.equals(stored)) {
            return Comparison.OUTDATED;
        }
        if (!isLoaded || found.number() >= stored.number()) {
            return Comparison.DIVERGED;
        }
        checkpoints.add(stored); // the lost commits may return, such as with the former primary
        stored = found;
        requireFullSave();
        comparedIn = Math.max(comparedIn, epoch);
        return Comparison.WENT_BACK;
    }

    private void markSaved(Mark saved, Mailboxes mailboxes) {
        stored = saved;
        checkpoints.removeIf(checkpoint -> checkpoint.number() <= saved.number());
        Set<String> omitted = mail.omittedFrom(saved.number());
        receipts.entrySet()
                .removeIf(receipt -> receipt.getValue() <= saved.number()
                        && !omitted.contains(receipt.getKey().name()));
        mail.removeSaved(saved.number(), mailboxes);
        callers.removeSaved(saved.number());
        unsaved.removeSaved(saved.number());
    }
}
