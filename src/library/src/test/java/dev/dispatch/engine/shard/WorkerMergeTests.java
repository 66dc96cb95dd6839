package dev.dispatch.engine.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.shard.worker.StateChange;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Merges of workers whose turns run once give the same shard at each replica. */
class WorkerMergeTests {
    private static final long NOW = 1_000;

    private static Shard withAda() {
        Shard shard = new Shard();
        shard.commands()
                .enlist(
                        new UUID(0, 1),
                        NewWorkers.of(List.of(new NewWorker("Ada", new byte[] {1}, Deadline.planned(NOW, 1)))),
                        NOW);
        return shard;
    }

    @Test
    void orderOfAMergeIsIrrelevantAtEqualVersions() {
        Shard held = withAda();
        held.commands()
                .update(
                        new UUID(0, 2),
                        "Ada",
                        NOW,
                        0,
                        new byte[0],
                        StateChange.OTHER_TURN,
                        Deadline.planned(NOW, 1),
                        NOW); // is outdated

        assertThat(Shard.merge(held, withAda()).nextDueAt())
                .isEqualTo(Shard.merge(withAda(), held).nextDueAt());
    }

    private static Shard withoutAda() {
        return terminated(withAda());
    }

    private static Shard terminated(Shard shard) {
        shard.terminate(new UUID(0, 2), Selection.of("Ada"), NOW);
        return shard;
    }

    private static String ada(Shard shard) {
        WorkerSnapshot ada = shard.find("Ada");
        return ada == null ? "gone" : ada.entry().paused() ? "paused" : "running";
    }

    private static List<String> adaInBothOrders(Shard a, Shard b) {
        return List.of(ada(Shard.merge(a, b)), ada(Shard.merge(b, a)));
    }

    private static Shard copy(Shard shard) {
        return Shard.of(shard.snapshot());
    }

    private static void enlist(Shard shard, Stream<String> names, long now) {
        List<NewWorker> workers = names.map(name -> new NewWorker(name, new byte[] {1}, Deadline.planned(now, 1)))
                .toList();
        shard.commands().enlist(UUID.randomUUID(), NewWorkers.of(workers), now);
    }

    private static Stream<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number);
    }

    @Test
    void latestEndsOfAFullShardRemoveTheirWorkersAndNoOthers() {
        long now = Instant.parse("2027-03-01T00:00:00.001Z").toEpochMilli();
        Shard side = new Shard();
        enlist(side, names("old ", 40_000), now);
        side.terminate(UUID.randomUUID(), Selections.containing("old"), now);
        enlist(side, Stream.concat(names("ends ", 32_768), names("stays ", 1_000)), now);
        Shard other = copy(side);
        side.terminate(UUID.randomUUID(), Selections.containing("ends"), now + 120_001);

        assertThat(Shard.merge(other, copy(side)).names(Selection.ALL))
                .hasSize(1_000)
                .allMatch(name -> name.startsWith("stays"));
        assertThat(side.bookkeepingBytes()).isLessThanOrEqualTo(65_536 * 18 + 4 * 27); // with four commands
    }

    @Test
    void namesakeThatEnlistsAfterAnEndSurvivesAMerge() {
        Shard again = copy(withoutAda());
        enlist(again, Stream.of("Ada"), NOW - 1); // by a clock that is behind

        assertThat(adaInBothOrders(again, withoutAda())).containsOnly("running");
    }

    @Test
    void tombstoneStaysForAnHourAndAtMostThreeMinutesMore() {
        Shard side = withoutAda();
        enlist(side, Stream.of("Bob"), NOW + 1_800_000);
        side.terminate(UUID.randomUUID(), Selections.containing("Bob"), NOW + 3_600_000);
        assertThat(adaInBothOrders(side, withAda())).containsOnly("gone");

        enlist(side, Stream.of("Eve"), NOW + 3_780_000);

        assertThat(side.lastEndedEnlistment("Ada")).isEqualTo(Long.MIN_VALUE);
        assertThat(side.lastEndedEnlistment("Bob")).isEqualTo(NOW + 1_800_000);
    }
}
