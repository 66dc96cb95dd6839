package dev.dispatch.engine.shard;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.poll.Poll.Watcher;
import dev.dispatch.engine.shard.poll.ShardEvents;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerEntry.Attempt;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the turn loop of this process when something happens to a shard between two polls, such as a new deadline or a
 * message. The loop leaves a {@link Watcher} with each poll for that purpose. A backup has no watcher, so its notifier
 * wakes nobody. The notifier is not replicated, so no change of the shard may depend on it.
 */
final class TurnLoopNotifier {
    /**
     * A save or a comparison wakes the turn loop for the turns that wait for it. If none comes, the loop asks again
     * after this time.
     */
    static final long SAVE_RECHECK_MILLIS = 500;

    private @Nullable Watcher watcher;

    /** The earliest deadline that was announced since the last poll. */
    private long announced;

    /** The deadline in the answer to the last poll; {@link Deadline#NEVER} if a deadline was deferred since then. */
    private long known;

    private long notBefore = Long.MIN_VALUE;

    private boolean hasAskedForPoll;

    /** The watcher of the owner's running poll; null between polls. The answer to that poll carries the events. */
    private @Nullable Watcher answered;

    private final List<ShardEvents.GaveUp> gaveUp = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();

    boolean hasWatcher() {
        return watcher != null;
    }

    void attach(@Nullable Watcher watcher, long knownDeadline) {
        this.watcher = watcher;
        announced = Deadline.NEVER;
        known = knownDeadline;
        hasAskedForPoll = false;
        answered = null;
    }

    /**
     * Stops all notifications but {@link #askForSave} until {@link #attach}. Collects replies meanwhile, unless this is
     * a backup.
     */
    void beginPoll(@Nullable Watcher next) {
        watcher = null;
        answered = next;
    }

    /** Tells the watcher that this shard object is no longer in use here, and detaches it. */
    void announceReplacement() {
        if (watcher != null) {
            watcher.replaced();
        }
        watcher = null;
    }

    /**
     * Announces a deadline that a command has set, unless an earlier one was announced. An earlier deadline in the last
     * answer does not count, because that one waits for a round.
     */
    void announceDeadline(long deadline) {
        long dueAt = Math.max(deadline, notBefore);
        if (dueAt < announced && watcher != null) {
            announced = dueAt;
            watcher.dueAt(dueAt);
        }
    }

    /** Announces the earliest deadline of the shard, if a turn may have waited for the save that has just ended. */
    void announceAfterSave(long earliest) {
        if (earliest < known) {
            announceDeadline(earliest);
        }
    }

    /** Announces this time instead of any earlier deadline, until {@link #stopDeferring}. */
    void deferUntil(long time) {
        notBefore = time;
        known = Deadline.NEVER;
    }

    void stopDeferring() {
        notBefore = Long.MIN_VALUE;
    }

    /** Keeps an attempt from beginning, if it is handed out but still waits for a thread. */
    void withdraw(@Nullable Attempt attempt) {
        if (attempt != null && watcher != null) {
            watcher.withdrawn(attempt.token());
        }
    }

    /** If this worker handles a message, ends all pipelines of the shard after their present or first message. */
    void endPipeline(WorkerEntry entry) {
        if (entry.isReceiving() && watcher != null) {
            watcher.endPipelines();
        }
    }

    void askForPoll() {
        if (watcher != null && !hasAskedForPoll) {
            hasAskedForPoll = true;
            watcher.needsPoll();
        }
    }

    /** Keeps the events for the next poll of an owner, because a shard has no watcher right after a load or a move. */
    void reportGaveUp(ShardEvents.GaveUp worker) {
        gaveUp.add(worker);
        askForPoll();
    }

    void reportReply(Reply reply) {
        if (watcher != null || answered != null) {
            replies.add(reply);
            askForPoll();
        }
    }

    /** For an erasure. */
    void forgetEvents(Set<String> names) {
        gaveUp.removeIf(worker -> names.contains(worker.name()));
        replies.removeIf(reply -> names.contains(reply.name()));
    }

    void askForSave() {
        Watcher present = watcher != null ? watcher : answered;
        if (present != null) {
            present.needsSave();
        }
        askForPoll(); // without a store, its answer reports the follow-ups
    }

    ShardEvents takeEvents(List<Envelope> deadLetters, boolean hasFollowUps) {
        if (!hasFollowUps && deadLetters.isEmpty() && gaveUp.isEmpty() && replies.isEmpty()) {
            return ShardEvents.NONE;
        }
        ShardEvents events = new ShardEvents(deadLetters, List.copyOf(gaveUp), List.copyOf(replies), hasFollowUps);

        gaveUp.clear();
        replies.clear();
        return events;
    }
}
