package dev.dispatch.engine.model.roster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A filter and a sort order for workers.
 *
 * @param search part of the name, case-insensitive; empty for all
 * @param descending reverses the whole order, including the names that break ties
 * @param after excludes this worker and all before it; it may live in another roster
 * @param filter null for all workers
 */
public record WorkerSearch(
        String search,
        WorkerOrder order,
        boolean descending,
        @Nullable WorkerSnapshot after,
        @Nullable Filter filter) {
    private static final char LAST_ASCII = 0x7f;

    /**
     * Selects the workers of an application by their condition at some time, and by their state.
     *
     * @param cause of a {@code FailureGroup} of the failing ones; 0 for all
     * @param state part of the JSON of the state; empty for all
     * @param fields must all match
     */
    public record Filter(
            Condition condition,
            long cause,
            long now,
            String state,
            List<StateField.Match> fields,
            long enlistedBefore) {

        public Filter(Condition condition, long cause, long now, String state) {
            this(condition, cause, now, state, List.of(), Long.MAX_VALUE);
        }

        public enum Condition {
            ANY,
            FAILING,
            RUNNING,
            OVERDUE,
            PAUSED,
            /** Paused because the turn has used up its attempts. */
            GAVE_UP,
            HAS_MESSAGES,
            /** Its schedule gives no next turn. */
            UNSCHEDULED
        }

        /** Whether this filter reads the states, which takes too long to ask all rosters at once. */
        public boolean readsStates() {
            return !state.isEmpty() || !fields.isEmpty();
        }
    }

    public WorkerSearch(String search, WorkerOrder order, boolean descending, @Nullable WorkerSnapshot after) {
        this(search, order, descending, after, null);
    }

    /** Whether the filter or the order reads the states. */
    public boolean readsStates() {
        return order.inState() != null || (filter != null && filter.readsStates());
    }

    public WorkerSearch startingAfter(WorkerSnapshot worker) {
        return new WorkerSearch(search, order, descending, worker, filter);
    }

    /** Compares first letters before it calls {@code regionMatches}, which alone takes five times as long. */
    public boolean matches(String name) {
        if (search.isEmpty()) {
            return true;
        }
        char first = search.charAt(0);
        char lower = Character.toLowerCase(first);
        char upper = Character.toUpperCase(first);
        int last = name.length() - search.length();
        for (int start = 0; start <= last; start++) {
            char here = name.charAt(start);
            boolean possible = here == lower || here == upper || here > LAST_ASCII || first > LAST_ASCII;
            if (possible && name.regionMatches(true, start, search, 0, search.length())) {
                return true;
            }
        }
        return false;
    }
}
