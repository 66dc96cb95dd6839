package dev.dispatch.engine.roster;

import dev.dispatch.engine.history.FailureGroup;
import dev.dispatch.engine.history.History;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What a roster keeps of a worker of an application, besides its name and deadline. An attempt of a turn runs in one process, and the
 * roster commits its result. Partition threads never decode the state. Times are in epoch milliseconds.
 *
 * @param state as the application encodes it
 * @param version raised by each change; the higher one wins a merge
 * @param lastDueAt the deadline of the last turn that was committed; {@link #NO_TURN} before the first
 * @param tookMillis the duration of the last attempt that has ended
 * @param losses how many processes in a row were lost during an attempt
 * @param failure the last one; null if no attempt has ever failed
 * @param attempt the one that runs; null if none does
 * @param schedule see {@link Deadline}, as for {@code plannedAt}
 * @param edit the checksum of all states that callers have set instead of another one; 0 before the first. Part of the id of a turn
 * @param history null before the end of the first attempt
 */
@SuppressWarnings("ArrayRecordComponent") // compared by content
public record WorkerEntry(
        byte[] state,
        long version,
        long lastDueAt,
        int tookMillis,
        Holds holds,
        ManualRuns runs,
        boolean paused,
        int losses,
        @Nullable Failure failure,
        @Nullable Attempt attempt,
        long schedule,
        long plannedAt,
        int edit,

        @Nullable History history) {
    public static final long NO_TURN = Long.MIN_VALUE;

    /** The attempt after so many losses is the last one until somebody resumes the worker. */
    private static final int SUSPICIOUS_LOSSES = 2;

    /** Lost processes can start again meanwhile. */
    private static final long HOLD_AFTER_LOSSES_MILLIS = 10_000;

    static final Comparator<WorkerEntry> ORDER = Comparator.comparingLong(WorkerEntry::version)
            .thenComparingLong(entry -> entry.attempt == null ? 0 : entry.attempt.token())
            .thenComparing(WorkerEntry::state, Arrays::compare)
            .thenComparing(WorkerEntry::paused)
            .thenComparingLong(WorkerEntry::heldUntil)
            .thenComparing(WorkerEntry::holds, WorkerEntry::compareAsText)
            .thenComparing(WorkerEntry::runs, WorkerEntry::compareAsText)
            .thenComparingLong(WorkerEntry::lastDueAt)
            .thenComparingLong(WorkerEntry::schedule)
            .thenComparingLong(WorkerEntry::plannedAt)
            .thenComparingInt(WorkerEntry::edit)
            .thenComparingInt(WorkerEntry::losses)
            .thenComparingInt(WorkerEntry::tookMillis)
            .thenComparing(entry -> String.valueOf(entry.failure))
            .thenComparing(WorkerEntry::history, WorkerEntry::compareAsText);

    public static final SortKeys<WorkerEntry> SORT_KEYS = new SortKeys<>(
            WorkerEntry.class,
            Map.of(
                    "failures",
                    WorkerEntry::failedAttempts,
                    "health",
                    entry -> -entry.failedAttempts(), // failing ones first, and names from A to Z
                    "paused",
                    entry -> entry.paused ? 1 : 0));

    /**
     * The failed attempts of a turn.
     *
     * @param attempts 0 once the turn is over
     * @param dueAt the deadline of the turn, before that of its retries
     * @param since when the first one failed
     * @param at when the last one failed
     * @param message of the last one
     * @param cause see {@link FailureGroup}; 0 derives it from the message
     */
    public record Failure(int attempts, long dueAt, long since, long at, String message, long cause) {
        public Failure {
            cause = cause != 0 ? cause : FailureGroup.cause(0, message, "");
        }
    }

    /**
     * A running attempt.
     *
     * @param token unique; only its result is committed
     * @param process where it runs, as is {@code host}
     * @param since when the process got it
     * @param trace see {@link Result#ofNew}; null after the first turn
     */
    public record Attempt(
            long token,
            long turnKey,
            UUID process,
            String host,
            long dueAt,
            long since,
            @Nullable String trace) {}

    /**
     * When a worker is due, and why. Times are in epoch milliseconds.
     *
     * @param at when its next turn is due; {@link Roster#NEVER} if none is
     * @param schedule the fingerprint of the schedule that the worker had then; {@link #UNKNOWN} if an earlier version has stored it
     * @param plannedAt the time that this schedule gave. It is later than {@code at} while an extra turn is due, and no real time if a turn has
     *     chosen the deadline itself
     */
    public record Deadline(long at, long schedule, long plannedAt) {
        public static final long UNKNOWN = 0;

        /** A deadline that a schedule has given. */
        public static Deadline planned(long at, long schedule) {
            return new Deadline(at, schedule, at);
        }

        /** A deadline that overrides a schedule. */
        public static Deadline chosen(long at, long schedule) {
            return new Deadline(at, schedule, at == Roster.NEVER ? NO_TURN : Roster.NEVER);
        }

        public boolean isPlanned() {
            return at == plannedAt;
        }
    }

    /** The entry of a new worker. */
    public WorkerEntry(byte[] state, Deadline first, long now) {
        this(
                state,
                now,
                NO_TURN,
                0,
                Holds.NONE,
                ManualRuns.NONE,
                false,
                0,
                null,
                null,
                first.schedule(),
                first.plannedAt(),
                0,
                null);
    }

    /** The entry of a worker of a {@link WorkerRoster}. */
    public static WorkerEntry of(WorkerSnapshot worker) {
        return (WorkerEntry) worker.state();
    }

    private static int compareAsText(@Nullable Record a, @Nullable Record b) {
        return Objects.equals(a, b) ? 0 : String.valueOf(a).compareTo(String.valueOf(b));
    }

    /** Compares the state by content, so that an owner and its backups find the same duplicates in a merge. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof WorkerEntry entry
                && ORDER.compare(this, entry) == 0
                && Objects.equals(attempt, entry.attempt);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(version);
    }

    /** Tells whether the worker has changed. The version alone does not: both sides of a split can reach the same one. */
    public long revision() {
        return version ^ ((long) Arrays.hashCode(state) << Integer.SIZE);
    }

    /** Differs between two entries of a worker that the store would tell apart. Equal in all processes. */
    long fingerprint() {
        return Mark.mix(
                Mark.mix(Mark.mix(version, checksum(state)), lastDueAt), 2L * failedAttempts() + (paused ? 1 : 0));
    }

    /** How many attempts of the present turn have failed. */
    public int failedAttempts() {
        return failure == null ? 0 : failure.attempts();
    }

    /** No attempt begins before this time. */
    public long heldUntil() {
        return holds.until();
    }

    public boolean isFailing() {
        return failedAttempts() > 0;
    }

    /** Whether its turn may be the reason that processes have ended. A process runs one such turn at a time. */
    public boolean isSuspect() {
        return losses >= SUSPICIOUS_LOSSES;
    }

    /** The deadline of the present turn; {@code dueAt} is that of its next or running attempt. */
    public long turnDueAt(long dueAt) {
        return failure != null && isFailing() ? failure.dueAt() : dueAt;
    }

    /** The deadline of the present turn with its reasons; {@code dueAt} is as for {@link #turnDueAt}. */
    public Deadline deadline(long dueAt) {
        return new Deadline(turnDueAt(dueAt), schedule, plannedAt);
    }

    /** Since when an attempt with this deadline is late: not before the worker was enlisted, updated or resumed. */
    public long dueSince(long dueAt) {
        return Math.max(dueAt, version);
    }

    /** Begins an attempt, so all holds have expired. With null, forgets an attempt that has no result. */
    WorkerEntry running(@Nullable Attempt next) {
        return with(version, tookMillis, next == null ? holds : Holds.NONE, runs, paused, losses, failure, next);
    }

    WorkerEntry held(Holds next) {
        return with(version, tookMillis, next, runs, paused, losses, failure, attempt);
    }

    /** The process has ended during the attempt, perhaps because of it. */
    WorkerEntry lost(Attempt ended, long now, long nextVersion) {
        int lost = losses + 1;
        Holds nextHolds = lost == SUSPICIOUS_LOSSES ? holds.forRestart(now + HOLD_AFTER_LOSSES_MILLIS) : holds;
        Failure cause = isSuspect()
                ? failure(
                        ended,
                        now,
                        "Paused, as an instance ended or ran out of memory during this turn, %d times in a row"
                                .formatted(lost),
                        0)
                : failure;
        return with(nextVersion, tookMillis, nextHolds, runs, paused || isSuspect(), lost, cause, null);
    }

    WorkerEntry committed(byte[] nextState, Deadline next, Attempt ended, int took, long nextVersion) {
        return new WorkerEntry(
                nextState,
                nextVersion,
                turnDueAt(ended.dueAt()),
                took,
                holds,
                ManualRuns.NONE,
                paused,
                0,
                past(),
                null,
                next.schedule(),
                next.plannedAt(),
                edit,
                history);
    }

    WorkerEntry failed(Result result, Attempt ended, long now, long nextVersion) {
        return with(
                nextVersion,
                result.tookMillis(),
                holds,
                runs.retriesAtOnce() ? runs.withEarlyRetry() : runs,
                paused,
                0,
                failure(ended, now, result.failure(), result.cause()),
                null);
    }

    WorkerEntry updated(byte[] nextState, boolean isEqual, Deadline next, long now, long nextVersion) {
        int nextEdit = isEqual || Arrays.equals(state, nextState) ? edit : checksum(nextState);
        return new WorkerEntry(
                nextState,
                nextVersion,
                lastDueAt,
                tookMillis,
                holds.forUpdate(0),
                runs.afterUpdate(next.at() <= now),
                paused,
                losses,
                past(),
                null,
                next.schedule(),
                next.plannedAt(),
                nextEdit,
                history);
    }

    private int checksum(byte[] nextState) {
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(Integer.BYTES).putInt(edit).array());
        checksum.update(nextState);
        return (int) checksum.getValue();
    }

    /** Keeps the version, so that any other change wins in a merge. */
    WorkerEntry rescheduled(Deadline next) {
        return new WorkerEntry(
                state,
                version,
                lastDueAt,
                tookMillis,
                holds,
                runs,
                paused,
                losses,
                failure,
                attempt,
                next.schedule(),
                next.plannedAt(),
                edit,
                history);
    }

    /** After a call of {@code run}; {@code isEarly} says that the worker was not due yet. */
    WorkerEntry afterRun(boolean isEarly, long nextVersion) {
        ManualRuns betweenAttempts = isEarly && isFailing() ? runs.withEarlyRetry() : runs;
        ManualRuns next = attempt == null ? betweenAttempts : runs.duringAttempt();
        return with(nextVersion, tookMillis, holds, next, paused, losses, failure, attempt);
    }

    /** Only the end of a pause resets the count of losses. */
    WorkerEntry withPaused(boolean isPaused, long nextVersion) {
        return paused && !isPaused
                ? with(nextVersion, tookMillis, holds.forRestart(0), runs, false, 0, failure, attempt)
                : with(nextVersion, tookMillis, holds, runs, isPaused, losses, failure, attempt);
    }

    WorkerEntry withHistory(@Nullable History attempts) {
        return new WorkerEntry(
                state,
                version,
                lastDueAt,
                tookMillis,
                holds,
                runs,
                paused,
                losses,
                failure,
                attempt,
                schedule,
                plannedAt,
                edit,
                attempts);
    }

    /** An entry with the same state and schedule. */
    private WorkerEntry with(
            long nextVersion,
            int took,
            Holds nextHolds,
            ManualRuns nextRuns,
            boolean isPaused,
            int lost,
            @Nullable Failure last,
            @Nullable Attempt running) {
        return new WorkerEntry(
                state,
                nextVersion,
                lastDueAt,
                took,
                nextHolds,
                nextRuns,
                isPaused,
                lost,
                last,
                running,
                schedule,
                plannedAt,
                edit,
                history);
    }

    private Failure failure(Attempt ended, long now, String message, long cause) {
        long since = failure != null && isFailing() ? failure.since() : now;
        return new Failure(failedAttempts() + 1, turnDueAt(ended.dueAt()), since, now, message, cause);
    }

    private @Nullable Failure past() {
        return failure != null && isFailing()
                ? new Failure(0, failure.dueAt(), failure.since(), failure.at(), failure.message(), failure.cause())
                : failure;
    }
}
