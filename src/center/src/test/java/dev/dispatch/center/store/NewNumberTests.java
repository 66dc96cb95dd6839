package dev.dispatch.center.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.replay.HeroRoster;
import dev.dispatch.center.replay.Kind;
import dev.dispatch.center.replay.StateType;
import dev.dispatch.center.superhero.Superhero.Activity;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.ConnectionPool;
import dev.dispatch.grid.sql.Dialect;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** A number that heroes keep through crashes, restarts and splits needs a component, its part in the rule, and a migration. */
class NewNumberTests {
    /** The component. */
    public record Rescuer(int health, Activity activity, int fightsWon, int fightsLost, int rests, int rescues) {
        static final StateType<Rescuer> TYPE = StateType.of(MethodHandles.lookup(), Rescuer.class, Map.of());
    }

    public record Rules(
            Duration turnInterval, double restProbability, double winProbability, int maxWound, int maxRecovery)
            implements Kind<Rescuer> {
        @Override
        public StateType<Rescuer> states() {
            return Rescuer.TYPE;
        }

        @Override
        public Rescuer initial() {
            return new Rescuer(100, Activity.RESTING, 0, 0, 0, 0);
        }

        /** Its part in the rule. */
        @Override
        public Rescuer turn(Rescuer hero, RandomGenerator random) {
            return new Rescuer(hero.health, hero.activity, 0, 0, hero.rests + 1, hero.rescues + 2);
        }

        @Override
        public String count(long workers) {
            return workers + " rescuers";
        }
    }

    @Test
    void numberIsKeptByCopiesMergesAndTheStore(@TempDir Path folder) {
        Rules rules = new Rules(Duration.ofSeconds(4), 0.25, 0.5, 40, 40);
        try (ConnectionPool pool = ConnectionPool.sqlite(folder.resolve("heroes.db"))) {
            HeroDatabase database = new HeroDatabase(pool, Dialect.SQLITE, "the store", "dispatch", rules);
            database.migrate();
            // the migration
            new JdbcTemplate(pool).execute("ALTER TABLE heroes ADD COLUMN rescues INTEGER NOT NULL DEFAULT 0");
            Run run = database.runs().open(() -> 0, rules, 1, true, false);
            HeroRoster roster = HeroRoster.stored(Rescuer.TYPE, 0);
            roster.restore(rules.newcomer("Batman", 0));
            roster.replay(8_000, 0, rules);
            HeroRoster other = HeroRoster.of(Rescuer.TYPE, roster.snapshot(), roster.extras());
            other.replay(12_000, 0, rules);

            database.save(
                    run.number(),
                    Map.of(
                            new RosterId(HeroDatabase.KIND, 0),
                            Roster.merge(roster, other).living()));
            database.runs().recordHeartbeat(run.number(), 16_000);
            HeroRoster loaded = database.load(0, 16_000, true);

            WorkerSnapshot batman = Objects.requireNonNull(loaded.find("Batman"));
            assertThat(batman.turns()).isEqualTo(4);
            assertThat(batman.state()).isEqualTo(new Rescuer(100, Activity.RESTING, 0, 0, 4, 8));
        }
    }
}
