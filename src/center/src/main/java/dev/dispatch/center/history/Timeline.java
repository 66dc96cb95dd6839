package dev.dispatch.center.history;

import dev.dispatch.center.cluster.Takeover;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The samples of the last 15 minutes.
 *
 * @param window the latest window
 * @param samples by city, oldest first; windows can be missing
 * @param heroes the {@linkplain HeroCount#total total} at the end of each window; windows can be missing
 */
public record Timeline(long window, SortedMap<String, List<Sample>> samples, Map<Long, Long> heroes) {
    /**
     * Adds the lateness of recent takeovers to the latest window. The page announces a takeover at once, but its own window ends up to ten
     * seconds later.
     */
    public Timeline with(List<Takeover> takeovers) {
        SortedMap<String, List<Sample>> all = new TreeMap<>(samples);
        for (Takeover takeover : takeovers) {
            if (Sample.windowAt(takeover.at().toEpochMilli()) >= window) {
                Sample late = new Sample(
                        takeover.to(), window, Double.NaN, Double.NaN, Double.NaN, (double) takeover.gapMillis());
                all.merge(
                        takeover.to(),
                        List.of(late),
                        (earlier, added) ->
                                Stream.concat(earlier.stream(), added.stream()).toList());
            }
        }
        return new Timeline(window, all, heroes);
    }

    /** Whether the latest window has its total, and no center has left its sample unfinished. */
    boolean isComplete() {
        return heroes.containsKey(window)
                && samples.values().stream()
                        .flatMap(List::stream)
                        .noneMatch(sample -> sample.window() == window && Double.isNaN(sample.heroes()));
    }
}
