package dev.dispatch.center.superhero.registry;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A termination that can be undone until it begins.
 *
 * @param count number of selected heroes when it was planned
 */
public record PlannedTermination(UUID id, WorkerSelection selection, int count, Instant dueAt, State state) {
    /** Accepts a state that only newer centers know. Those centers execute the plan. */
    public PlannedTermination {
        state = Objects.requireNonNullElse(state, State.DONE);
    }

    /**
     * A plan is undone or begun, never both. If a split has let each side decide, the later of these states counts: an
     * undo holds if no side has terminated the heroes yet. A plan is kept for a while after its end, so that neither a
     * late retry of {@link MergeTermination} nor the other side of a split brings it back.
     */
    public enum State {
        PLANNED,
        BEGUN,
        UNDONE,
        DONE
    }

    /** The first of some planned terminations which includes a hero; null if none does. */
    public static @Nullable PlannedTermination of(WorkerSnapshot worker, List<PlannedTermination> plans) {
        return plans.stream()
                .filter(plan -> plan.selection.includes(worker))
                .findFirst()
                .orElse(null);
    }

    /** Merges two replicas of a plan: the later state wins. */
    public static PlannedTermination later(PlannedTermination a, PlannedTermination b) {
        return a.state.compareTo(b.state) < 0 ? b : a;
    }

    /** Whether heroes are still to be terminated. */
    public boolean isOpen() {
        return state == State.PLANNED || state == State.BEGUN;
    }

    public PlannedTermination withState(State next) {
        return new PlannedTermination(id, selection, count, dueAt, next);
    }

    /** Stores a new plan, or merges that of the other side of a split. Repeating it changes nothing. */
    public record MergeTermination(PlannedTermination other)
            implements EntryProcessor<UUID, PlannedTermination, Boolean> {
        /** Always answers true. */
        @Override
        public Boolean process(Map.Entry<UUID, @Nullable PlannedTermination> entry) {
            PlannedTermination present = entry.getValue();
            entry.setValue(present == null ? other : later(present, other));
            return true;
        }
    }

    /** Moves a plan to its next state, and answers the plan in that state; null if another decision came first. */
    public record DecideTermination(State wanted)
            implements EntryProcessor<UUID, PlannedTermination, @Nullable PlannedTermination> {
        @Override
        public @Nullable PlannedTermination process(Map.Entry<UUID, @Nullable PlannedTermination> entry) {
            PlannedTermination plan = entry.getValue();
            State required = wanted == State.DONE ? State.BEGUN : State.PLANNED;
            if (plan == null || (plan.state != required && plan.state != wanted)) {
                return null;
            }
            PlannedTermination decided = plan.withState(wanted);
            entry.setValue(decided);
            return decided;
        }
    }
}
