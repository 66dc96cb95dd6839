package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.model.roster.OutboxReceipt;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.RosterCheckpoint;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import dev.dispatch.engine.store.tables.FencedTable.Committed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes and commits checkpoints without a roster. */
public final class Checkpoints {
    public static final RosterCheckpoint.Mail NO_MAIL =
            new RosterCheckpoint.Mail(List.of(), List.of(), List.of(), List.of(), List.of());

    private Checkpoints() {}

    /** {@link Mark#NONE} for 0. Hashes use all 64 bits. */
    static Mark mark(long number) {
        return new Mark(number, number * 0x9E3779B97F4A7C15L);
    }

    public static List<WorkerSnapshot> workers(String... names) {
        return Stream.of(names)
                .map(name -> WorkerTableTests.worker(name, 1, "{}", null, 0))
                .toList();
    }

    public static String[] numbered(int count) {
        return IntStream.range(0, count).mapToObj(number -> "w" + number).toArray(String[]::new);
    }

    /** From the mark of this number to the next. */
    static RosterCheckpoint checkpoint(long from, String... names) {
        return checkpoint(mark(from), workers(names), List.of());
    }

    static RosterCheckpoint checkpoint(Mark from, List<WorkerSnapshot> workers, List<OutboxReceipt> receipts) {
        return new RosterCheckpoint(
                from, mark(from.number() + 1), workers, false, List.of(), receipts, NO_MAIL, List.of());
    }

    public static void save(WorkerTable table, Map<RosterId, List<WorkerSnapshot>> workers) {
        save(table, workers, Map.of());
    }

    /** Commits from the stored marks, without a member list. */
    public static void save(
            WorkerTable table,
            Map<RosterId, List<WorkerSnapshot>> workers,
            Map<RosterId, List<OutboxReceipt>> receipts) {
        Map<RosterId, RosterCheckpoint> checkpoints = new HashMap<>();
        table.marks(workers.keySet())
                .forEach((id, stored) -> checkpoints.put(
                        id,
                        checkpoint(stored, workers.getOrDefault(id, List.of()), receipts.getOrDefault(id, List.of()))));
        assertThat(table.commit(0, checkpoints, 0)).isEqualTo(new Committed());
    }

    /** Runs these cleanups to their end, in batches of two rows. */
    static void cleanUp(List<FencedTable.Cleanup> cleanups, Set<RosterId> loaded, long now) {
        for (FencedTable.Cleanup cleanup : cleanups) {
            for (int batch = 0; cleanup.runBatch(loaded, 2, now); batch++) {
                assertThat(batch).isLessThan(100);
            }
        }
    }
}
