package dev.dispatch.engine.model.roster;

import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The workers to change: a list of names, or all workers whose name matches a search. With {@code enlistedUntil}, a
 * selection excludes workers that enlist later, so a late or repeated termination cannot hit a namesake.
 *
 * @param names the selected names; empty if the workers are selected by a search
 * @param search part of the name, case-insensitive, empty for all workers; null if the workers are selected by name
 * @param enlistedUntil the latest enlistment that is included, in epoch milliseconds
 * @param filter narrows the names or the search; null for none
 */
public record WorkerSelection(
        List<String> names, @Nullable String search, long enlistedUntil, WorkerSearch.@Nullable Filter filter) {
    public WorkerSelection(List<String> names, @Nullable String search, long enlistedUntil) {
        this(names, search, enlistedUntil, null);
    }

    /**
     * The selected workers of a roster.
     *
     * @param lastEnlistedAt the latest enlistment among them, in epoch milliseconds; {@link Long#MIN_VALUE} if there
     *     are none
     */
    public record Count(int workers, long lastEnlistedAt) {
        public static final Count NONE = new Count(0, Long.MIN_VALUE);

        public Count plus(Count other) {
            return new Count(workers + other.workers, Math.max(lastEnlistedAt, other.lastEnlistedAt));
        }
    }

    /** Selects by name, with no limit on the enlistment. */
    public static WorkerSelection named(List<String> names) {
        return new WorkerSelection(
                names.stream().map(WorkerName::normalize).distinct().toList(), null, Long.MAX_VALUE);
    }

    /** Selects by part of the name, with no limit on the enlistment. */
    public static WorkerSelection matching(String search) {
        return new WorkerSelection(List.of(), search, Long.MAX_VALUE);
    }

    public WorkerSelection withNames(List<String> others) {
        return new WorkerSelection(others, search, enlistedUntil, filter);
    }

    /** Whether it selects only failing workers. */
    public boolean isOfFailing() {
        return filter != null && filter.condition() == WorkerSearch.Filter.Condition.FAILING;
    }

    public Predicate<String> selectsName() {
        return search == null
                ? new HashSet<>(names)::contains
                : new WorkerSearch(search, WorkerOrder.NAME, false, null)::matches;
    }
}
