package dev.dispatch.engine.shard.storeless;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.MailChange;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.worker.FollowUp;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the mail of the two sides of a split, without a store. The mailbox, the keys and the follow-ups of a worker
 * come from the side whose state has won. A message that waits only on the losing side may already be part of that
 * state. So it becomes a dead letter, and an operator decides.
 */
public final class MailMerge {

    private static final String LOST =
            "The other side of a network split has changed the worker, and may have handled this message";

    private static final Comparator<Envelope> PREFERENCE = Comparator.comparing(Envelope::isDead)
            .thenComparingLong(Envelope::position)
            .thenComparingLong(Envelope::dueAt)
            .thenComparing(Envelope::status)
            .thenComparingInt(Envelope::attempts)
            .thenComparing(Envelope::failure);

    private final Function<String, @Nullable WorkerSnapshot> merged;
    private final Map<UUID, Envelope> messages = new HashMap<>();
    private final List<UsedKey> keys = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private final List<FollowUp> followUps = new ArrayList<>();
    private final List<UsedKey> receipts = new ArrayList<>();
    private final Set<UUID> unreported = new TreeSet<>();
    private long lastPosition;

    /** {@code merged} finds a worker in the shard that already has the workers of both sides. */
    public MailMerge(Function<String, @Nullable WorkerSnapshot> merged) {
        this.merged = merged;
    }

    public void add(Function<String, @Nullable WorkerSnapshot> side, MailSnapshot mail) {
        Predicate<MailChange> hasWon = change -> hasWon(side, change.name());
        for (Envelope envelope : mail.messages()) {
            Envelope kept =
                    envelope.isDead() || hasWon.test(envelope) ? envelope : envelope.dead(LOST, envelope.dueAt());
            if (kept.isDead() && !envelope.isDead()) {
                unreported.add(kept.id());
            }
            messages.merge(kept.id(), kept, BinaryOperator.minBy(PREFERENCE));
        }
        mail.keys().stream().filter(hasWon).forEach(keys::add);
        mail.replies().stream().filter(hasWon).forEach(replies::add);
        mail.followUps().stream().filter(hasWon).forEach(followUps::add);
        receipts.addAll(mail.receipts());
        unreported.addAll(mail.unreported());
        lastPosition = Math.max(lastPosition, mail.lastPosition());
    }

    /** True for both sides if they agree, and for a side that has no such worker. */
    private boolean hasWon(Function<String, @Nullable WorkerSnapshot> side, String name) {
        WorkerSnapshot own = side.apply(name);
        WorkerSnapshot winner = merged.apply(name);
        return own == null
                || (winner != null
                        && own.enlistedAt() == winner.enlistedAt()
                        && own.entry().revision() == winner.entry().revision());
    }

    public MailSnapshot result() {
        List<Envelope> ordered = messages.values().stream()
                .sorted(Comparator.comparing((Envelope each) -> !isRunning(each))
                        .thenComparingLong(Envelope::position)
                        .thenComparingLong(each -> each.message().sentAt())
                        .thenComparing(each -> each.message().body(), Arrays::compare)
                        .thenComparing(Envelope::id))
                .toList();
        keys.sort(Comparator.comparingLong(UsedKey::expiresAt));
        replies.sort(Comparator.comparingLong(Reply::at));
        return new MailSnapshot(ordered, lastPosition, replies, keys, followUps, receipts, List.copyOf(unreported));
    }

    /** A running message must stay the first in its mailbox. */
    private boolean isRunning(Envelope envelope) {
        WorkerSnapshot worker = merged.apply(envelope.name());
        WorkerEntry.Attempt attempt = worker == null ? null : worker.entry().attempt();
        return attempt != null
                && attempt.message() != null
                && attempt.message().id().equals(envelope.id());
    }
}
