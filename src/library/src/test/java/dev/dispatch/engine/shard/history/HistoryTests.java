package dev.dispatch.engine.shard.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.shard.history.History.Detail;
import dev.dispatch.engine.shard.history.History.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryTests {
    private static final long HOUR = 3_600_000;

    private @Nullable History history;
    private long now;

    private void add(int times, Outcome outcome, long pause, Detail detail) {
        for (int i = 0; i < times; i++) {
            now += pause;
            history = History.of(now, 7, outcome, "web-1", outcome == Outcome.FAILED ? "down" : null, "abc")
                    .after(history, detail);
        }
    }

    private List<String> lines() {
        return History.lines(history)
                .map(line -> line.count() + " " + line.outcome())
                .toList();
    }

    @Test
    void rareTurnsAreListedUpToTen() {
        add(12, Outcome.COMPLETED, HOUR, Detail.ALL);

        assertThat(History.lines(history).map(line -> line.at() / HOUR))
                .containsExactly(12L, 11L, 10L, 9L, 8L, 7L, 6L, 5L, 4L, 3L);
    }

    @Test
    void frequentTurnsAreCountedBetweenFailures() {
        add(500, Outcome.COMPLETED, 4_000, Detail.ALL);
        add(2, Outcome.FAILED, 1_000, Detail.ALL);
        add(300, Outcome.COMPLETED, 4_000, Detail.ALL);

        assertThat(lines()).containsExactly("300 COMPLETED", "1 FAILED", "1 FAILED", "500 COMPLETED");
        assertThat(History.lines(history).findFirst().orElseThrow().at()).isEqualTo(now);
    }

    @Test
    void largeKindCountsRareTurnsAndKeepsOnlyTheTracesOfFailures() {
        add(1, Outcome.FAILED, HOUR, Detail.FAILURES);
        add(5, Outcome.COMPLETED, HOUR, Detail.FAILURES);

        assertThat(lines()).containsExactly("5 COMPLETED", "1 FAILED");
        assertThat(History.lines(history).map(History::trace)).containsExactly(null, "abc");
    }

    @Test
    void withoutRoomAWorkerKeepsThreeFailuresUntilItSucceeds() {
        add(8, Outcome.FAILED, HOUR, Detail.MINIMAL);
        assertThat(lines()).hasSize(3);

        add(1, Outcome.COMPLETED, HOUR, Detail.MINIMAL);
        assertThat(lines()).containsExactly("1 COMPLETED");
    }

    @Test
    void anyMessageSurvivesWritingAndReading() {
        add(2, Outcome.COMPLETED, HOUR, Detail.ALL);
        History failed = History.of(1, 2, Outcome.FAILED, "web-2:5702", "a\tb\nc\0" + "🦸".repeat(200), null)
                .withDueAt(-40)
                .after(history, Detail.ALL);

        assertThat(failed.message()).startsWith("a b c 🦸").hasSize(200);
        assertThat(History.read(History.write(failed))).isEqualTo(failed);
    }

    @Test
    void lineOfAnEarlierVersionHasNoDueTime() {
        assertThat(History.read("9\t2\tFAILED\t1\tweb\t\tdown"))
                .isEqualTo(History.of(9, 2, Outcome.FAILED, "web", "down", null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nonsense", "1\t2\tEXPLODED\t1\tweb\t\t", "1\t2\tFAILED\t1\tweb"})
    void damagedTextIsNoHistory(String text) {
        assertThat(History.read(text)).isNull();
    }
}
