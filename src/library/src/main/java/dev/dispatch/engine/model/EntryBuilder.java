package dev.dispatch.engine.model;

import dev.dispatch.engine.model.history.History;
import dev.dispatch.engine.model.value.ManualRuns;
import dev.dispatch.engine.model.value.TurnHolds;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerEntry.Attempt;
import dev.dispatch.engine.model.value.WorkerEntry.Deadline;
import dev.dispatch.engine.model.value.WorkerEntry.Failure;
import org.jspecify.annotations.Nullable;

/** A mutable copy of a {@link WorkerEntry}, so that a transition names only the fields that it changes. */
final class EntryBuilder {
    byte[] state;
    long version;
    long lastDueAt;
    int tookMillis;
    TurnHolds holds;
    ManualRuns runs;
    boolean paused;
    int crashes;

    @Nullable
    Failure failure;

    @Nullable
    Attempt attempt;

    long schedule;
    long plannedAt;
    int edit;

    @Nullable
    History history;

    EntryBuilder(WorkerEntry entry) {
        state = entry.state();
        version = entry.version();
        lastDueAt = entry.lastDueAt();
        tookMillis = entry.tookMillis();
        holds = entry.holds();
        runs = entry.runs();
        paused = entry.paused();
        crashes = entry.crashes();
        failure = entry.failure();
        attempt = entry.attempt();
        schedule = entry.schedule();
        plannedAt = entry.plannedAt();
        edit = entry.edit();
        history = entry.history();
    }

    /** Records the schedule that a deadline comes from. The time of the deadline is not part of the entry. */
    void setSchedule(Deadline deadline) {
        schedule = deadline.schedule();
        plannedAt = deadline.plannedAt();
    }

    WorkerEntry build() {
        return new WorkerEntry(
                state,
                version,
                lastDueAt,
                tookMillis,
                holds,
                runs,
                paused,
                crashes,
                failure,
                attempt,
                schedule,
                plannedAt,
                edit,
                history);
    }
}
