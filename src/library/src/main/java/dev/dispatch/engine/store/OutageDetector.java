package dev.dispatch.engine.store;

import dev.dispatch.engine.background.Watchdog;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.store.sql.session.WaitListener;
import dev.dispatch.engine.store.tables.HeartbeatTimes;
import dev.dispatch.settings.DispatchProperties.Acknowledge;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides when the store of an application counts as away: after two failures in a row, or while it is silent. Silence
 * is one long wait for a connection, a statement or a commit. The work between those waits never counts, however long a
 * save takes.
 *
 * <p>It logs one warning for each outage. The {@link CommitLoop} reports to it, and any thread may ask it.
 */
final class OutageDetector implements WaitListener {

    /**
     * A wait that outlasts this time may have been a freeze of this process. So when a thread first finds its
     * {@link Watchdog} expired, the store has this time again.
     */
    private static final Duration GRACE = Duration.ofMillis(750);

    /** A wait gets its grace only once, because nobody renews the watchdog regularly. */
    private static final Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);

    /**
     * Short silences are logged once in this period, because a program that blocks the store in one transaction does so
     * in many.
     */
    private static final Duration SILENCE_WARNING_INTERVAL = Duration.ofMinutes(10);

    /** Each silence of this length is logged, because it is more likely an outage than a blocking transaction. */
    private static final Duration LONG_SILENCE = Duration.ofSeconds(10);

    /** After an outage, a statement has this long to end by itself. */
    private static final Duration RECOVERY = Duration.ofMillis(750);

    private static final long NOT_WAITING = Long.MIN_VALUE;
    private static final Logger log = LoggerFactory.getLogger(OutageDetector.class);

    private final Duration maxSilence;
    private final String effect;
    private final String silenceMessage;
    private final LongSupplier nanoTime;
    private final AtomicReference<Watchdog> watchdog = new AtomicReference<>(Watchdog.start(0, NEVER));
    /** Held during an abort, so that the loop cannot return its connection to the application's pool meanwhile. */
    private final Object connectionLock = new Object();

    private volatile @Nullable Connection connection;
    private volatile @Nullable Thread loop;
    private volatile long waitingSince = NOT_WAITING;
    private volatile @Nullable String failureMessage;

    // Guarded by this

    private long nextSilenceWarningAt;
    private boolean hasWarned;
    private boolean toleratesFailure;

    OutageDetector(Acknowledge acknowledge, LongSupplier nanoTime) {
        this.maxSilence = acknowledge == Acknowledge.STORED ? CallTimes.SILENCE_IF_STORED : CallTimes.SILENCE;
        this.effect = acknowledge == Acknowledge.STORED ? "Calls are refused" : "Calls are not durable";
        this.silenceMessage =
                "%s, because the store has not answered for %d s. If the transaction of a caller blocks the store, use onCommit()"
                        .formatted(effect, maxSilence.toSeconds());
        this.nanoTime = nanoTime;
        this.nextSilenceWarningAt = nanoTime.getAsLong();
    }

    /** Only the waits of the calling thread count from now on. Other threads may share its database. */
    void watchThisThread() {
        loop = Thread.currentThread();
    }

    @Override
    public void beginWait() {
        if (Thread.currentThread().equals(loop)) {
            long now = nanoTime.getAsLong();
            watchdog.set(Watchdog.start(now, GRACE));
            waitingSince = now;
        }
    }

    @Override
    public synchronized void endWait() {
        if (Thread.currentThread().equals(loop)) {
            toleratesFailure &= !isSilentFor(CallTimes.SILENCE);
            waitingSince = NOT_WAITING;
        }
    }

    @Override
    public void use(@Nullable Connection used) {
        if (Thread.currentThread().equals(loop)) {
            synchronized (connectionLock) {
                connection = used;
            }
        }
    }

    /**
     * Aborts a statement that has hung since an outage, although the database answers others again. Otherwise the loop
     * would wait for the next retransmission of TCP, whose pauses double during an outage.
     *
     * @param answersSince the {@code nanoTime} since which the heartbeats have had their answers
     * @param executor runs the abort, which can block
     */
    void abortStalledStatement(long answersSince, Executor executor) {
        long since = waitingSince;
        boolean isStalled = connection != null
                && since != NOT_WAITING
                && answersSince - since > HeartbeatTimes.MAX_GAP.toNanos()
                && nanoTime.getAsLong() - answersSince > RECOVERY.toNanos();
        if (isStalled) {
            executor.execute(() -> abortIfWaitingSince(since));
        }
    }

    private void abortIfWaitingSince(long since) {
        synchronized (connectionLock) {
            Connection stalled = connection;
            if (stalled != null && waitingSince == since) {
                connection = null;
                try {
                    stalled.abort(Runnable::run);
                } catch (SQLException e) {
                    log.debug("Could not abort a stalled statement; its timeout ends it", e);
                }
            }
        }
    }

    synchronized void failed(String reason) {
        String message = "%s, because the store is away: %s".formatted(effect, reason);
        if (toleratesFailure) {
            log.info("{}; retrying", reason); // a single quick failure is often only a stale connection
        } else if (!message.equals(failureMessage)) {
            log.atLevel(hasWarned ? Level.INFO : Level.WARN).log(StoreStatus.RETRYING, message);
            hasWarned = true;
            failureMessage = message;
        }
        toleratesFailure = false;
    }

    /** Ends an outage with the first commit, although the loop may need long to catch up. */
    synchronized void committed() {
        toleratesFailure = true;
        failureMessage = null;
    }

    /** A whole step of the loop has succeeded. */
    synchronized void succeeded() {
        committed();
        hasWarned = false;
    }

    /** Says why the store is away, and what that means for calls; null while it answers. */
    @Nullable
    String outage() {
        String failure = failureMessage;
        if (failure != null || !isSilentFor(maxSilence)) {
            return failure;
        }
        warnOfSilence();
        return silenceMessage;
    }

    /** The loop cannot log this itself, because it hangs. */
    private synchronized void warnOfSilence() {
        long now = nanoTime.getAsLong();
        if (!hasWarned && (now - nextSilenceWarningAt >= 0 || isSilentFor(LONG_SILENCE))) {
            hasWarned = true;
            nextSilenceWarningAt = now + SILENCE_WARNING_INTERVAL.toNanos();
            log.warn("{}", silenceMessage);
        }
    }

    boolean isSilentFor(Duration time) {
        long since = waitingSince;
        if (since == NOT_WAITING) {
            return false;
        }
        long now = nanoTime.getAsLong();
        Watchdog present = watchdog.updateAndGet(last -> last.hasExpired(now) ? last.renew(now, NEVER) : last);
        return now - since > time.toNanos() && now - present.wokeAt() > GRACE.toNanos();
    }
}
