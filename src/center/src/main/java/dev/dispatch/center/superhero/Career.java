package dev.dispatch.center.superhero;

import dev.dispatch.center.cluster.Takeover;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * When a hero has enlisted, and where it has lived since. Times are epoch milliseconds, because each turn reads and
 * writes them, and numbers are much cheaper in JSON than dates.
 *
 * @param seed of the dice in its turns
 * @param moves how often it has moved to another center
 * @param stays its last centers, the oldest first. A hero from the store of an earlier version has none at first
 */
public record Career(long enlistedAt, long seed, int moves, List<Stay> stays) {
    private static final int KEPT_STAYS = 5;

    /**
     * A center where a hero has lived.
     *
     * @param since when it enlisted there, or took its first turn there
     * @param reason why it moved there; null if it did not move, or if all centers were down in between
     */
    public record Stay(String city, long since, Takeover.@Nullable Reason reason) {}

    /** The career of a hero that enlists now. */
    public static Career begin(long seed, String city, long now) {
        return new Career(now, seed, 0, List.of(new Stay(city, now, null)));
    }

    /** Where the hero has taken its last turn, or has enlisted; null if that is unknown. */
    public @Nullable Stay lastStay() {
        return stays.isEmpty() ? null : stays.getLast();
    }

    /** Whether the last stay is in this city. */
    public boolean endsIn(String city) {
        Stay last = lastStay();
        return last != null && last.city().equals(city);
    }

    Career plus(Stay stay) {
        List<Stay> kept = Stream.concat(stays.stream(), Stream.of(stay))
                .skip(Math.max(0, stays.size() + 1 - KEPT_STAYS))
                .toList();
        return new Career(enlistedAt, seed, stays.isEmpty() ? moves : moves + 1, kept);
    }
}
