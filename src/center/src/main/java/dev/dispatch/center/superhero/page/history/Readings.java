package dev.dispatch.center.superhero.page.history;

import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.superhero.HeroCount;
import java.time.InstantSource;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.springframework.stereotype.Component;

/**
 * The latest points of the charts, which cannot wait for the end of a window. They come from the data of the cards.
 * This center keeps one for each second of the last minute in which somebody looked at its charts. Thread-safe.
 */
@Component
public class Readings {

    private static final int KEPT_SECONDS = 60;

    private final Centers centers;
    private final InstantSource clock;
    private final NavigableMap<Long, Reading> bySecond = new TreeMap<>();

    Readings(Centers centers, InstantSource clock) {
        this.centers = centers;
        this.clock = clock;
    }

    /** Takes a reading if the count is known, and returns all that are kept, oldest first. */
    public synchronized List<Reading> take(HeroCount count, Falls falls, Timeline timeline) {
        long now = clock.instant().getEpochSecond();
        List<Sample> samples = centers.places().stream()
                .map(place -> {
                    Center center = place.center();
                    return place.vacant()
                            ? new Sample(center.city(), timeline.window() + 1, 0, 0, Double.NaN, Double.NaN)
                            : timeline.current(center, count.at(center.city()));
                })
                .toList();
        if (count.isKnown()) {
            bySecond.put(now, new Reading(now, count.total(), falls.lastMinute(), samples));
        }
        // The clock can go back
        bySecond.keySet().removeIf(second -> second > now || second <= now - KEPT_SECONDS);
        return List.copyOf(bySecond.values());
    }
}
