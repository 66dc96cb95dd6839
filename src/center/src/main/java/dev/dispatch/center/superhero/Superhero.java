package dev.dispatch.center.superhero;

import dev.dispatch.grid.roster.SortKeys;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;

/**
 * The state of a hero. {@link TurnRules} decides how it changes. The columns of the store, the sort orders, the API and
 * the page derive from this record; CONTRIBUTING.md says how to add a number to it.
 *
 * <p>A roster does not keep these objects. It keeps the components of each hero as a row in one array of numbers, so no
 * copy or merge can forget a number. Centers send these rows to each other, so the order of the components and of the
 * constants must not change.
 *
 * @param health whole points, at most 100; a hero without health falls
 */
public record Superhero(int health, Activity activity, int fightsWon, int fightsLost, int rests) {
    /** The length of the row in which a roster keeps a hero: one number for each component. */
    public static final int WIDTH = 5;

    /** The numbers by which heroes can be sorted: the components in the order of the row, and then derived numbers. */
    public static final SortKeys<Superhero> SORT_KEYS = sortKeys();

    public static final int FULL_HEALTH = 100;

    private static final Activity[] ACTIVITIES = Activity.values();

    /** An activity that only newer centers know arrives as null, and counts as resting. */
    public Superhero {
        activity = Objects.requireNonNullElse(activity, Activity.RESTING);
    }

    /**
     * What a hero did in its last turn. A new hero is resting. Rosters keep the ordinal, so add new constants at the
     * end.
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

    /** Returns the state of a hero from its snapshot. The grid calls a hero a worker. */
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

    /** The share of won fights, in parts per million. Heroes without a fight sort before those without a win. */
    private long winRate() {
        long fights = (long) fightsWon + fightsLost;
        return fights == 0 ? -1 : 1_000_000L * fightsWon / fights;
    }
}
