package dev.dispatch.center.superhero;

import dev.dispatch.grid.roster.SortKeys;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;

/**
 * The state of a hero. Rosters, the store, the sort orders, the API and the page follow from this definition.
 * CONTRIBUTING.md says how to add a number.
 *
 * <p>Rosters keep the components as rows of one array, so no copy or merge can forget a number. The order of components
 * and constants is part of the protocol.
 *
 * @param health whole points, at most 100; a hero without health falls
 */
public record Superhero(int health, Activity activity, int fightsWon, int fightsLost, int rests) {
    /** The length of the row in which a roster keeps a hero: one number for each component. */
    public static final int WIDTH = 5;

    /** The components in the order of the row, and then what derives from them. */
    public static final SortKeys<Superhero> SORT_KEYS = sortKeys();

    public static final int FULL_HEALTH = 100;

    private static final Activity[] ACTIVITIES = Activity.values();

    /** Accepts an activity that only newer centers know. */
    public Superhero {
        activity = Objects.requireNonNullElse(activity, Activity.RESTING);
    }

    /**
     * What a hero did in its last turn; a new hero is resting. Rosters keep the place of a constant, so new ones come
     * last.
     */
    public enum Activity {
        FIGHTING("Fighting Crime"),
        RESTING("Resting");

        private final String label;

        Activity(String label) {
            this.label = label;
        }

        /** The text on the page. */
        public String label() {
            return label;
        }
    }

    /** The state of a worker that is a hero. */
    public static Superhero of(WorkerSnapshot worker) {
        return (Superhero) worker.state();
    }

    /** Reads the row that begins at an index. */
    public static Superhero read(int[] rows, int at) {
        return new Superhero(rows[at], ACTIVITIES[rows[at + 1]], rows[at + 2], rows[at + 3], rows[at + 4]);
    }

    public void write(int[] rows, int at) {
        rows[at] = health;
        rows[at + 1] = activity.ordinal();
        rows[at + 2] = fightsWon;
        rows[at + 3] = fightsLost;
        rows[at + 4] = rests;
    }

    private static SortKeys<Superhero> sortKeys() {
        Map<String, ToLongFunction<Superhero>> numbers = new LinkedHashMap<>();
        numbers.put("health", Superhero::health);
        numbers.put("activity", hero -> hero.activity.ordinal());
        numbers.put("fightsWon", Superhero::fightsWon);
        numbers.put("fightsLost", Superhero::fightsLost);
        numbers.put("rests", Superhero::rests);
        numbers.put("winRate", Superhero::winRate);
        return new SortKeys<>(Superhero.class, Collections.unmodifiableMap(numbers));
    }

    Superhero won() {
        return new Superhero(health, Activity.FIGHTING, fightsWon + 1, fightsLost, rests);
    }

    Superhero lost(int wound) {
        return new Superhero(health - wound, Activity.FIGHTING, fightsWon, fightsLost + 1, rests);
    }

    Superhero rested(int recovery) {
        return new Superhero(
                Math.min(FULL_HEALTH, health + recovery), Activity.RESTING, fightsWon, fightsLost, rests + 1);
    }

    /** In parts per million; heroes without a fight sort before those without a win. */
    private long winRate() {
        long fights = (long) fightsWon + fightsLost;
        return fights == 0 ? -1 : 1_000_000L * fightsWon / fights;
    }
}
