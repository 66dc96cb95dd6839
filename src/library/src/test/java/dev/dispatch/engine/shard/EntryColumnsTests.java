package dev.dispatch.engine.shard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.history.History;
import dev.dispatch.engine.shard.history.History.Outcome;
import dev.dispatch.engine.shard.worker.ManualRuns;
import dev.dispatch.engine.shard.worker.TurnHolds;
import dev.dispatch.engine.shard.worker.WaitReason;
import dev.dispatch.engine.shard.worker.WorkerEntry;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.test.util.ReflectionTestUtils;

class EntryColumnsTests {
    private static final int WORKERS = 40;
    private static final long NOW = 1_800_000_000_000L;

    private final EntryColumns workers = new EntryColumns(new TurnLoopNotifier());

    @Test
    void entriesComeBackAsTheyWereSet() {
        SplittableRandom random = new SplittableRandom(1);
        List<WorkerEntry> expected = new ArrayList<>();
        for (int slot = 0; slot < WORKERS; slot++) {
            expected.add(add(entry(0, null)));
        }

        for (int step = 0; step < 5_000; step++) {
            int slot = random.nextInt(WORKERS);
            History history = line(random).after(random.nextBoolean() ? null : line(random), History.Detail.ALL);
            WorkerEntry entry = entry(random.nextInt(2), random.nextInt(10) == 0 ? null : history);
            workers.set(slot, entry);
            expected.set(slot, entry);

            assertThat(workers.entries()).containsExactlyElementsOf(expected);
            assertThat(workers.earlierLines())
                    .isEqualTo(expected.stream()
                            .mapToInt(each -> Math.max(0, History.length(each.history()) - 1))
                            .sum());
        }
    }

    @Test
    void workersThatOnlySucceedShareOneHistory() {
        for (int slot = 0; slot < WORKERS; slot++) {
            add(entry(
                    slot,
                    new History(NOW + slot, NOW - slot, slot, Outcome.COMPLETED, slot + 1, "web-1", null, null, null)));
        }

        Object packed = Objects.requireNonNull(ReflectionTestUtils.getField(workers, "entries"));
        Object[] templates = (Object[]) Objects.requireNonNull(ReflectionTestUtils.getField(packed, "templates"));
        assertThat(Arrays.copyOf(templates, WORKERS))
                .allSatisfy(template -> assertThat(template).isSameAs(templates[0]));
    }

    private WorkerEntry add(WorkerEntry entry) {
        workers.add(new WorkerSnapshot("Worker " + workers.size(), entry, NOW, 0, NOW, 0, null));
        return entry;
    }

    /** Some lines are further apart than an int can tell. */
    private static History line(SplittableRandom random) {
        Outcome outcome = Outcome.values()[random.nextInt(Outcome.values().length)];
        return new History(
                NOW + random.nextLong(-1L << 31, 1L << 31),
                random.nextBoolean() ? History.NO_DUE_TIME : NOW - random.nextInt(2),
                random.nextInt(2),
                outcome,
                random.nextInt(1, Integer.MAX_VALUE),
                "web-" + random.nextInt(2),
                outcome == Outcome.FAILED ? "Refused " + random.nextInt(2) : null,
                random.nextInt(5) == 0 ? "trace-" + random.nextInt(2) : null,
                null);
    }

    private static WorkerEntry entry(int tookMillis, @Nullable History history) {
        return new WorkerEntry(
                new byte[0],
                NOW,
                NOW,
                tookMillis,
                TurnHolds.NONE,
                ManualRuns.NONE,
                WaitReason.SCHEDULE,
                0,
                null,
                null,
                1,
                NOW,
                -1,
                null,
                history);
    }
}
