package dev.dispatch.engine.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Tombstone;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.WorkerEntry;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A worker; {@code failures} counts the failed attempts of its present turn, and {@code lastFailure} outlasts a success. */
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
        @Nullable String host,
        int turns,
        @Nullable End ended) {
    record Outcome(boolean succeeded, long durationMillis) {}

    record Failure(Instant at, String message, String cause) {}

    /** {@code how} is null in a row of an earlier version. */
    record End(Instant at, @Nullable String how) {}

    /** The released alias of {@code instance}. */
    @JsonProperty
    @Nullable
    String center() {
        return instance;
    }

    static WorkerResource ofEnded(WorkerSnapshot worker) {
        return of(worker, null, null);
    }

    static WorkerResource of(WorkerSnapshot worker, @Nullable String instance, @Nullable String host) {
        WorkerEntry entry = WorkerEntry.of(worker);
        WorkerEntry.Attempt attempt = worker.isAlive() ? entry.attempt() : null;
        WorkerEntry.Failure failure = entry.failure();
        long next = worker.isAlive() ? worker.nextTurnAt() : Roster.NEVER;
        String how =
                worker.cause() == null ? null : worker.cause() == Tombstone.Cause.FALLEN ? "finished" : "terminated";
        boolean hasOutcome = entry.isFailing() || entry.lastDueAt() != WorkerEntry.NO_TURN;
        return new WorkerResource(
                worker.name(),
                new String(entry.state(), UTF_8),
                instance,
                Instant.ofEpochMilli(worker.enlistedAt()),
                next == Roster.NEVER ? null : Instant.ofEpochMilli(next),
                attempt == null ? null : Instant.ofEpochMilli(attempt.since()),
                entry.paused(),
                entry.failedAttempts(),
                hasOutcome ? new Outcome(!entry.isFailing(), entry.tookMillis()) : null,
                failure == null
                        ? null
                        : new Failure(
                                Instant.ofEpochMilli(failure.at()), failure.message(), KindLookup.id(failure.cause())),
                host,
                worker.turns(),
                worker.isAlive() ? null : new End(Instant.ofEpochMilli(worker.endedAt()), how));
    }
}
