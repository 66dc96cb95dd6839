package dev.dispatch.engine.turn.observation;

import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.worker.Workers;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if a kind reaches its limit right after a crash. Turns that each fit into the heap can fill it together,
 * and then crash each start. It warns at the hand-out, because a full heap may end the process without another line.
 * Only the thread of the turn loop calls it.
 */
public final class CrashHint {
    /** The turns of several rosters reach the limit together, and only some of these rosters may know of the crash. */
    private static final long WINDOW_MILLIS = 10_000;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final String kind;
    private final int limit;
    private final IntSupplier openAttempts;
    private long crashSeenAt;
    private boolean isDone;

    public CrashHint(String kind, int limit, boolean isRecurring, IntSupplier openAttempts) {
        this.kind = kind;
        this.limit = limit;
        this.openAttempts = openAttempts;
        // The store records the attempts of jobs without a crash too. A limit of 1 cannot be lowered
        this.isDone = isRecurring || limit == 1;
    }

    /** The attempts of the answer must already count as open. */
    public void onAnswer(Exchange.Answer answer, long now) {
        if (isDone || answer.due().isEmpty()) {
            return;
        }
        if (followsCrash(answer)) {
            crashSeenAt = now;
        }
        if (Math.abs(now - crashSeenAt) < WINDOW_MILLIS && openAttempts.getAsInt() >= limit) {
            isDone = true;
            log.warn(
                    "After a crash or a kill, {} turns of {} begin at once. If an instance ran out of memory, lower dispatch.workers.{}.limit",
                    limit,
                    kind,
                    kind);
        }
    }

    private static boolean followsCrash(Exchange.Answer answer) {
        return answer.recordedAt() != 0
                || answer.due().stream()
                        .anyMatch(worker -> WorkerEntry.of(worker).crashes() > 0);
    }
}
