package dev.dispatch.engine.roster.application;

import dev.dispatch.engine.roster.application.Exchange.Watcher;
import dev.dispatch.engine.roster.application.WorkerEntry.Attempt;
import org.jspecify.annotations.Nullable;

/**
 * Tells the turn loop of this process what happens to a roster between two exchanges. It is not replicated, so no change of
 * the roster may depend on it.
 */
final class TurnLoopNotifier {
    private @Nullable Watcher watcher;

    /** The earliest deadline that the watcher knows. */
    private long announced;

    private long notBefore = Long.MIN_VALUE;

    boolean hasWatcher() {
        return watcher != null;
    }

    void attach(@Nullable Watcher watcher, long knownDeadline) {
        this.watcher = watcher;
        announced = knownDeadline;
    }

    /** Stops the notifications, without telling the watcher. */
    void detach() {
        watcher = null;
    }

    /** Tells the watcher that this roster object is no longer in use here, and detaches it. */
    void announceReplacement() {
        if (watcher != null) {
            watcher.replaced();
        }
        detach();
    }

    /** Announces a deadline, unless the watcher knows an earlier one. */
    void announceDeadline(long deadline) {
        long dueAt = Math.max(deadline, notBefore);
        if (dueAt < announced && watcher != null) {
            announced = dueAt;
            watcher.dueAt(dueAt);
        }
    }

    /** Announces this time instead of any earlier deadline, until {@link #stopDeferring}. */
    void deferUntil(long time) {
        notBefore = time;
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
}
