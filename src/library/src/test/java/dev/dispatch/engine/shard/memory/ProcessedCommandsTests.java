package dev.dispatch.engine.shard.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.memory.PackedTable.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProcessedCommandsTests {
    private static final long RETENTION = CallTimes.ID_RETENTION.toMillis();

    @Test
    void answersAreExactAndACopyBehavesLikeItsOriginal() {
        Random random = new Random(47);
        // Some differ only in their second half
        List<UUID> ids = Stream.generate(() -> new UUID(random.nextInt(-2, 2), random.nextLong()))
                .limit(1_000)
                .toList();
        Map<UUID, Row> expected = new HashMap<>();
        ProcessedCommands commands = new ProcessedCommands();
        long clock = 1_800_000_000_000L;
        for (int round = 0; round < 3_000; round++) {
            ProcessedCommands copy = new ProcessedCommands();
            commands.rows().forEach(copy::put);
            clock += random.nextInt(500) == 0 ? RETENTION : random.nextInt(300);
            UUID id = ids.get(random.nextInt(random.nextBoolean() ? 2 : ids.size()));
            Row last = expected.get(id);
            commands.setTime(clock);
            assertThat(commands.answerTo(id))
                    .isEqualTo(last == null || last.at() < clock - RETENTION ? null : (Integer) (int) last.value());

            long now = clock - random.nextInt(1_000); // of another member
            int value = random.nextInt();
            expected.put(id, new Row(0, 0, now, value));
            commands.setTime(now);
            commands.record(id, value);
            copy.setTime(now);
            copy.record(id, value);

            assertThat(commands.rows()).isEqualTo(copy.rows()).allMatch(row -> row.at() > now - RETENTION - 5_000);
            assertThat(commands.lastExpiry()).isEqualTo(copy.lastExpiry());
        }
    }
}
