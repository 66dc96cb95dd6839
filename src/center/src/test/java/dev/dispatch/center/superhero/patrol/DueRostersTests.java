package dev.dispatch.center.superhero.patrol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.roster.TurnReport;
import dev.dispatch.center.superhero.roster.TurnReport.Lateness;
import dev.dispatch.grid.registry.RosterQuery.SweepReport;
import dev.dispatch.grid.roster.Roster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DueRostersTests {
    private final DueRosters dueRosters = new DueRosters();

    private Set<Integer> own = Set.of(1, 2);

    @Test
    void newRostersAreDueInEveryBeatUntilTheyAnswer() {
        assertThat(due(1_000, 1_100)).containsExactlyInAnyOrder(1, 2);
        assertThat(due(1_050, 1_150)).isEmpty();
        assertThat(due(1_100, 1_200)).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void reportsSetDeadlines() {
        DueRosters.Beat beat = takeDue(1_000, 1_100);
        assertThat(dueRosters.nextDueAt()).isEqualTo(1_100);

        dueRosters.complete(beat, Map.of(1, report(3, 5_000), 2, report(4, 6_000)));

        assertThat(dueRosters.workers()).isEqualTo(7);
        assertThat(dueRosters.nextDueAt()).isEqualTo(5_000);
        assertThat(due(4_999, 5_099)).isEmpty();
        assertThat(due(5_000, 5_100)).containsExactly(1);
    }

    @Test
    void rosterIsNewUntilItAnswersAndAgainAfterReturn() {
        DueRosters.Beat first = takeDue(1_000, 1_100);
        assertThat(first.newKeys()).containsExactlyInAnyOrder(1, 2);
        dueRosters.complete(first, Map.of(1, report(1, 1_100)));
        assertThat(takeDue(1_100, 1_200).newKeys()).containsExactly(2);

        own = Set.of(1);
        assertThat(takeDue(1_200, 1_300).newKeys()).isEmpty();
        own = Set.of(1, 2);
        assertThat(takeDue(1_300, 1_400).newKeys()).containsExactly(2);
    }

    @Test
    void reportOfEarlierBeatIsIgnored() {
        DueRosters.Beat first = takeDue(1_000, 1_100);
        DueRosters.Beat second = takeDue(1_100, 1_200);

        dueRosters.complete(second, Map.of(1, report(1, 9_000)));
        dueRosters.complete(first, Map.of(1, report(1, 1_150), 2, report(1, 9_000)));

        assertThat(due(1_200, 1_300)).containsExactly(2);
    }

    @Test
    void sweepBringsDeadlinesForwardButNeverBack() {
        dueRosters.complete(takeDue(1_000, 1_100), Map.of(1, report(1, 5_000), 2, report(1, 5_000)));

        dueRosters.update(Map.of(1, sweepReport(2, 3_000), 2, sweepReport(1, 7_000), 99, sweepReport(1, 0)));

        assertThat(due(3_000, 3_100)).containsExactly(1);
        assertThat(due(5_000, 5_100)).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void rosterWithAnotherHomeIsNewAgain() {
        dueRosters.complete(takeDue(1_000, 1_100), Map.of(1, report(1, 5_000), 2, report(1, 5_000)));

        dueRosters.update(Map.of(1, new SweepReport(1, 5_000, false), 2, sweepReport(1, 5_000)));

        DueRosters.Beat beat = takeDue(1_100, 1_200);
        assertThat(beat.newKeys()).containsExactly(1);
        assertThat(beat.knownKeys()).isEmpty();
    }

    @Test
    void rostersOfOtherCentersAreRemoved() {
        assertThat(due(900, 1_000)).containsExactlyInAnyOrder(1, 2);

        own = Set.of(2, 3);

        assertThat(due(1_000, 1_100)).containsExactlyInAnyOrder(2, 3);
        own = Set.of();
        assertThat(due(1_000, 1_100)).isEmpty();
        assertThat(dueRosters.nextDueAt()).isEqualTo(Roster.NEVER);
    }

    private DueRosters.Beat takeDue(long now, long nextBeatAt) {
        return dueRosters.takeDue(own, now, nextBeatAt);
    }

    private Set<Integer> due(long now, long nextBeatAt) {
        DueRosters.Beat beat = takeDue(now, nextBeatAt);
        beat.newKeys().addAll(beat.knownKeys());
        return beat.newKeys();
    }

    private static SweepReport sweepReport(int heroes, long nextTurnAt) {
        return new SweepReport(heroes, nextTurnAt, true);
    }

    private static TurnReport report(int heroes, long nextTurnAt) {
        return new TurnReport(
                heroes,
                nextTurnAt,
                new int[3],
                List.of(),
                new Lateness(new long[Lateness.BOUNDS_MILLIS.size() + 1], 0, 0),
                null,
                "");
    }
}
