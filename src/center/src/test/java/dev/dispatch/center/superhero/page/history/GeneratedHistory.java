package dev.dispatch.center.superhero.page.history;

import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Fills a {@link History} with 15 minutes of generated samples. */
public final class GeneratedHistory {
    private GeneratedHistory() {}

    /** Adds samples up to {@code now}, with realistic variation. */
    public static void fill(History history, List<String> cities, long now, RandomGenerator random) {
        Map<Long, Long> totals = new HashMap<>();
        for (String city : cities) {
            double heroes = 7_000;
            for (long window = Sample.windowAt(now) - Sample.WINDOWS; window < Sample.windowAt(now); window++) {
                heroes += random.nextInt(-200, 200);
                totals.merge(window, (long) heroes, Long::sum);
                history.add(new Sample(
                        city,
                        window,
                        heroes,
                        heroes / 4 + random.nextDouble(-20, 20),
                        random.nextDouble(60, 80),
                        random.nextInt(90, 150)));
            }
        }
        totals.forEach(history::addTotal);
    }

    /** Adds falls to the window of {@code now}. */
    public static void addFalls(History history, long now, int falls) {
        history.add(new Sample("Arena", Sample.windowAt(now), 0, 0, falls * 1e3 / Sample.WINDOW_MILLIS, 0));
    }

    /** Removes all samples. Their falls would change the pages of later tests, whose heroes are immortal. */
    public static void clear(History history, HazelcastInstance hazelcast) {
        await().until(() -> {
            hazelcast.getMap(History.MAP).clear();
            return history.falls().join().count() == 0;
        });
    }
}
