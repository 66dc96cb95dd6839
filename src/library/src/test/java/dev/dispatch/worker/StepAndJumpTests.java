package dev.dispatch.worker;

import static dev.dispatch.worker.Notebook.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.worker.Notebook.Note;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@link TestWorkers#step} takes a turn without time, and {@link TestWorkers#jump} lets time pass without turns. */
class StepAndJumpTests {
    private final Notebook notebook = new Notebook();
    private final TestWorkers<String> notebooks = new TestWorkers<>(notebook, String.class, START);
    private final TestWorkers<String> copies = new TestWorkers<>(new Notebook(), String.class, notebooks);

    private static String stateOf(TestWorkers<String> workers, String name) {
        return workers.find(name).orElseThrow().state();
    }

    @Test
    void messageStopsAnEndlessTaskBetweenTwoSteps() {
        notebook.schedule = _ -> Schedule.once();
        notebook.actions.put(".", turn -> turn.next(Duration.ZERO));
        notebook.actions.put("stop", Turn::finish);
        notebooks.enlist("Ada", "");

        notebooks.step();
        notebooks.step();
        notebooks.send("Ada", new Note("stop"));
        notebooks.step();

        assertThat(notebooks.findEnded("Ada").orElseThrow().state()).isEqualTo("..stop");
        assertThat(notebooks.now()).isEqualTo(START);
    }

    @Test
    void stepRunsOnlyTheOldestDueTurn() {
        notebook.schedule = state -> Schedule.at(START.plusSeconds(state.startsWith("early") ? 1 : 2));
        notebooks.enlist("Ada", "late");
        notebooks.enlist("Bob", "early");
        assertThat(notebooks.step()).as("before the deadlines").isFalse();
        notebooks.jump(Duration.ofMinutes(1));

        assertThat(notebooks.step()).isTrue();
        assertThat(notebooks.stream()).extracting(Status::state).containsOnly("early.", "late");
        assertThat(notebooks.step()).isTrue();
        assertThat(notebooks.step()).isFalse();
    }

    @Test
    void stepDeliversToAnotherKindButDoesNotRunIt() {
        notebook.actions.put("a", turn -> copies.afterTurn(turn).send("Bob", new Note("copy")));
        notebooks.send("Ada", new Note("a"));

        notebooks.step();
        assertThat(notebooks.step()).isFalse();
        assertThat(stateOf(copies, "Bob")).isEmpty();

        copies.step();
        assertThat(stateOf(copies, "Bob")).isEqualTo("copy");
    }

    @Test
    void listenerSeesEachStep() {
        List<String> seen = new ArrayList<>();
        notebooks.send("Ada", new Note("a"));
        notebooks.send("Ada", new Note("b"));
        notebooks.watch("Ada", status -> seen.add(status.orElseThrow().state()));

        notebooks.step();

        assertThat(seen).containsExactly("", "a");
    }

    @Test
    void failedAttemptIsAStep() {
        notebook.actions.put("a", Notebook::fail);
        notebooks.send("Ada", new Note("a"));

        assertThat(notebooks.step()).isTrue();
        assertThat(notebooks.step()).as("during the backoff").isFalse();

        notebook.actions.clear();
        notebooks.jump(Duration.ofSeconds(1));
        notebooks.step();
        assertThat(stateOf(notebooks, "Ada")).isEqualTo("a");
    }

    @Test
    void failedAssertionOfAStepFailsTheTest() {
        AssertionError failed = new AssertionError("Expected no note");
        notebook.actions.put("a", _ -> {
            throw failed;
        });
        notebooks.send("Ada", new Note("a"));

        assertThatThrownBy(notebooks::step).isSameAs(failed);
    }

    @Test
    void oneLateTurnReplacesThoseThatAJumpHasMissed() {
        List<Instant> dueTimes = new ArrayList<>();
        notebook.schedule = _ -> Schedule.every(Duration.ofHours(1));
        notebook.actions.put(".", turn -> dueTimes.add(turn.dueAt()));
        notebooks.enlist("Ada", "");
        notebooks.step();

        copies.jump(Duration.ofMinutes(630));
        assertThat(notebooks.now()).isEqualTo(START.plus(Duration.ofMinutes(630)));
        assertThat(dueTimes).containsExactly(START);

        notebooks.pass(Duration.ofHours(1));
        assertThat(dueTimes).containsExactly(START, START.plus(Duration.ofHours(1)), START.plus(Duration.ofHours(11)));
    }

    @Test
    void messageWaitsThroughAJump() {
        notebooks.send("Ada", new Note("a"));

        notebooks.jump(Duration.ofDays(30));

        assertThat(stateOf(notebooks, "Ada")).isEmpty();
        assertThat(Notebook.read(notebooks, "Ada")).isEqualTo("a");
    }

    @Test
    void jumpBackIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> notebooks.jump(Duration.ofSeconds(-1)))
                .withMessage("The time of a jump must not be negative, but is PT-1S");
    }
}
