package dev.dispatch.engine.shard;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.MailCount;
import dev.dispatch.engine.shard.mailbox.Mailboxes;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.memory.NameIndex;
import dev.dispatch.engine.shard.query.MessageSelection;
import dev.dispatch.engine.shard.worker.NewWorker;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What an operator can see of the messages of a shard, and do with them. Callers must deduplicate their commands. */
public final class MailOperations {

    /** Positions can be equal after a merge. */
    public static final Comparator<Envelope> BY_ARRIVAL =
            Comparator.comparingLong(Envelope::position).thenComparing(Envelope::id);

    private final EntryColumns workers;
    private final Mailboxes mailboxes;
    private final ShardMail mail;
    private final ChangeTracker changes;
    private final TurnLoopNotifier turnLoop;

    MailOperations(EntryColumns workers, ShardMail mail, ChangeTracker changes, TurnLoopNotifier turnLoop) {
        this.workers = workers;
        this.mailboxes = workers.mailboxes;
        this.mail = mail;
        this.changes = changes;
        this.turnLoop = turnLoop;
    }

    /** A view of the waiting messages of a worker, in their order. */
    public Collection<Envelope> mailbox(String name) {
        return mailboxes.of(name);
    }

    public Stream<Envelope> deadLetters() {
        return mailboxes.deadLetters().stream().filter(each -> !mail.isHidden(each));
    }

    /** Waiting messages come in the order of their mailboxes, and dead letters in any order. */
    public Stream<Envelope> select(MessageSelection selection) {
        Predicate<String> selectsName = selection.workers().matcher();
        Stream<Envelope> ofWorkers = selection.isDead()
                ? deadLetters(selection.ids()).filter(each -> selectsName.test(each.name()))
                : selection.workers().list().stream().flatMap(name -> mailbox(name).stream());
        return ofWorkers.filter(each -> MessageSelection.timeOf(each) <= selection.until()
                && (selection.ids().isEmpty() || selection.ids().contains(each.id())));
    }

    /** All dead letters if there are no ids. */
    private Stream<Envelope> deadLetters(Set<UUID> ids) {
        return ids.isEmpty()
                ? deadLetters()
                : ids.stream().map(mailboxes::findDeadLetter).filter(each -> each != null && !mail.isHidden(each));
    }

    public MailCount count() {
        return new MailCount(
                mailboxes.waiting(),
                mailboxes.oldestSentAt(),
                mailboxes.deadLetters().size() - mail.countHidden());
    }

    /**
     * Moves a dead letter to the end of its mailbox, or makes the retry of a first message due now. Returns false if
     * there is no such message, or if {@link ShardMail#send} would refuse it. The caller brings the body, which the
     * shard may have left to the store.
     */
    public boolean retry(Message message, @Nullable NewWorker initial, int limit, long now) {
        String name = message.name();
        Envelope envelope = findIdle(name, message.id());
        if (envelope == null) {
            return false;
        }
        if (envelope.equals(mailboxes.first(name))) {
            mail.replaceFirst(envelope.postponed(envelope.failure(), Math.min(envelope.dueAt(), now)));
            return true;
        }
        if (!envelope.isDead() || mail.check(name, initial, limit) != ShardMail.SendResult.ACCEPTED) {
            return false;
        }
        mailboxes.remove(envelope);
        changes.mailChanged(mail.append(message, initial, now));
        return true;
    }

    /** Retries messages in this order, and returns how many. {@code initial} has the workers that may be created. */
    public int retry(List<Message> all, List<NewWorker> initial, int limit, long now) {
        Map<String, NewWorker> byName = initial.stream().collect(Collectors.toMap(NewWorker::name, worker -> worker));
        int retried = 0;
        for (Message message : all) {
            retried += retry(message, byName.get(message.name()), limit, now) ? 1 : 0;
        }
        return retried;
    }

    /** Removes a dead letter or a waiting message. Returns false if there is none, or if it is being handled. */
    public boolean discard(String name, UUID id, long now) {
        Envelope envelope = findIdle(name, id);
        if (envelope == null) {
            return false;
        }
        int slot = workers.find(name);
        if (slot != NameIndex.ABSENT && !envelope.isDead()) {
            turnLoop.endPipeline(workers.entry(slot)); // it may have this message
        }
        mail.remove(envelope);
        mail.reply(envelope.message(), 0, null, "An operator has discarded the message", now);
        if (envelope.hasCreatedWorker()) {
            mail.undoCreation(name, now);
        }
        return true;
    }

    /** Discards the selected messages, and returns how many. */
    public int discard(MessageSelection selection, long now) {
        int changed = 0;
        for (Envelope envelope : select(selection).sorted(BY_ARRIVAL).toList()) {
            changed += discard(envelope.name(), envelope.id(), now) ? 1 : 0;
        }
        return changed;
    }

    private @Nullable Envelope findIdle(String name, UUID id) {
        Envelope dead = mailboxes.findDeadLetter(id);
        if (dead != null) {
            return dead.name().equals(name) && !mail.isHidden(dead) ? dead : null;
        }
        int slot = workers.find(name);
        int running = slot != NameIndex.ABSENT && workers.entry(slot).isReceiving() ? 1 : 0;
        return mailboxes.of(name).stream()
                .skip(running)
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElse(null);
    }
}
