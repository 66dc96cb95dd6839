package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.MailChange;
import dev.dispatch.engine.model.mailbox.Mailboxes;
import dev.dispatch.engine.model.value.FollowUp;
import dev.dispatch.engine.model.value.MailSnapshot;
import dev.dispatch.engine.model.value.RosterEvents;
import dev.dispatch.grid.roster.NameIndex;
import dev.dispatch.grid.roster.Roster;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/**
 * The messages of a roster. A message waits in the mailbox of its worker, and is handed out like a turn.
 *
 * <p>This class joins the parts that have the rules, and loads, copies and expires their state. Each part uses only
 * those below it:
 *
 * <ul>
 *   <li>{@link MessageIntake} adds a message, and {@link MessageResults} removes it once it is handled.
 *   <li>{@link Succession} creates its worker, and passes on the mailbox of a worker that has ended.
 *   <li>{@link RepeatFilter} has the idempotency keys.
 *   <li>{@link MessageOutcomes} has the replies and dead letters.
 *   <li>{@link MailboxWriter} records a change of a mailbox.
 * </ul>
 */
public final class RosterMail {
    /** Expired keys and replies wait this long for an exchange that is due anyway. */
    private static final long CLEANUP_DELAY_MILLIS = 5_000;

    /** The estimated heap for an unsaved change, without the content of a follow-up. */
    private static final long CHANGE_BYTES = 300;

    private final EntryColumns workers;
    private final Mailboxes mailboxes;
    private final ChangeTracker changes;
    private final TurnLoopNotifier home;
    private final MailboxWriter writer;
    private final MessageOutcomes outcomes;
    private final RepeatFilter repeats;
    private final Succession succession;
    private final MessageIntake intake;
    private final MessageResults results;

    // These stay empty with a store. Follow-ups then wait in UnsavedMail, until the store has them
    private final FollowUpQueue followUps = new FollowUpQueue();
    private final FollowUpReceipts applied = new FollowUpReceipts();

    RosterMail(
            Roster roster,
            EntryColumns workers,
            WorkerLifecycle lifecycle,
            ChangeTracker changes,
            RosterStatistics statistics,
            TurnLoopNotifier home) {
        this.workers = workers;
        this.mailboxes = workers.mailboxes;
        this.changes = changes;
        this.home = home;
        writer = new MailboxWriter(workers, changes);
        outcomes = new MessageOutcomes(workers, changes, home, writer);
        repeats = new RepeatFilter(mailboxes, changes, statistics, home, writer, outcomes);
        succession = new Succession(roster, workers, lifecycle, writer, outcomes, repeats);
        intake = new MessageIntake(workers, changes, home, writer, outcomes, repeats, succession);
        results =
                new MessageResults(workers, lifecycle, changes, home, followUps, writer, outcomes, repeats, succession);
    }

    MessageResults results() {
        return results;
    }

    public MessageIntake intake() {
        return intake;
    }

    public Succession succession() {
        return succession;
    }

    public RepeatFilter repeats() {
        return repeats;
    }

    public MessageOutcomes outcomes() {
        return outcomes;
    }

    MailboxWriter writer() {
        return writer;
    }

    public FollowUpQueue followUps() {
        return followUps;
    }

    public FollowUpReceipts appliedFollowUps() {
        return applied;
    }

    /** Collects the events for the answer to an exchange of the home. */
    RosterEvents takeEvents(long now) {
        return home.takeEvents(
                outcomes.takeUnreported(),
                followUps.report(now)
                        || !mailboxes.unchecked().isEmpty()
                        || !writer.vacant().isEmpty());
    }

    void expire(long now) {
        repeats.keys.expire(now);
        applied.receipts.expire(now);
        outcomes.expire(now);
    }

    /** See {@link RosterClock}. Only the retry of a failed message can be due later than now. */
    void shiftTimes(long millis, long now) {
        outcomes.replies.shift(millis);
        for (String name : mailboxes.names()) {
            mailboxes.reschedule(
                    name, each -> Math.min(each.dueAt() + millis, each.attempts() == 0 ? now : Roster.NEVER));
            writer.refresh(name);
        }
    }

    long nextCleanupAt() {
        long expiry = Math.min(repeats.keys.nextExpiry(), outcomes.replies.nextExpiry());
        return expiry == Roster.NEVER ? expiry : expiry + CLEANUP_DELAY_MILLIS;
    }

    long heapBytes(IntToLongFunction padding) {
        Stream<? extends MailChange> pending = changes.hasStore()
                ? changes.log().mail().changes().stream().map(UnsavedMail.Change::item)
                : followUps.all();
        long pendingBytes = pending.mapToLong(change -> CHANGE_BYTES
                        + (change instanceof FollowUp followUp
                                ? followUp.row().heapBytes() + followUp.row().padding(padding)
                                : 0))
                .sum();
        return mailboxes.heapBytes(padding)
                + outcomes.replies.heapBytes(padding)
                + repeats.keys.heapBytes()
                + applied.receipts.heapBytes()
                + pendingBytes;
    }

    void finishLoad(long now) {
        for (String name : List.copyOf(mailboxes.names())) {
            int slot = workers.find(name);
            if (slot != NameIndex.ABSENT) {
                // A version in the future shows how far the clock was ahead that has scheduled a retry
                long ahead = Math.max(0, workers.entry(slot).version() - now);
                mailboxes.reschedule(
                        name, each -> each.dueAt() <= now ? each.dueAt() : Math.max(now, each.dueAt() - ahead));
            } else if (Objects.requireNonNull(mailboxes.first(name)).status() != Envelope.Status.CREATING) {
                succession.giveUpAll(name, "The store has no such worker", now);
            }
            writer.refresh(name);
        }
    }

    MailSnapshot snapshot() {
        return new MailSnapshot(
                mailboxes.all().toList(),
                mailboxes.lastPosition(),
                outcomes.replies.all(),
                repeats.keys.all(),
                followUps.all().toList(),
                applied.receipts.all(),
                List.copyOf(outcomes.unreported));
    }

    /** Adds a message from the store. The messages of a worker must come in the order of their positions. */
    public void restore(Envelope envelope) {
        mailboxes.add(envelope);
    }

    void restore(MailSnapshot snapshot) {
        for (Envelope envelope : snapshot.messages()) {
            mailboxes.add(envelope);
            writer.refresh(envelope.name());
        }
        mailboxes.skipPositions(snapshot.lastPosition());
        snapshot.replies().forEach(outcomes.replies::add);
        snapshot.keys().forEach(repeats.keys::add);
        snapshot.followUps().forEach(followUps::add);
        snapshot.receipts().forEach(applied.receipts::add);
        outcomes.unreported.addAll(snapshot.unreported());
    }
}
