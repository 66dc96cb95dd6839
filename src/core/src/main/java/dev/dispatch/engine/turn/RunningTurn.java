package dev.dispatch.engine.turn;

import dev.dispatch.engine.history.FailureGroup;
import dev.dispatch.engine.observation.Causes;
import dev.dispatch.engine.roster.Result;
import dev.dispatch.engine.roster.Result.Outcome;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerEntry.Deadline;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.schedule.At;
import dev.dispatch.engine.schedule.Timing;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Workers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An attempt of a worker's turn. It runs in one thread; others may interrupt it. */
public final class RunningTurn<S> implements Turn {
    private static final ThreadLocal<@Nullable RunningTurn<?>> CURRENT = new ThreadLocal<>();

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final WorkerKind<S> kind;
    private final int roster;
    private final WorkerSnapshot worker;
    private final WorkerEntry entry;
    private final WorkerEntry.Attempt attempt;
    private final Set<Long> withdrawn;
    private final InstantSource clock;
    private final List<S> statesOfFailedTries = new ArrayList<>();
    private @Nullable S stateOfTry;
    private Deadline deadline;
    private @Nullable Causes failedWith;
    private @Nullable Duration delay;
    private boolean finishes;
    private @Nullable Thread thread;
    private @Nullable String interruption;
    private boolean cancelled;
    private boolean isStuck;
    private long nanos;
    private long heldMillis;
    private boolean wasAttempted;
    private @Nullable String id;
    private @Nullable String traceId;

    /** When the attempt began, in epoch milliseconds; 0 before. */
    private volatile long beganAt;

    private volatile @Nullable Result result;

    private volatile boolean isAbandoned;

    /** The attempt does not begin if its token is among the {@code withdrawn} ones by then. */
    public RunningTurn(
            WorkerKind<S> kind, int roster, WorkerSnapshot worker, Set<Long> withdrawn, InstantSource clock) {
        this.roster = roster;
        this.kind = kind;
        this.worker = worker;
        this.entry = WorkerEntry.of(worker);
        this.attempt = Objects.requireNonNull(entry.attempt());
        this.withdrawn = withdrawn;
        this.clock = clock;
        this.deadline = entry.deadline(attempt.dueAt());
    }

    /** Whether this thread is taking a turn. */
    public static boolean isInTurn() {
        return CURRENT.get() != null;
    }

    /** How late the attempt began, or is if it has not begun, in milliseconds. */
    long lateness(long now) {
        return (hasBegun() ? beganAt : now) - entry.dueSince(attempt.dueAt());
    }

    boolean hasBegun() {
        return beganAt != 0;
    }

    /** How long the attempt took. */
    long nanos() {
        return nanos;
    }

    boolean isTimedOut() {
        return TimeUnit.NANOSECONDS.toMillis(nanos) - heldMillis
                > kind.settings().timeout().toMillis();
    }

    /** Notes how long the attempt has waited for room in a connection pool, which does not count for its timeout. */
    void setHeld(long millis) {
        heldMillis = millis;
    }

    boolean wasAttempted() {
        return wasAttempted;
    }

    public boolean hasResult() {
        return result != null;
    }

    /** The trace that has enlisted the worker; null without one, and after the first turn. */
    @Nullable
    String trace() {
        return attempt.trace();
    }

    /** Only after the attempt has ended. */
    public Result result() {
        return Objects.requireNonNull(result);
    }

    /** Why the attempt has failed; null if it has not. */
    @Nullable
    public Causes failedWith() {
        return failedWith;
    }

    /** The key of the worker's roster. */
    int roster() {
        return roster;
    }

    long token() {
        return attempt.token();
    }

    boolean isSuspect() {
        return entry.isSuspect();
    }

    /** Runs the attempt and sets its result, or returns false if it was cancelled. Nothing that a worker throws gets out. */
    public boolean run() {
        if (!begin()) {
            return false;
        }
        kind.observer().observe(this);
        return true;
    }

    /** Calls the worker and sets the result. Returns why the attempt failed; null if it did not. */
    @Nullable
    Causes attempt(@Nullable String ownTraceId) {
        wasAttempted = true;
        traceId = ownTraceId;
        Decoded<S> before = null;
        try {
            before = kind.codec().read(entry.state());
            roundUpDeadline(before.state());
            stateOfTry = before.state();
            S after = kind.worker().get().turn(before.state(), this);
            if (finishes) {
                end(Outcome.FINISHED, after == null ? null : lastState(after, before), dueAt(Roster.NEVER), null);
            } else if (after == null) {
                throw new IllegalStateException("The turn returned null instead of the new state");
            } else {
                byte[] state = kind.write(after, before);
                Instant now = clock.instant();
                Timing timing = kind.timing(after);
                Deadline next =
                        delay != null ? timing.afterDelay(delay, now) : timing.afterTurn(deadline, now.toEpochMilli());
                end(Outcome.COMPLETED, state, next, null);
            }
            return null;
        } catch (Throwable failure) {
            long retryAt = RetryBackoff.retryAt(kind, worker, before, deadline, clock.millis());
            Causes causes = Causes.of(failure);
            end(causes.isOutOfMemory() ? Outcome.OUT_OF_MEMORY : Outcome.FAILED, null, dueAt(retryAt), causes);
            return causes;
        }
    }

    /** Only the console shows it, so a state that cannot be kept is no reason to repeat the turn. */
    private byte @Nullable [] lastState(S after, Decoded<S> before) {
        try {
            return kind.write(after, before);
        } catch (IllegalArgumentException e) {
            log.debug("{} ({}) finishes with the state before its last turn", name(), kind.name(), e);
            return null;
        }
    }

    /** The {@link ScheduleReview} does the same, but only for workers that are not due yet. */
    private void roundUpDeadline(S state) {
        try {
            if (At.mayBeTruncated(deadline) && kind.timing(state) instanceof At at) {
                deadline = at.roundedUp(deadline);
            }
        } catch (RuntimeException e) {
            log.debug("The schedule of {} ({}) failed; its turn may repair the state", name(), kind.name(), e);
        }
    }

    private Deadline dueAt(long time) {
        return new Deadline(time, entry.schedule(), entry.plannedAt());
    }

    private synchronized boolean begin() {
        if (cancelled || (!withdrawn.isEmpty() && withdrawn.contains(token()))) {
            return false;
        }
        CURRENT.set(this);
        thread = Thread.currentThread();
        beganAt = clock.millis();
        nanos = epochNanos();
        if (interruption != null) {
            thread.interrupt();
        }
        return true;
    }

    private long epochNanos() {
        Instant now = clock.instant();
        return now.getEpochSecond() * 1_000_000_000 + now.getNano();
    }

    /** Notes that no result will come, as the thread ends with an error. Needs no memory. */
    void abandon() {
        isAbandoned = true;
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    /** Prevents the attempt, and returns false if it has begun. */
    synchronized boolean cancel() {
        cancelled = !hasBegun();
        return cancelled;
    }

    /** Interrupts an attempt that takes too long, and logs once if that does not end it. */
    synchronized void enforceTimeout(long now) {
        if (thread == null || now - beganAt <= kind.settings().timeout().toMillis() || isStuck) {
            return;
        }
        if (interruption == null) {
            interrupt("Interrupted after %d s, the limit of dispatch.workers.%s.timeout"
                    .formatted((now - beganAt) / 1_000, kind.name()));
        } else {
            isStuck = true;
            log.warn(
                    "A turn of {} ({}) is stuck: the thread {} ignores its interrupt. The worker waits until that thread or this instance ends",
                    name(),
                    kind.name(),
                    thread.getName());
        }
    }

    private synchronized void end(Outcome outcome, byte @Nullable [] state, Deadline next, @Nullable Causes causes) {
        thread = null;
        var unused = Thread.interrupted(); // meant for this turn, not for the next one in this thread
        CURRENT.remove();
        nanos = Math.max(0, epochNanos() - nanos); // the clock may have stepped back
        int millis = (int) Math.min(Integer.MAX_VALUE, nanos / 1_000_000);
        String failure = causes == null ? "" : Objects.requireNonNullElseGet(interruption, causes::message);
        long cause = causes == null ? 0 : FailureGroup.cause(causes.fingerprint(), failure, name());
        failedWith = causes;
        result = new Result(worker.name(), attempt.token(), state, next, failure, outcome, millis, traceId, cause);
    }

    /** Interrupts the attempt once, now or when it begins. */
    synchronized void interrupt(String reason) {
        if (interruption == null) {
            interruption = reason;
            if (thread != null) {
                thread.interrupt();
            }
        }
    }

    /** Returns what undoes all later calls of {@link #next} and {@link #finish}. */
    Runnable savepoint() {
        Duration savedDelay = delay;
        boolean savedFinishes = finishes;
        return () -> {
            delay = savedDelay;
            finishes = savedFinishes;
            statesOfFailedTries.add(Objects.requireNonNull(stateOfTry));
        };
    }

    /** Reads the state again if a failed try has had this object, because that try may have modified it. */
    @Nullable
    Object stateForTry(@Nullable Object given) {
        if (statesOfFailedTries.stream().noneMatch(state -> state == given)) {
            return given;
        }
        stateOfTry = kind.codec().read(entry.state()).state();
        return stateOfTry;
    }

    @Override
    public String name() {
        return worker.name();
    }

    @Override
    public String id() {
        if (id == null) {
            String edit = entry.edit() == 0 ? "" : "#" + entry.edit();
            String turn = kind.name() + "/" + worker.name() + "/" + worker.enlistedAt() + "/" + worker.turns() + edit;
            id = UUID.nameUUIDFromBytes(turn.getBytes(StandardCharsets.UTF_8)).toString();
        }
        return id;
    }

    @Override
    public Instant dueAt() {
        return Instant.ofEpochMilli(deadline.at());
    }

    @Override
    public Duration failingFor() {
        return entry.failure() == null || !entry.isFailing()
                ? Duration.ZERO
                : Duration.ofMillis(Math.max(1, clock.millis() - entry.failure().since()));
    }

    @Override
    public void next(Duration after) {
        delay = Objects.requireNonNull(after);
    }

    @Override
    public void finish() {
        finishes = true;
    }
}
