package dev.dispatch.center.superhero.roster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.roster.MembershipView;
import dev.dispatch.grid.roster.Placement;
import dev.dispatch.grid.roster.WorkerOrder;
import dev.dispatch.grid.roster.WorkerSearch;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** Shorthands for tests of rosters. */
public final class TestRosters {
    public static final TurnRules RULES = new TurnRules(Duration.ofSeconds(4), 0.25, 0.5, 40, 40);
    public static final MembershipView NO_MEMBERS = new MembershipView(Set.of(), Set.of(), Set.of(), Set.of());
    public static final Center GOTHAM = new Center(new UUID(0, 1), "Gotham");
    public static final Center METROPOLIS = new Center(new UUID(0, 2), "Metropolis");

    public record Center(UUID id, String city) {
        public Placement at(long now) {
            return new Placement(id, city, Instant.ofEpochMilli(now));
        }
    }

    private TestRosters() {}

    public static int enlist(HeroRoster roster, long now, String... names) {
        return roster.enlist(UUID.randomUUID(), List.of(names), now, RULES);
    }

    public static boolean terminate(HeroRoster roster, long now, String name) {
        return terminate(roster, UUID.randomUUID(), now, name);
    }

    public static boolean terminate(HeroRoster roster, UUID command, long now, String name) {
        return roster.terminate(command, WorkerSelection.named(List.of(name)), now) > 0;
    }

    public static TurnReport beat(HeroRoster roster, Center center, long now) {
        TurnReport report = roster.takeTurns(center.at(now), NO_MEMBERS, RULES);
        assertThat(report.failure()).isEmpty();
        return report;
    }

    public static WorkerSnapshot hero(HeroRoster roster, String name) {
        return Objects.requireNonNull(roster.find(name));
    }

    public static List<WorkerSnapshot> allHeroes(HeroRoster roster) {
        return roster.select(new WorkerSearch("", WorkerOrder.NAME, false, null), Integer.MAX_VALUE)
                .workers();
    }
}
