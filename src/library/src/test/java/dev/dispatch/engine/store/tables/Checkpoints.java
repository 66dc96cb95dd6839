package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.save.OutboxReceipt;
import dev.dispatch.engine.shard.save.ShardCheckpoint;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import dev.dispatch.engine.store.tables.FencedTable.Committed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes and commits checkpoints without a shard. */
public final class Checkpoints {
    public static final ShardCheckpoint.Mail NO_MAIL =
            new ShardCheckpoint.Mail(List.of(), List.of(), List.of(), List.of(), List.of());

    private Checkpoints() {}

    /** {@link ShardVersion#NONE} for 0. Hashes use all 64 bits. */
    static ShardVersion version(long number) {
        return new ShardVersion(number, number * 0x9E3779B97F4A7C15L);
    }

    public static List<WorkerSnapshot> workers(String... names) {
        return Stream.of(names)
                .map(name -> WorkerTableTests.worker(name, 1, "{}", null, 0))
                .toList();
    }

    public static String[] numbered(int count) {
        return IntStream.range(0, count).mapToObj(number -> "w" + number).toArray(String[]::new);
    }

    /** From the version of this number to the next. */
    static ShardCheckpoint checkpoint(long from, String... names) {
        return checkpoint(version(from), workers(names), List.of());
    }

    static ShardCheckpoint checkpoint(ShardVersion from, List<WorkerSnapshot> workers, List<OutboxReceipt> receipts) {
        return new ShardCheckpoint(
                from, version(from.number() + 1), workers, false, List.of(), receipts, NO_MAIL, List.of());
    }

    public static void save(WorkerTable table, Map<ShardId, List<WorkerSnapshot>> workers) {
        save(table, workers, Map.of());
    }

    /** Commits from the stored versions, without a member list. */
    public static void save(
            WorkerTable table, Map<ShardId, List<WorkerSnapshot>> workers, Map<ShardId, List<OutboxReceipt>> receipts) {
        Map<ShardId, ShardCheckpoint> checkpoints = new HashMap<>();
        table.versions(workers.keySet())
                .forEach((id, stored) -> checkpoints.put(
                        id,
                        checkpoint(stored, workers.getOrDefault(id, List.of()), receipts.getOrDefault(id, List.of()))));
        assertThat(table.commit(0, checkpoints, 0)).isEqualTo(new Committed());
    }

    /** Runs these cleanups to their end, in batches of two rows. */
    static void cleanUp(List<FencedTable.Cleanup> cleanups, Set<ShardId> loaded, long now) {
        for (FencedTable.Cleanup cleanup : cleanups) {
            for (int batch = 0; cleanup.runBatch(loaded, 2, now); batch++) {
                assertThat(batch).isLessThan(100);
            }
        }
    }
}
