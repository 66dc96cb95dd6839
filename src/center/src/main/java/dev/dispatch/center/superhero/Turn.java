package dev.dispatch.center.superhero;

import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A past turn of a hero, as the page of that hero lists it. Nobody stores turns. A turn is a pure function of the hero,
 * the turn's number and the rules, so this class computes past turns again.
 *
 * @param number counted from 1
 * @param dueAt when the turn was due; it may have been taken later
 * @param health after the turn
 */
public record Turn(int number, Instant dueAt, Outcome outcome, int health) {
    /**
     * How many turns are replayed before the requested ones. A hero almost always reaches full health in that many
     * turns. The exception is a hero that rests very rarely.
     */
    private static final int WARM_UP = 10_000;

    /** The result of a turn. The order of the constants is part of the protocol. */
    public enum Outcome {
        WON("Won a fight"),
        LOST("Lost a fight"),
        RESTED("Rested");

        private final String label;

        Outcome(String label) {
            this.label = label;
        }

        /** What led from one state to the next. */
        public static Outcome of(Superhero before, Superhero after) {
            if (after.rests() > before.rests()) {
                return RESTED;
            }
            return after.fightsWon() > before.fightsWon() ? WON : LOST;
        }

        /** The text on the page. */
        public String label() {
            return label;
        }
    }

    /**
     * Replays the last turns of a living hero, newest first. Replays at most some 10,000 turns, unless heroes cannot
     * recover.
     *
     * @return empty if the replay does not end in the hero's present state. That happens if some turns were taken under
     *     other rules, or if an old hero rests very rarely. The counts are compared only if all turns are replayed
     */
    public static List<Turn> last(WorkerSnapshot hero, TurnRules rules, int limit) {
        List<Turn> turns = new ArrayList<>();
        Superhero present = Superhero.of(hero);
        Superhero last = replay(hero.name(), hero.enlistedAt(), hero.turns(), rules, limit, turns);
        boolean all = last.fightsWon() + last.fightsLost() + last.rests() == hero.turns();
        boolean agrees =
                all ? last.equals(present) : last.health() == present.health() && last.activity() == present.activity();
        return agrees ? turns : List.of();
    }

    /**
     * Replays the last turns of a hero that is gone, newest first.
     *
     * @return empty if the replay contradicts the tombstone, for the same reasons as with a living hero
     */
    public static List<Turn> last(String name, Tombstone tombstone, TurnRules rules, int limit) {
        List<Turn> turns = new ArrayList<>();
        Superhero last = replay(name, tombstone.enlistedAt(), tombstone.turns(), rules, limit, turns);
        boolean fell = rules.isOver(last);
        return fell == (tombstone.cause() == Tombstone.Cause.FALLEN) ? turns : List.of();
    }

    /**
     * Replays a life from some turns before the requested ones, and assumes full health there. That guess may be wrong,
     * but it does no harm: from the first turn at which the real hero was at full health, the replay equals its life.
     */
    private static Superhero replay(
            String name, long enlistedAt, int count, TurnRules rules, int limit, List<Turn> turns) {
        boolean recovers = rules.maxWound() == 0 || (rules.restProbability() > 0 && rules.maxRecovery() > 0);
        int first = recovers ? (int) Math.max(0, (long) count - limit - WARM_UP) : 0;
        TurnRandom random = new TurnRandom();
        long seed = TurnRandom.seed(name, enlistedAt);
        Superhero hero = rules.initial();
        for (int turn = first; turn < count; turn++) {
            random.reset(seed, turn);
            Superhero next = rules.turn(hero, random);
            if (count - turn <= limit) {
                Instant dueAt = Instant.ofEpochMilli(rules.dueAt(enlistedAt, turn));
                turns.add(0, new Turn(turn + 1, dueAt, Outcome.of(hero, next), next.health()));
            }
            hero = next;
        }
        return hero;
    }
}
