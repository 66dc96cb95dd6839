package dev.dispatch.engine.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.dispatch.engine.shard.PresentFailure;
import dev.dispatch.engine.shard.history.History;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.turn.WorkerKind;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A worker.
 *
 * @param failures the failed attempts of the present turn
 * @param lastFailure outlasts a success
 * @param messageFailure null unless the first message has failed attempts. The worker then counts as failing too
 * @param gaveUp whether Dispatch itself has paused the worker, after failures or after crashes
 * @param delayed whether the turn has asked for the delay until {@code nextTurnAt}
 * @param messages how many are in the mailbox
 * @param receiving the type of the message that the running attempt handles; else null
 * @param job null unless the worker is a living recurring job
 */
record WorkerResource(
        String name,
        @JsonRawValue String state,
        @Nullable String instance,
        Instant enlistedAt,
        @Nullable Instant nextTurnAt,
        @Nullable Instant runningSince,
        boolean paused,
        int failures,
        @Nullable Outcome lastOutcome,
        @Nullable Failure lastFailure,
        @Nullable MessageFailure messageFailure,
        @Nullable String host,
        int turns,
        @Nullable End ended,
        boolean gaveUp,
        boolean delayed,
        int messages,
        @Nullable String receiving,
        @Nullable Job job) {
    record Outcome(boolean succeeded, long durationMillis) {}

    record Failure(Instant at, String message, String cause) {}

    record MessageFailure(int attempts, Instant at, String message, String cause) {
        MessageFailure(WorkerEntry.Failure last) {
            this(last.attempts(), Instant.ofEpochMilli(last.at()), last.message(), KindLookup.id(last.cause()));
        }
    }

    /**
     * The end of a worker.
     *
     * @param how null in a row of an earlier version
     * @param byGiveUpHandler whether the handler has finished the worker, after its turn had used up its attempts
     * @param stateLoss why the last state is not kept, so that the worker's {@code state} is an earlier one; else null
     */
    record End(
            Instant at,
            @Nullable String how,
            boolean byGiveUpHandler,
            @Nullable String stateLoss) {}

    /** {@code schedule} is in words, or says why this instance does not know it. */
    record Job(String schedule, long timeoutMillis) {
        static Job of(WorkerKind<?> kind, WorkerSnapshot worker) {
            long timeoutMillis = kind.settingsOf(worker.name()).timeout().toMillis();
            try {
                return new Job(kind.scheduleOf(worker).describe(), timeoutMillis);
            } catch (RuntimeException e) {
                return new Job(Objects.requireNonNullElseGet(e.getMessage(), e::toString), timeoutMillis);
            }
        }
    }

    static WorkerResource ofEnded(WorkerSnapshot worker) {
        return of(worker, null, null, null, null);
    }

    static WorkerResource of(
            WorkerSnapshot worker,
            @Nullable String instance,
            @Nullable String host,
            MailQueries.@Nullable Head mailbox,
            @Nullable Job job) {
        WorkerEntry entry = worker.entry();
        WorkerEntry.Attempt attempt = worker.isAlive() ? entry.attempt() : null;
        WorkerEntry.Failure failure = entry.failure();
        WorkerEntry.Failure ofMessage = mailbox == null ? null : PresentFailure.ofMessage(entry, mailbox.first());
        long next = worker.isAlive() ? worker.nextTurnAt() : Deadline.NEVER;
        String how = worker.cause() == null
                ? null
                : worker.cause() == WorkerSnapshot.Cause.FINISHED ? "finished" : "terminated";
        boolean hasOutcome = failure != null || entry.lastDueAt() != WorkerEntry.NO_TURN;
        return new WorkerResource(
                worker.name(),
                new String(entry.state(), UTF_8),
                instance,
                Instant.ofEpochMilli(worker.enlistedAt()),
                next == Deadline.NEVER ? null : Instant.ofEpochMilli(next),
                attempt == null ? null : Instant.ofEpochMilli(attempt.since()),
                entry.paused(),
                entry.failedAttempts(),
                hasOutcome ? lastOutcome(entry) : null,
                failure == null
                        ? null
                        : new Failure(
                                Instant.ofEpochMilli(failure.at()), failure.message(), KindLookup.id(failure.cause())),
                ofMessage == null ? null : new MessageFailure(ofMessage),
                host,
                worker.turns(),
                worker.isAlive()
                        ? null
                        : new End(
                                Instant.ofEpochMilli(worker.endedAt()),
                                how,
                                isFinishedByHandler(entry.history()),
                                entry.whyStateIsLost()),
                worker.isAlive() && entry.hasGivenUp(),
                worker.isAlive() && entry.waitReason().isDelayed(),
                mailbox == null ? 0 : mailbox.messages(),
                attempt == null || attempt.message() == null
                        ? null
                        : attempt.message().message().type(),
                job);
    }

    /**
     * Whether a {@code GiveUpHandler} has finished the worker. A line of the history says "Gave up" only if the handler
     * runs next, whereas the last failure also says so after a resume. Lines of crashes and messages are skipped.
     */
    private static boolean isFinishedByHandler(@Nullable History last) {
        return last != null
                && last.outcome() == History.Outcome.FINISHED
                && last.message() == null // else a message has finished the worker
                && History.lines(last.earlier())
                        .filter(line ->
                                line.outcome() == History.Outcome.FAILED || line.outcome() == History.Outcome.COMPLETED)
                        .findFirst()
                        .map(History::message)
                        .filter(WorkerEntry.Failure::saysGaveUp)
                        .isPresent();
    }

    /**
     * Asks the history, because a worker can stop failing without a success: after an update, a resume or a skipped
     * run. The history may have lost that turn to later messages.
     */
    private static Outcome lastOutcome(WorkerEntry entry) {
        return History.lines(entry.history())
                .filter(line -> line.dueAt() != History.NO_DUE_TIME && line.outcome() != History.Outcome.LOST)
                .findFirst()
                .map(line -> new Outcome(!entry.isFailing() && !line.outcome().isFailure(), line.tookMillis()))
                .orElse(new Outcome(!entry.isFailing(), entry.tookMillis()));
    }
}
