package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Mailboxes;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.mailbox.Replies;
import dev.dispatch.engine.model.mailbox.Reply;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells what has become of a message: a caller gets a reply, and a message that cannot be handled becomes a dead
 * letter. So no message is dropped silently.
 */
public final class MessageOutcomes {

    private final EntryColumns workers;
    private final Mailboxes mailboxes;
    private final ChangeTracker changes;
    private final TurnLoopNotifier home;
    private final MailboxWriter writer;
    final Replies replies = new Replies();

    /**
     * The dead letters that no home has heard of. They can arise while the roster has no home, such as right after a
     * load.
     */
    final Set<UUID> unreported = new LinkedHashSet<>();

    MessageOutcomes(EntryColumns workers, ChangeTracker changes, TurnLoopNotifier home, MailboxWriter writer) {
        this.workers = workers;
        this.mailboxes = workers.mailboxes;
        this.changes = changes;
        this.home = home;
        this.writer = writer;
    }

    void reply(Message message, long token, byte @Nullable [] state, String failure, long now) {
        Message.Caller caller = message.caller();
        if (caller != null) {
            Reply reply = new Reply(message.id(), message.name(), caller, token, state, failure, now);
            replies.add(reply);
            changes.mailChanged(reply);
            home.reportReply(reply);
        }
    }

    public @Nullable Reply findReply(UUID message) {
        return replies.find(message);
    }

    /**
     * Confirms that a reply is still the outcome of its message, and removes the dead letter of a failure. Once this
     * change is acknowledged, the outcome is as safe as any acknowledged call. The caller must deduplicate its
     * commands.
     */
    public boolean claim(UUID message, long token) {
        Reply reply = replies.find(message);
        if (reply == null || reply.token() != token) {
            return false;
        }
        replies.remove(message);
        forget(reply, writer::remove);
        return true;
    }

    private void forget(Reply reply, Consumer<Envelope> onDeadLetter) {
        if (changes.hasStore()) {
            changes.log().mail().forget(reply);
        }
        Envelope deadLetter = mailboxes.findDeadLetter(reply.message());
        if (deadLetter != null) {
            onDeadLetter.accept(deadLetter);
        }
    }

    /** Makes a dead letter of a message that was in no mailbox. */
    public void giveUp(Message message, String reason, KeyCheck key, long now) {
        Envelope envelope = new Envelope(message, mailboxes.lastPosition() + 1, Envelope.Status.WAITING, now);
        if (key.result() == KeyCheck.Result.FAILED) {
            addUnchecked(envelope, reason, now);
        } else {
            addDeadLetter(envelope, reason, 0, now);
        }
    }

    void giveUpFirst(int slot, String reason, long now) {
        Envelope first = Objects.requireNonNull(workers.firstMessage(slot));
        mailboxes.remove(first);
        workers.refresh(slot);
        addDeadLetter(first, reason, 0, now);
    }

    void addUnchecked(Envelope envelope, String reason, long now) {
        Envelope hidden = envelope.unchecked(reason, now);
        mailboxes.add(hidden);
        changes.mailChanged(hidden);
        home.askForExchange();
    }

    /** The messages that wait for {@link RepeatFilter#settle}, without their bodies. */
    public Stream<Message> unchecked() {
        return mailboxes.unchecked().stream()
                .map(each -> each.withBody(new byte[0]).message());
    }

    /**
     * The dead letter of a call stays hidden while its reply waits. It appears only if the caller does not
     * {@link #claim} that reply.
     */
    void addDeadLetter(Envelope envelope, String reason, long token, long now) {
        Envelope dead = envelope.dead(reason, now);
        mailboxes.add(dead);
        changes.mailChanged(dead);
        reply(envelope.message(), token, null, reason, now);
        if (!isHidden(dead)) {
            report(dead);
        }
    }

    private void report(Envelope deadLetter) {
        unreported.add(deadLetter.id());
        home.askForExchange();
    }

    boolean isHidden(Envelope deadLetter) {
        return replies.find(deadLetter.id()) != null || deadLetter.status() == Envelope.Status.UNCHECKED;
    }

    /** Counts the hidden dead letters by their replies, which expire within seconds. Dead letters can pile up. */
    long countHidden() {
        return mailboxes.unchecked().size()
                + replies.all().stream()
                        .filter(reply -> mailboxes.findDeadLetter(reply.message()) != null)
                        .count();
    }

    List<Envelope> takeUnreported() {
        List<Envelope> deadLetters = unreported.isEmpty()
                ? List.of()
                : unreported.stream()
                        .map(mailboxes::findDeadLetter)
                        .filter(Objects::nonNull)
                        .toList();
        unreported.clear();
        return deadLetters;
    }

    void expire(long now) {
        replies.expire(now, reply -> forget(reply, this::report));
    }
}
