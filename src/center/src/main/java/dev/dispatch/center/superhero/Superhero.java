package dev.dispatch.center.superhero;

import dev.dispatch.center.replay.StateType;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.lang.invoke.MethodHandles;
import java.util.Map;
import java.util.Objects;

/**
 * The state of a hero. Rosters, the store, the sort orders, the API and the page follow from this definition. CONTRIBUTING.md says how to add a
 * number.
 *
 * @param health whole points, at most 100; a hero without health falls
 */
public record Superhero(int health, Activity activity, int fightsWon, int fightsLost, int rests) {
    /** How rosters keep it. */
    public static final StateType<Superhero> TYPE =
            StateType.of(MethodHandles.lookup(), Superhero.class, Map.of("winRate", Superhero::winRate));

    public static final int FULL_HEALTH = 100;

    /** Accepts an activity that only newer centers know. */
    public Superhero {
        activity = Objects.requireNonNullElse(activity, Activity.RESTING);
    }

    /** What a hero did in its last turn; a new hero is resting. Rosters keep the place of a constant, so new ones come last. */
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
