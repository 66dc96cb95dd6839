package dev.dispatch.center.superhero.roster;

import dev.dispatch.center.superhero.Turn.Outcome;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.Roster;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The result of one beat of one roster.
 *
 * @param workers how many heroes the roster has after the beat
 * @param nextTurnAt when its next beat is due; see {@link Roster#nextDueAt}
 * @param outcomes how many turns had each {@link Outcome}
 * @param movedFrom the previous placement, if this was the first beat at a new center and the roster had heroes
 * @param failure the exception that ended the beat early, after the turns in this report; empty if there was none
 */
@SuppressWarnings("ArrayRecordComponent") // created thousands of times a second and never compared
public record TurnReport(
        int workers,
        long nextTurnAt,
        int[] outcomes,
        List<String> fallen,
        Lateness lateness,
        @Nullable Placement movedFrom,
        String failure) {
    public int turns() {
        return IntStream.of(outcomes).sum();
    }

    /**
     * A histogram of the delay between the time a turn was due and the time it was taken.
     *
     * @param counts turns per bucket of {@link #BOUNDS_MILLIS}, plus one bucket for all later turns
     */
    @SuppressWarnings("ArrayRecordComponent") // created thousands of times a second and never compared
    public record Lateness(long[] counts, long sumMillis, long maxMillis) {
        /** Inclusive upper bounds, with a fine resolution around one beat and around the expected failover time. */
        public static final List<Integer> BOUNDS_MILLIS = List.of(
                5, 10, 25, 50, 75, 100, 110, 125, 150, 200, 300, 400, 500, 600, 800, 1_000, 1_500, 2_000, 5_000, 10_000,
                30_000);

        static int bucket(long millis) {
            int bucket = 0;
            while (bucket < BOUNDS_MILLIS.size() && millis > BOUNDS_MILLIS.get(bucket)) {
                bucket++;
            }
            return bucket;
        }
    }
}
