package dev.dispatch.center.superhero.roster;

import static dev.dispatch.center.superhero.roster.TestRosters.GOTHAM;
import static dev.dispatch.center.superhero.roster.TestRosters.METROPOLIS;
import static dev.dispatch.center.superhero.roster.TestRosters.RULES;
import static dev.dispatch.center.superhero.roster.TestRosters.allHeroes;
import static dev.dispatch.center.superhero.roster.TestRosters.beat;
import static dev.dispatch.center.superhero.roster.TestRosters.enlist;
import static dev.dispatch.center.superhero.roster.TestRosters.hero;
import static dev.dispatch.center.superhero.roster.TestRosters.terminate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnsavedChangesTests {
    private static final int ALL = Integer.MAX_VALUE;
    private static final TurnRules IMMORTAL = new TurnRules(Duration.ofSeconds(4), 0.25, 0.5, 0, 40);

    private final HeroRoster roster = HeroRoster.stored(1_000);

    @Test
    void changesAreListedInOrderUntilTheyAreSaved() {
        enlist(roster, 0, "Batman", "Robin");
        beat(roster, GOTHAM, 10);
        terminate(roster, 20, "Batman");
        enlist(roster, 30, "Batman");

        assertThat(roster.living()).extracting(WorkerSnapshot::name).containsExactly("Robin", "Batman");
        UnsavedChanges first = roster.unsaved(2);
        assertThat(first.from()).isEqualTo(1_000);
        assertThat(first.upTo()).isEqualTo(1_002);
        assertThat(first.end()).isEqualTo(1_004);
        assertThat(roster.isSaved(first.upTo())).isFalse();
        assertThat(roster.markSaved(GOTHAM.id(), first.upTo(), false)).isTrue();
        assertThat(roster.isSaved(first.upTo())).isTrue();

        List<WorkerSnapshot> rest = roster.unsaved(ALL).workers();
        assertThat(rest).extracting(WorkerSnapshot::name).containsExactly("Batman", "Batman");
        assertThat(rest).extracting(WorkerSnapshot::cause).containsExactly(Tombstone.Cause.TERMINATED, null);
        assertThat(rest).extracting(WorkerSnapshot::enlistedAt).containsExactly(0L, 30L);
        assertThat(rest.get(0).endedAt()).isEqualTo(20);
    }

    @Test
    void changesOfRosterWithoutStoreAreNotListed() {
        HeroRoster memory = new HeroRoster();
        enlist(memory, 0, "Batman");

        assertThat(memory.unsaved(ALL)).isEqualTo(new UnsavedChanges(0, 0, 0, false, false, List.of()));
        assertThat(memory.isSaved(memory.position())).isFalse();
    }

    @Test
    void fallenHeroIsListedWithItsLastState() {
        enlist(roster, 0, "Batman");
        long now = 0;
        while (roster.size() > 0) {
            now += 4_000;
            beat(roster, GOTHAM, now);
        }

        WorkerSnapshot last = roster.unsaved(ALL).workers().get(0);
        assertThat(last.cause()).isEqualTo(Tombstone.Cause.FALLEN);
        assertThat(last.endedAt()).isEqualTo(now);
        assertThat(Superhero.of(last).health()).isNotPositive();
        assertThat(last.turns() * 4_000L).isEqualTo(now);
    }

    @Test
    void onlyTheHomeOfTheRosterRecordsWhatIsSaved() {
        enlist(roster, 0, "Batman");
        beat(roster, GOTHAM, 0);

        assertThat(roster.markSaved(METROPOLIS.id(), roster.position(), false)).isFalse();
        assertThat(roster.unsaved(ALL).workers()).hasSize(1);
    }

    @Test
    void tooManyChangesAreReplacedByAllHeroes() {
        beat(roster, GOTHAM, 0);
        enlist(roster, 0, "Robin");
        long enlisted = roster.position();
        for (int i = 0; !roster.unsaved(0).incomplete(); i++) {
            enlist(roster, i, "Batman");
            terminate(roster, i, "Batman");
        }
        HeroRoster copy = HeroRoster.of(roster.snapshot(), roster.extras());

        assertThat(copy.living()).extracting(WorkerSnapshot::name).contains("Robin");
        assertThat(roster.isSaved(0)).isFalse();
        roster.markSaved(GOTHAM.id(), roster.position(), false);
        assertThat(roster.unsaved(ALL).incomplete()).isTrue();
        roster.markSaved(GOTHAM.id(), copy.position(), true);
        assertThat(roster.unsaved(ALL).incomplete()).isFalse();
        assertThat(roster.isSaved(copy.position())).isTrue();
        assertThat(roster.isSaved(enlisted)).isTrue();
    }

    @Test
    void unsavedChangesMoveWithTheRoster() {
        enlist(roster, 0, "Batman", "Robin");
        terminate(roster, 5, "Robin");

        HeroRoster moved = HeroRoster.of(roster.snapshot(), roster.extras());

        assertThat(moved.unsaved(ALL)).isEqualTo(roster.unsaved(ALL));
        assertThat(moved.position()).isEqualTo(roster.position());
    }

    @Test
    void mergedRosterHasTheUnsavedChangesOfBothSides() {
        enlist(roster, 0, "Batman");
        HeroRoster other = HeroRoster.of(roster.snapshot(), roster.extras());
        beat(roster, GOTHAM, 0);
        beat(other, METROPOLIS, 0);
        roster.markSaved(GOTHAM.id(), roster.position(), false);
        enlist(roster, 1, "Robin");
        other.markSaved(METROPOLIS.id(), other.position(), false);
        terminate(other, 2, "Batman");
        long late = roster.position();

        HeroRoster merged = Roster.merge(roster, other);
        beat(merged, GOTHAM, 3);
        merged.markSaved(GOTHAM.id(), late, false);

        assertThat(merged.unsaved(ALL).workers())
                .extracting(WorkerSnapshot::name, WorkerSnapshot::isAlive)
                .containsExactlyInAnyOrder(tuple("Robin", true), tuple("Batman", false));
        HeroRoster again = Roster.merge(merged, other);
        assertThat(again.unsaved(ALL).workers())
                .hasSameElementsAs(merged.unsaved(ALL).workers());
    }

    /** Each half may have ended heroes of the other one in the store when it saved all its own. */
    @Test
    void mergedRosterIsSavedAsAWhole() {
        enlist(roster, 0, "Batman");
        beat(roster, GOTHAM, 0);
        HeroRoster merged = Roster.merge(roster, HeroRoster.of(roster.snapshot(), roster.extras()));
        HeroRoster other = HeroRoster.of(merged.snapshot(), merged.extras());
        merged.markSaved(GOTHAM.id(), merged.position(), true);
        other.markSaved(GOTHAM.id(), other.position(), true);
        enlist(other, 1, "Catwoman");
        other.markSaved(GOTHAM.id(), other.position(), false);

        assertThat(merged.unsaved(ALL).incomplete()).isFalse();
        assertThat(other.unsaved(ALL).incomplete()).isFalse();
        assertThat(Roster.merge(merged, other).unsaved(ALL).incomplete()).isTrue();
        assertThat(Roster.merge(other, merged).unsaved(ALL).incomplete()).isTrue();
    }

    /** As after a stop of the whole cluster: what was saved once, and the time since then, give the same state. */
    @Test
    void replayFromAnEarlierStateEndsInTheSameState() {
        List<String> names = IntStream.range(0, 200).mapToObj(i -> "Hero " + i).toList();
        enlist(roster, 0, names.toArray(String[]::new));
        List<WorkerSnapshot> saved = roster.unsaved(ALL).workers();
        long stop = 4_000L * 40 + 17;
        for (long now = 0; now <= stop; now += 100) {
            beat(roster, GOTHAM, now);
        }
        beat(roster, GOTHAM, stop);

        HeroRoster restored = HeroRoster.stored(2_000_000);
        saved.forEach(restored::restore);
        restored.replay(stop, 0, RULES);

        assertThat(restored.living()).containsExactlyInAnyOrderElementsOf(roster.living());
        assertThat(restored.size()).isBetween(1, 199);
        assertThat(restored.unsaved(ALL).workers())
                .filteredOn(hero -> !hero.isAlive())
                .hasSameElementsAs(roster.unsaved(ALL).workers().stream()
                        .filter(hero -> !hero.isAlive())
                        .toList());
        assertThat(enlist(restored, stop, "Hero 1", "Hero 2")).isEqualTo(enlist(roster, stop, "Hero 1", "Hero 2"));
    }

    @Test
    void outageMovesDeadlinesOnly() {
        enlist(roster, 0, "Batman");
        WorkerSnapshot saved = roster.unsaved(ALL).workers().get(0);
        HeroRoster restored = HeroRoster.stored(0);
        restored.restore(saved);

        restored.replay(9_000, 60_000, IMMORTAL);

        WorkerSnapshot batman = hero(restored, "Batman");
        assertThat(batman.turns()).isEqualTo(2);
        assertThat(batman.nextTurnAt()).isEqualTo(12_000 + 60_000);
        assertThat(batman.enlistedAt()).isZero();
        assertThat(allHeroes(restored)).hasSize(1);
    }

    @Test
    void endedHeroKeepsItsNameFreeAndItsTombstone() {
        HeroRoster restored = HeroRoster.stored(0);
        restored.restore(new WorkerSnapshot("Batman", RULES.initial(), 500, 6, 24_500, 24_500, Tombstone.Cause.FALLEN));

        assertThat(restored.find("Batman")).isNull();
        assertThat(restored.lookUp("Batman").tombstone())
                .isEqualTo(new Tombstone(Tombstone.Cause.FALLEN, 24_500, 500, 6));
        enlist(restored, 100, "Batman");
        assertThat(hero(restored, "Batman").enlistedAt()).isEqualTo(501);
    }
}
