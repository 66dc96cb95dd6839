package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Workers;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class CrashHintTests {
    private static final String HINT = "After a crash";

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final LoopFixture fixture = new LoopFixture();

    /** The workers whose next turn runs out of memory, which counts as a crash. */
    private final Set<String> crashing = new HashSet<>();

    CrashHintTests() {
        fixture.schedule = state -> Schedule.once();
        fixture.onTurn = turn -> {
            if (crashing.remove(turn.name())) {
                throw new OutOfMemoryError("Java heap space");
            }
            turn.finish();
        };
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "2, 50", "16, 16", "16, 100"})
    void kindAtItsLimitAfterACrashIsNamedOnce(int limit, int workers, CapturedOutput output) {
        run(limit, workers, true);

        assertThat(output.getOut())
                .containsOnlyOnce(HINT)
                .contains(limit + " turns of notes begin at once", "lower dispatch.workers.notes.limit");
    }

    @ParameterizedTest
    @CsvSource({"1, 50, true", "2, 1, true", "16, 15, true", "2, 50, false", "16, 100, false"})
    void hintNeedsBothACrashAndALimitThatIsReached(int limit, int workers, boolean crashes, CapturedOutput output) {
        run(limit, workers, crashes);

        assertThat(output.getOut()).doesNotContain(HINT);
    }

    @Test
    void burstLongAfterACrashIsNoReasonForTheHint(CapturedOutput output) {
        run(4, 1, true);
        fixture.pass(10_000);

        IntStream.range(0, 50).forEach(number -> fixture.enlist("Later " + number));
        fixture.pass(1_000);

        assertThat(fixture.roster.living()).isEmpty();
        assertThat(output.getOut()).doesNotContain(HINT);
    }

    private void run(int limit, int workers, boolean crashes) {
        fixture.settings.put("limit", String.valueOf(limit));
        for (int number = 0; number < workers; number++) {
            fixture.enlist("Export " + number);
            if (crashes) {
                crashing.add("Export " + number);
            }
        }
        fixture.start();
        fixture.pass(5_000);
        assertThat(fixture.roster.living()).isEmpty();
    }
}
