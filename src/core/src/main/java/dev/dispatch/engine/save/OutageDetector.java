package dev.dispatch.engine.save;

import dev.dispatch.engine.settings.DispatchProperties.Acknowledge;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when the store counts as away: after two failures in a row, or while it is silent. Only its loop reports; any thread may ask. */
final class OutageDetector {

    private static final Duration SILENCE = Duration.ofSeconds(2);

    /** A refusal is worse than a wait, so a call with {@code stored} waits for most of its timeout. */
    private static final Duration SILENCE_IF_STORED = Duration.ofSeconds(6);

    /** A program that blocks the store in one transaction does so in many. */
    private static final Duration SILENCE_WARNINGS = Duration.ofMinutes(10);

    /** Each silence of this length is logged, because it is more likely an outage than a blocking transaction. */
    private static final Duration LONG_SILENCE = Duration.ofSeconds(10);

    private static final long NOT_WAITING = Long.MIN_VALUE;
    private static final Logger log = LoggerFactory.getLogger(OutageDetector.class);

    private final Duration patience;
    private final String effect;
    private final String silence;
    private final LongSupplier nanoTime;
    private long warnAt;
    private long warnedOf = NOT_WAITING;
    private volatile long waitingSince = NOT_WAITING;
    private volatile @Nullable String failure;
    private boolean hasFailed;

    OutageDetector(Acknowledge acknowledge, LongSupplier nanoTime) {
        this.patience = acknowledge == Acknowledge.STORED ? SILENCE_IF_STORED : SILENCE;
        this.effect = acknowledge == Acknowledge.STORED ? "Calls are refused" : "Calls are not durable";
        this.silence =
                "%s, because the store has not answered for %d s. If the transaction of a caller blocks the store, use onCommit()"
                        .formatted(effect, patience.toSeconds());
        this.nanoTime = nanoTime;
        this.warnAt = nanoTime.getAsLong();
    }

    /** The loop begins to use the store, or has got an answer and goes on. */
    void beginWait() {
        waitingSince = nanoTime.getAsLong();
    }

    /** The loop pauses, or waits for other instances. */
    void endWait() {
        waitingSince = NOT_WAITING;
    }

    /** A single quick failure is often only a stale connection. */
    void failed(String reason) {
        if (hasFailed || isSilentFor(SILENCE)) {
            boolean isNew = failure == null;
            failure = "%s, because the store is away: %s".formatted(effect, reason);
            if (isNew) {
                log.warn("{}", failure);
            }
        }
        hasFailed = true;
    }

    void succeeded() {
        hasFailed = false;
        failure = null;
    }

    /** See {@link StoreStatus#outage}. */
    @Nullable
    String outage() {
        String known = failure;
        if (known != null || !isSilentFor(patience)) {
            return known;
        }
        warnOfSilence();
        return silence;
    }

    /** The loop cannot log this itself, because it hangs. */
    private synchronized void warnOfSilence() {
        long now = nanoTime.getAsLong();
        if (warnedOf != waitingSince && (now - warnAt >= 0 || isSilentFor(LONG_SILENCE))) {
            warnedOf = waitingSince;
            warnAt = now + SILENCE_WARNINGS.toNanos();
            log.warn("{}", silence);
        }
    }

    private boolean isSilentFor(Duration time) {
        long since = waitingSince;
        return since != NOT_WAITING && nanoTime.getAsLong() - since > time.toNanos();
    }
}
