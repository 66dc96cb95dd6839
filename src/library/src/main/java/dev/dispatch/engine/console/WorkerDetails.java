package dev.dispatch.engine.console;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.dispatch.engine.client.KindClient;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.shard.history.History;
import dev.dispatch.engine.shard.schedule.Timing;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What the page of a worker shows besides its row in a list.
 *
 * @param schedule in words; null if the worker has ended, or is {@code unreadable}
 * @param whyIdle why the worker has no next turn; null if it has one, or has no {@code schedule}
 * @param unreadable why the application cannot read or schedule the state
 * @param stateText the state as a string, in which no parser rounds a number
 * @param revision changes with the state
 * @param stackTrace of the last failure; null if none is kept
 * @param attempts the latest first
 */
record WorkerDetails(
        @JsonUnwrapped WorkerResource summary,
        @Nullable String schedule,
        @Nullable String whyIdle,
        @Nullable String unreadable,
        String stateText,
        String revision,
        @Nullable String stackTrace,
        List<Attempt> attempts) {
    /**
     * One line of the {@link History} of a worker.
     *
     * @param dueAt the same in each attempt of a turn; null for a message
     * @param host that of the instance, or else its name if it has left
     * @param skipped whether a recurring job has dropped its run after this failure
     */
    record Attempt(
            Instant at,
            @Nullable Instant dueAt,
            int durationMillis,
            String instance,
            String host,
            String outcome,
            boolean rejected,
            boolean skipped,
            int count,
            @Nullable String message,
            @Nullable String traceId,
            @Nullable String traceUrl) {
        static Attempt of(History line, Instances instances, @Nullable String traceUrl) {
            String trace = line.trace();
            return new Attempt(
                    Instant.ofEpochMilli(line.at()),
                    line.dueAt() == History.NO_DUE_TIME ? null : Instant.ofEpochMilli(line.dueAt()),
                    line.tookMillis(),
                    line.instance(),
                    instances.hostOf(line.instance()),
                    Http.text(line.outcome().isFailure() ? History.Outcome.FAILED : line.outcome()),
                    line.isRejection(),
                    line.outcome() == History.Outcome.SKIPPED,
                    line.count(),
                    line.message(),
                    trace,
                    trace == null || traceUrl == null
                            ? null
                            : traceUrl.replace(
                                    ConsoleRoutes.TRACE_ID, URLEncoder.encode(trace, StandardCharsets.UTF_8)));
        }
    }

    static WorkerDetails of(
            WorkerResource summary,
            WorkerSnapshot worker,
            KindClient<?> kind,
            Instances instances,
            @Nullable String traceUrl) {
        WorkerEntry entry = worker.entry();
        Timing schedule = null;
        String unreadable = null;
        try {
            schedule = worker.isAlive() ? kind.kind().scheduleOf(worker) : null;
        } catch (RuntimeException e) {
            unreadable = Objects.requireNonNullElseGet(e.getMessage(), e::toString);
        }
        return new WorkerDetails(
                summary,
                schedule == null ? null : schedule.describe(),
                schedule == null || worker.nextTurnAt() != Deadline.NEVER
                        ? null
                        : schedule.explainNoTurn(entry.deadline(Deadline.NEVER), entry.lastDueAt()),
                unreadable,
                new String(entry.state(), StandardCharsets.UTF_8),
                revision(worker),
                entry.failure() == null ? null : kind.stackTrace(entry.failure().cause()),
                History.lines(entry.history())
                        .map(line -> Attempt.of(line, instances, traceUrl))
                        .toList());
    }

    /** A hash of the state. {@link WorkerEntry#revision} would not do, because each failed attempt changes it. */
    static String revision(WorkerSnapshot worker) {
        return KindLookup.id(worker.enlistedAt()
                ^ UUID.nameUUIDFromBytes(worker.entry().state()).getLeastSignificantBits());
    }
}
