package dev.dispatch.engine.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.dispatch.engine.registry.LocatedWorker;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A worker; {@code failures} counts the failed attempts of its present turn, and {@code lastFailure} outlasts a success. */
record WorkerResource(
        String name,
        @JsonRawValue String state,
        String center,
        Instant enlistedAt,
        @Nullable Instant nextTurnAt,
        @Nullable Instant runningSince,
        boolean paused,
        int failures,
        @Nullable Outcome lastOutcome,
        @Nullable Failure lastFailure) {
    record Outcome(boolean succeeded, long durationMillis) {}

    record Failure(Instant at, String message) {}

    static WorkerResource of(LocatedWorker located) {
        WorkerEntry entry = WorkerEntry.of(located.worker());
        WorkerEntry.Attempt attempt = entry.attempt();
        WorkerEntry.Failure failure = entry.failure();
        long next = located.worker().nextTurnAt();
        boolean hasOutcome = entry.isFailing() || entry.lastDueAt() != WorkerEntry.NO_TURN;
        return new WorkerResource(
                located.worker().name(),
                new String(entry.state(), UTF_8),
                located.center(),
                Instant.ofEpochMilli(located.worker().enlistedAt()),
                next == Roster.NEVER ? null : Instant.ofEpochMilli(next),
                attempt == null ? null : Instant.ofEpochMilli(attempt.since()),
                entry.paused(),
                entry.failedAttempts(),
                hasOutcome ? new Outcome(!entry.isFailing(), entry.tookMillis()) : null,
                failure == null ? null : new Failure(Instant.ofEpochMilli(failure.at()), failure.message()));
    }
}
