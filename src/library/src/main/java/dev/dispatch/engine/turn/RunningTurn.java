package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.shards.Delay;
import dev.dispatch.engine.shard.history.FailureGroup;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.schedule.Timing;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.FollowUp;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.OutboxRow;
import dev.dispatch.engine.shard.worker.TurnResult;
import dev.dispatch.engine.shard.worker.TurnResult.Outcome;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.engine.state.UnplacedFieldsException;
import dev.dispatch.engine.turn.TurnTask.Ending;
import dev.dispatch.engine.turn.limits.Pipeline;
import dev.dispatch.engine.turn.observation.CauseChain;
import dev.dispatch.engine.turn.observation.KindMetrics;
import dev.dispatch.engine.turn.pool.PoolTicket;
import dev.dispatch.engine.turn.settings.WorkerSettings;
import dev.dispatch.worker.Turn;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a worker's turn or message. {@link #callWorker} reads the state from its JSON, calls the application's
 * code, and computes the result: the new state with its next deadline, the end of the worker, or the time of a retry.
 * The {@link TurnTask} has the rules that differ between a scheduled turn and a message.
 *
 * <p>The attempt changes no shard. The worker sees this object as its {@link Turn}, but what it asks for is only
 * collected, and becomes part of the result. The {@link TurnLoop} carries that result to the shard, which accepts all
 * of it or nothing.
 *
 * <p>The attempt runs in one thread. Other threads stop it through its {@link #control}. If the attempt has a
 * {@link Pipeline}, {@link #follow} creates one more object of this class for each further message.
 */
final class RunningTurn<S> implements Turn {
    private static final long VERSION_WAIT_MILLIS = 2_000;

    /** The object that stands for the whole attempt in its {@link OpenAttempts}. Only a pipeline has others. */
    final RunningTurn<S> first;

    final AttemptControl control;
    final TurnRequests requests = new TurnRequests();

    /** Whether the attempt has left its {@link OpenAttempts}. Only the thread of the loop uses it. */
    boolean hasLeft;

    /** Whether the attempt was fetched ahead of older turns, because a caller waits. Set before it is submitted. */
    boolean hasSkippedBacklog;

    /** Null unless the attempt may go on with further messages. Set before it is submitted. */
    @Nullable
    Pipeline pipeline;

    /** Null unless the attempt must follow the outbox. Set before it is submitted. */
    @Nullable
    OutboxCheck outboxCheck;

    private final WorkerKind<S> kind;
    private final int shardKey;
    private final WorkerSnapshot worker;
    private final WorkerEntry entry;
    private final WorkerEntry.Attempt attempt;
    private final Set<Long> withdrawn;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final TurnTask<S> task;
    private @Nullable String id;
    private @Nullable String traceId;
    private volatile @Nullable PoolTicket poolTicket;

    /** In the {@link #first} object, the one that has begun last. */
    private volatile RunningTurn<S> latest = this;

    private boolean wasAttempted;
    private volatile long startNanos;
    private long nanos;
    private long messageRetryMillis = -1;
    private long lookupNanos;
    private long earlierNanos;
    private boolean isTimedOut;
    private @Nullable CauseChain failedWith;
    private volatile @Nullable TurnResult result;

    /**
     * The attempt does not begin if its token is among the {@code withdrawn} ones by then.
     *
     * @param first the turn that has begun the pipeline which this one continues; null for a new attempt
     */
    RunningTurn(
            WorkerKind<S> kind,
            int shardKey,
            WorkerSnapshot worker,
            Set<Long> withdrawn,
            LongFunction<Optional<UsedKey>> storedKey,
            InstantSource clock,
            LongSupplier nanoTime,
            @Nullable RunningTurn<S> first) {
        this.first = first == null ? this : first;
        this.control = first == null ? new AttemptControl() : first.control;
        this.shardKey = shardKey;
        this.kind = kind;
        this.worker = worker;
        this.entry = worker.entry();
        this.attempt = Objects.requireNonNull(entry.attempt());
        this.withdrawn = withdrawn;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.task =
                entry.isReceiving() ? new MessageTask<>(kind, worker, storedKey) : new ScheduledTask<>(kind, worker);
    }

    // The attempt

    /**
     * Runs the attempt and sets its result, or returns false if it was cancelled. An exception of the worker becomes
     * part of the result.
     *
     * @param ticket null if the turn waits for no connection pool
     */
    boolean run(@Nullable PoolTicket ticket) {
        poolTicket = ticket;
        if (ticket != null) {
            ticket.beginTurn(kind.isRecurring() ? name() : null, isAwaitedMessage());
        }
        startNanos = nanoTime.getAsLong();
        if (!control.hasBegun() && !control.begin(token(), withdrawn, clock.millis())) {
            return false;
        }
        first.latest = this;
        CurrentTurn.enter(this);
        if (outboxCheck != null && outboxCheck.mustWait()) {
            long retryAt = outboxCheck.retryAt(clock.millis());
            end(new Ending(Outcome.POSTPONED, entry, retryAt, "The outbox has earlier rows"), null, null);
        } else if (kind.isUnknownJob(name())) {
            callWorker(null); // only postpones the turn, which is not worth a trace
        } else {
            kind.observer().observe(this); // wraps callWorker in a trace and a logging context
        }
        return true;
    }

    /** Calls the worker and sets the result. Returns why the attempt failed; null if it did not. */
    @Nullable
    CauseChain callWorker(@Nullable String ownTraceId) {
        wasAttempted = true;
        traceId = ownTraceId;
        try {
            // The worker is not called at all if, for example, its message is a duplicate
            Ending early = task.prepare(control.beganAt());
            lookupNanos = pipeline == null ? 0 : nanoTime.getAsLong() - startNanos;
            String wait = kind.codec().otherVersions().reasonToWait(name(), task::identity, entry.state());
            if (early != null) {
                end(early, null, null);
            } else if (wait != null) {
                awaitOtherVersion(wait);
            } else {
                Decoded<S> before = kind.codec().read(entry.state());
                requests.addArgument(
                        before.state(), () -> kind.codec().read(entry.state()).state());
                S after = task.call(before.state(), this);
                if (requests.snooze != null) {
                    endSnoozed(before.state(), after, requests.snooze);
                } else if (requests.finishes) {
                    endFinished(before, after);
                } else {
                    succeed(before, after);
                }
            }
        } catch (UnplacedFieldsException e) {
            requests.close();
            kind.codec().otherVersions().addWait(name(), task.identity(), entry.state(), e.getMessage());
            awaitOtherVersion(e.getMessage());
        } catch (Throwable failure) { // also an Error, because the shard must learn how each attempt has ended
            fail(CauseChain.of(failure));
        }
        return failedWith;
    }

    /** The wait ends when the worker moves to an instance that knows the fields, or when no other version is left. */
    private void awaitOtherVersion(String reason) {
        long nextCheck = clock.millis() + VERSION_WAIT_MILLIS;
        end(new Ending(Outcome.POSTPONED, entry, nextCheck, CauseChain.line(reason)), null, null);
    }

    /**
     * Computes the result after the worker has returned. The next deadline is the one that the worker has asked for, or
     * else that of its schedule. If the state cannot be written, or the schedule throws, the attempt fails after all.
     */
    private void succeed(Decoded<S> before, @Nullable S after) {
        if (after == null) {
            throw new IllegalStateException(
                    (isMessage() ? "receive" : "The turn") + " returned null instead of the new state");
        }
        long now = clock.millis();
        byte[] state = kind.write(name(), after, before);
        Deadline next = requests.delay != null
                ? kind.timing(after).afterDelay(requests.delay, clock.instant())
                : task.nextDeadline(after, now);
        end(new Ending(Outcome.COMPLETED, next, ""), state, collectEffects(now));
    }

    /** A snoozed attempt commits nothing. So it fails if the worker has asked for more, which would be lost. */
    private void endSnoozed(S before, @Nullable S after, Duration delay) {
        if (!before.equals(after)
                || requests.finishes
                || requests.delay != null
                || !requests.close().isEmpty()) {
            throw new IllegalStateException(
                    "After turn.snooze, return the state unchanged, and use neither next, finish nor afterTurn");
        }
        long until =
                Math.max(clock.millis() + 1, Timing.ceilMillis(clock.instant().plus(delay)));
        end(new Ending(Outcome.SNOOZED, entry, until, ""), null, null);
    }

    /**
     * Computes the result after the worker has finished. If its last state cannot be written, a retry would repeat the
     * side effects for ever. So the worker ends with the reason instead, unless a caller waits for that state.
     */
    private void endFinished(Decoded<S> before, @Nullable S after) {
        byte[] state = null;
        String loss = "";
        try {
            state = after == null ? null : kind.write(name(), after, before);
        } catch (IllegalArgumentException e) {
            Message message = message();
            if (message != null && message.caller() != null) {
                throw e;
            }
            loss = "The last state is not kept: " + CauseChain.of(e).message();
            kind.observer().failures().log(name(), "has finished the worker. " + loss);
        }
        end(new Ending(Outcome.FINISHED, entry, Deadline.NEVER, loss), state, collectEffects(clock.millis()));
    }

    /** Collects what a successful attempt commits besides its state. Returns null if there is nothing. */
    private TurnResult.@Nullable Effects collectEffects(long now) {
        List<OutboxRow> rows = requests.close();
        UsedKey key = task.usedKey(now);
        NewWorker successor = requests.finishes ? kind.successor(name(), now) : null;
        return rows.isEmpty() && key == null && successor == null
                ? null
                : new TurnResult.Effects(followUps(rows), key, successor);
    }

    /**
     * Gives an id to each change of {@code afterTurn}. The ids are the same in each attempt. So a target can drop the
     * repeat if both sides of a split have taken the turn.
     */
    private List<FollowUp> followUps(List<OutboxRow> rows) {
        List<FollowUp> followUps = new ArrayList<>(rows.size());
        for (OutboxRow row : rows) {
            String source = String.join(
                    "\n",
                    task.identity(),
                    Integer.toString(followUps.size()),
                    row.operation().name(),
                    row.shard().kind(),
                    row.name());
            followUps.add(new FollowUp(StableId.of(source), name(), row));
        }
        return followUps;
    }

    /**
     * Computes the result after an exception. The worker keeps its old state, and its follow-ups are dropped. The task
     * chooses between a retry and giving up.
     */
    private void fail(CauseChain causes) {
        failedWith = causes;
        requests.close();
        String text = Objects.requireNonNullElseGet(control.interruption(), causes::message);
        Instant now = clock.instant();
        Long retryAt = requests.retryDelay == null ? null : Timing.ceilMillis(now.plus(requests.retryDelay));
        Ending ending =
                task.afterFailure(new TurnTask.Failure(causes, text, control.isAborted(), retryAt), now.toEpochMilli());
        end(causes.isOutOfMemory() ? new Ending(Outcome.OUT_OF_MEMORY, ending.next(), text) : ending, null, null);
    }

    /** Sets the result. It names the token of the attempt, so that the shard can refuse an outdated one. */
    private void end(Ending ending, byte @Nullable [] state, TurnResult.@Nullable Effects effects) {
        control.end();
        CurrentTurn.exit();
        nanos = nanoTime.getAsLong() - startNanos;
        int millis = (int) Math.min(Integer.MAX_VALUE, nanos / 1_000_000);
        isTimedOut =
                millis - poolWaitMillis() > kind.settingsOf(name()).timeout().toMillis();
        long cause = failedWith == null ? 0 : FailureGroup.cause(failedWith.fingerprint(), ending.failure(), name());
        if (isMessage()
                && (ending.outcome() == Outcome.FAILED || ending.outcome().isPutOff())) {
            // A postponement counts from the beginning of the attempt, and the clock may have stepped back since then
            long from = ending.outcome() == Outcome.POSTPONED
                    ? Math.max(clock.millis(), control.beganAt())
                    : clock.millis();
            messageRetryMillis = Math.max(0, ending.next().at() - from);
        }
        result = new TurnResult(
                worker.name(),
                attempt.token(),
                attempt.turnKey(),
                state,
                ending.next(),
                ending.failure(),
                ending.outcome(),
                millis,
                traceId,
                cause,
                effects);
    }

    // What the worker sees

    @Override
    public String name() {
        return worker.name();
    }

    @Override
    public String id() {
        if (id == null) {
            id = StableId.of(task.idSource()).toString();
        }
        return id;
    }

    @Override
    public Instant dueAt() {
        return Instant.ofEpochMilli(task.dueAt());
    }

    @Override
    public Duration failingFor() {
        return task.failedAttempts() == 0
                ? Duration.ZERO
                : Duration.ofMillis(Math.max(1, clock.millis() - task.failingSince()));
    }

    @Override
    public void next(Duration after) {
        requests.delay = Objects.requireNonNull(after);
    }

    @Override
    public void finish() {
        requests.finishes = true;
    }

    @Override
    public void snooze(Duration delay) {
        requests.snooze = delay.isNegative() ? Duration.ZERO : WorkerSettings.capped(delay);
    }

    @Override
    public int attempt() {
        return (int) Math.min(Integer.MAX_VALUE, task.failedAttempts() + 1L);
    }

    @Override
    public void retryAfter(Duration delay) {
        requests.retryDelay = delay.isNegative() ? Duration.ZERO : WorkerSettings.capped(delay);
    }

    // Pipelines

    /**
     * Begins the next message of the pipeline, and notes that in the result of this one. The same thread must then
     * {@link #run} the returned object. Returns null if the attempt is over.
     */
    @Nullable
    RunningTurn<S> follow() {
        Pipeline.Item next = pipeline != null && keepsCourse() ? pipeline.next(nanos - lookupNanos) : null;
        if (next == null || !control.beginNext(token(), withdrawn, clock.millis())) {
            return null;
        }
        WorkerEntry after = entry.continuedWith(next.envelope(), attempt, result());
        WorkerSnapshot same =
                new WorkerSnapshot(name(), after, worker.enlistedAt(), worker.turns(), worker.nextTurnAt(), 0, null);
        RunningTurn<S> follower =
                new RunningTurn<>(kind, shardKey, same, withdrawn, next.storedKey(), clock, nanoTime, first);
        follower.pipeline = pipeline;
        follower.hasSkippedBacklog = hasSkippedBacklog;
        follower.earlierNanos = attemptNanos();
        result = result().continued();
        return follower;
    }

    /**
     * Whether the result has removed its message, and has left the schedule alone. Otherwise the shard decides what is
     * next.
     */
    private boolean keepsCourse() {
        TurnResult last = result();
        return last.outcome() == Outcome.COMPLETED
                ? last.next().equals(entry.deadline(attempt.dueAt()))
                : last.outcome() == Outcome.DUPLICATE || last.isRejection();
    }

    // What the loop and the observer ask

    /** Interrupts the attempt if its time is up. The wait for a connection pool does not count. */
    void enforceTimeout() {
        if (control.hasBegun()) {
            long millis = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - latest.startNanos);
            control.enforceTimeout(kind, name(), millis - poolWaitMillis());
        }
    }

    /** Whether the attempt, which must have ended, took longer than its timeout. */
    boolean isTimedOut() {
        return isTimedOut;
    }

    String timeoutSetting() {
        return kind.timeoutSetting(name());
    }

    /** Null unless the attempt waits for a connection now. */
    Delay.@Nullable ConnectionWait connectionWait() {
        PoolTicket ticket = poolTicket;
        String pool = ticket == null ? null : ticket.awaitedPool();
        // After the result, the ticket serves the next turn of its thread
        return pool == null || latest.hasResult() ? null : new Delay.ConnectionWait(name(), pool, poolWaitMillis());
    }

    private long poolWaitMillis() {
        PoolTicket ticket = poolTicket;
        return ticket == null ? 0 : ticket.waitedMillis();
    }

    /** The milliseconds from the deadline until the attempt began, or until now if it has not begun. */
    long lateness(long now) {
        return (control.hasBegun() ? control.beganAt() : now) - task.dueSince();
    }

    /** Adds this turn or message, which must have ended, to the meters of its kind. */
    void countIn(KindMetrics metrics, long now) {
        metrics.countAttempt(result(), isMessage(), nanos, lateness(now));
        if (handledFailure() != null) {
            metrics.countHandledGiveUp();
        }
        if (isTimedOut) {
            metrics.countTimeout();
        }
    }

    /** How long this turn or message took, together with the earlier messages of its pipeline. */
    long attemptNanos() {
        return earlierNanos + nanos;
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

    /** The delay until the next attempt of a message that has failed or was put off; otherwise -1. */
    long messageRetryMillis() {
        return messageRetryMillis;
    }

    /** Why the attempt has failed; null if it has not. */
    @Nullable
    CauseChain failedWith() {
        return failedWith;
    }

    /**
     * Whether the attempt, which must have ended, has failed or was postponed. A rejection and a {@link #retryAfter}
     * are intended, so they do not count.
     */
    boolean hasFailedUnexpectedly() {
        if (failedWith == null) {
            return result().isFailure() || result().outcome() == Outcome.POSTPONED;
        }
        boolean isIntended = requests.retryDelay != null || (isMessage() && failedWith.rejection() != null);
        return !result().continues() && (!isIntended || control.isAborted());
    }

    /**
     * The failure that a {@code GiveUpHandler} has handled in this attempt; null if none has run, or if it has thrown.
     */
    @Nullable
    String handledFailure() {
        return failedWith == null && !result().outcome().isPutOff() ? task.handledFailure() : null;
    }

    boolean isMessage() {
        return entry.isReceiving();
    }

    /** Whether a caller waits for this message, or for a later one that has pulled it out of the backlog. */
    boolean isAwaitedMessage() {
        Message message = message();
        return message != null && (message.caller() != null || hasSkippedBacklog);
    }

    /** The message that this attempt handles; null for a scheduled turn. */
    @Nullable
    Message message() {
        return attempt.message() == null ? null : attempt.message().message();
    }

    /**
     * Whether the result must not wait for a batch, because a caller, a later message or the target of a follow-up may
     * wait for it.
     */
    boolean isUrgent() {
        TurnResult.Effects effects = result().effects();
        return isMessage()
                || hasSkippedBacklog
                || (effects != null && !effects.followUps().isEmpty());
    }

    /** The trace that has sent the message or, in the first turn, has enlisted the worker; null without one. */
    @Nullable
    String trace() {
        return attempt.trace();
    }

    int shardKey() {
        return shardKey;
    }

    long token() {
        return attempt.token();
    }

    boolean isSuspect() {
        return entry.isSuspect();
    }
}
