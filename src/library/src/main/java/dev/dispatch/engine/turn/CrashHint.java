package dev.dispatch.engine.turn;

import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.worker.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if a kind reaches its limit right after a crash. Turns that each fit into the heap can fill it together,
 * and then crash each start. It warns at the hand-out, because a full heap may end the process without another line.
 * Only the thread of the {@link TurnLoop} calls it.
 */
final class CrashHint {
    /** The turns of several rosters reach the limit together, and only some of these rosters may know of the crash. */
    private static final long WINDOW_MILLIS = 10_000;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final WorkerKind<?> kind;
    private long crashSeenAt;
    private boolean isDone;

    CrashHint(WorkerKind<?> kind) {
        this.kind = kind;
        // The store records the attempts of jobs without a crash too. A limit of 1 cannot be lowered
        this.isDone = kind.isRecurring() || kind.settings().limit() == 1;
    }

    /** The links must already have the attempts of the answer. */
    void onAnswer(Exchange.Answer answer, RosterLinks links, long now) {
        if (isDone || answer.due().isEmpty()) {
            return;
        }
        if (followsCrash(answer)) {
            crashSeenAt = now;
        }
        int limit = kind.settings().limit();
        if (Math.abs(now - crashSeenAt) < WINDOW_MILLIS && links.turnCount() - links.requestedTurns() >= limit) {
            isDone = true;
            log.warn(
                    "After a crash or a kill, {} turns of {} begin at once. If an instance ran out of memory, lower dispatch.workers.{}.limit",
                    limit,
                    kind.name(),
                    kind.name());
        }
    }

    private static boolean followsCrash(Exchange.Answer answer) {
        return answer.recordedAt() != 0
                || answer.due().stream()
                        .anyMatch(worker -> WorkerEntry.of(worker).crashes() > 0);
    }
}
