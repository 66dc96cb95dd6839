package dev.dispatch.engine.turn;

import dev.dispatch.engine.history.FailureGroup;
import dev.dispatch.engine.observation.CauseChain;
import dev.dispatch.engine.pool.PoolTicket;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.TurnResult;
import dev.dispatch.engine.roster.application.TurnResult.Outcome;
import dev.dispatch.engine.roster.application.WorkerEntry;
import dev.dispatch.engine.roster.application.WorkerEntry.Deadline;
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

/**
 * One attempt of a worker's turn. {@link #callWorker} reads the state, calls the worker, and computes the result: the new state with its deadline, or
 * the time of the retry. The worker sees this object as its {@link Turn}.
 *
 * <p>The attempt runs in one thread. Other threads stop it through its {@link #control}.
 */
final class RunningTurn<S> implements Turn {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    final AttemptControl control = new AttemptControl();

    private final WorkerKind<S> kind;
    private final int rosterKey;
    private final WorkerSnapshot worker;
    private final WorkerEntry entry;
    private final WorkerEntry.Attempt attempt;
    private final Set<Long> withdrawn;
    private final InstantSource clock;
    private Deadline deadline;
    private @Nullable String id;
    private @Nullable String traceId;
    private volatile @Nullable PoolTicket poolTicket;

    // What the worker has asked for
    private @Nullable Duration delay;
    private boolean finishes;

    // For advice that retries within this attempt; see TurnRollbackInterceptor
    private @Nullable S stateOfTry;
    private List<S> statesOfFailedTries = List.of();

    private boolean wasAttempted;
    private long nanos;
    private @Nullable CauseChain failedWith;
    private volatile @Nullable TurnResult result;

    /** The attempt does not begin if its token is among the {@code withdrawn} ones by then. */
    RunningTurn(WorkerKind<S> kind, int rosterKey, WorkerSnapshot worker, Set<Long> withdrawn, InstantSource clock) {
        this.rosterKey = rosterKey;
        this.kind = kind;
        this.worker = worker;
        this.entry = WorkerEntry.of(worker);
        this.attempt = Objects.requireNonNull(entry.attempt());
        this.withdrawn = withdrawn;
        this.clock = clock;
        this.deadline = entry.deadline(attempt.dueAt());
    }

    /**
     * Runs the attempt and sets its result, or returns false if it was cancelled. An exception of the worker becomes part of the result.
     *
     * @param ticket null if the turn waits for no connection pool
     */
    boolean run(@Nullable PoolTicket ticket) {
        poolTicket = ticket;
        if (!control.begin(token(), withdrawn, clock.millis())) {
            return false;
        }
        CurrentTurn.enter();
        nanos = epochNanos();
        kind.observer().observe(this); // wraps callWorker in a trace and a logging context
        return true;
    }

    /** Calls the worker and sets the result. Returns why the attempt failed; null if it did not. */
    @Nullable
    CauseChain callWorker(@Nullable String ownTraceId) {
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
            // The roster ignores this time after an OutOfMemoryError, which counts as a crash
            long retryAt = RetryBackoff.retryAt(kind, worker, before, deadline, clock.millis());
            CauseChain causes = CauseChain.of(failure);
            end(causes.isOutOfMemory() ? Outcome.OUT_OF_MEMORY : Outcome.FAILED, null, dueAt(retryAt), causes);
            return causes;
        }
    }

    private void end(Outcome outcome, byte @Nullable [] state, Deadline next, @Nullable CauseChain causes) {
        String interruption = control.end();
        CurrentTurn.exit();
        nanos = Math.max(0, epochNanos() - nanos); // the clock may have stepped back
        int millis = (int) Math.min(Integer.MAX_VALUE, nanos / 1_000_000);
        String failure = causes == null ? "" : Objects.requireNonNullElseGet(interruption, causes::message);
        long cause = causes == null ? 0 : FailureGroup.cause(causes.fingerprint(), failure, name());
        failedWith = causes;
        result = new TurnResult(
                worker.name(),
                attempt.token(),
                attempt.turnKey(),
                state,
                next,
                failure,
                outcome,
                millis,
                traceId,
                cause,
                null);
    }

    /** Writes the state of a finished worker. Only the console shows that state, so a failure to write it is no reason to repeat the turn. */
    private byte @Nullable [] lastState(S after, Decoded<S> before) {
        try {
            return kind.write(after, before);
        } catch (IllegalArgumentException e) {
            log.debug("{} ({}) finishes with the state before its last turn", name(), kind.name(), e);
            return null;
        }
    }

    /** Corrects a stored deadline that was rounded down. {@link ScheduleReview} does the same, but only for workers that are not due yet. */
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

    private long epochNanos() {
        Instant now = clock.instant();
        return now.getEpochSecond() * 1_000_000_000 + now.getNano();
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

    /** Returns a task that undoes all later calls of {@link #next} and {@link #finish}. */
    Runnable savepoint() {
        Duration savedDelay = delay;
        boolean savedFinishes = finishes;
        return () -> {
            delay = savedDelay;
            finishes = savedFinishes;
            statesOfFailedTries = new ArrayList<>(statesOfFailedTries);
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

    /** The wait for a connection pool does not count towards the timeout. */
    void enforceTimeout(long now) {
        control.enforceTimeout(kind, name(), now - poolWaitMillis());
    }

    /** Whether the attempt, which must have ended, took longer than its timeout. */
    boolean isTimedOut() {
        return TimeUnit.NANOSECONDS.toMillis(nanos) - poolWaitMillis()
                > kind.settings().timeout().toMillis();
    }

    private long poolWaitMillis() {
        PoolTicket ticket = poolTicket;
        return ticket == null ? 0 : ticket.waitedMillis();
    }

    /** The milliseconds from the deadline until the attempt began, or until now if it has not begun. */
    long lateness(long now) {
        return (control.hasBegun() ? control.beganAt() : now) - entry.dueSince(attempt.dueAt());
    }

    /** How long the attempt took. */
    long nanos() {
        return nanos;
    }

    boolean wasAttempted() {
        return wasAttempted;
    }

    boolean hasResult() {
        return result != null;
    }

    /** The result of the attempt, which must have ended. */
    TurnResult result() {
        return Objects.requireNonNull(result);
    }

    /** Why the attempt has failed; null if it has not. */
    @Nullable
    CauseChain failedWith() {
        return failedWith;
    }

    /** The trace that has enlisted the worker; null without one, and after the first turn. */
    @Nullable
    String trace() {
        return attempt.trace();
    }

    int rosterKey() {
        return rosterKey;
    }

    long token() {
        return attempt.token();
    }

    boolean isSuspect() {
        return entry.isSuspect();
    }
}
