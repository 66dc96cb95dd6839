package dev.dispatch.worker;

import static dev.dispatch.worker.Notebook.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.worker.Notebook.Note;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Turns of one kind change the workers of another. */
class AfterTurnTests {
    private final Notebook source = new Notebook();
    private final TestWorkers<String> sources = new TestWorkers<>(source, String.class, Notebook.START);
    private final TestWorkers<String> targets = new TestWorkers<>(new Notebook(), String.class, sources);

    private void inTurn(Consumer<Turn> action) {
        source.actions.put("go", action);
        sources.send("Source", new Note("go"));
        sources.pass(Duration.ZERO);
    }

    private void fillMailbox(String name) {
        IntStream.range(0, 1_000).forEach(number -> targets.send(name, new Note("")));
        targets.pause(name);
    }

    @Test
    void onlyTheAttemptThatCommitsMakesItsChanges() {
        targets.enlist(Map.of("put", "old", "run", "old", "terminate", "old", "taken", "old"));
        inTurn(turn -> {
            String attempt = "attempt " + turn.attempt();
            OnCommit<String> after = targets.afterTurn(turn);
            after.enlist("enlist", attempt);
            after.enlist("taken", attempt);
            after.put("put", attempt);
            after.put("put new", attempt);
            after.run("run");
            after.terminate("terminate");
            after.send("send", new Note(attempt));
            after.send("?unknown", new Note(attempt));
            if (turn.attempt() == 1) {
                Notebook.fail(turn);
            }
        });
        assertThat(targets.stream().map(Status::state)).hasSize(4).containsOnly("old");

        targets.pass(Duration.ofHours(1));
        assertThat(targets.stream().map(worker -> worker.name() + "=" + worker.state()))
                .containsExactlyInAnyOrder(
                        "enlist=attempt 2",
                        "taken=old",
                        "put=attempt 2",
                        "put new=attempt 2",
                        "run=old.",
                        "send=attempt 2");
        assertThat(targets.deadLetters()).extracting(DeadLetterEvent::name).containsExactly("?unknown");
    }

    @Test
    void changesOfOneNameKeepTheirOrderAndOutliveTheirSource() {
        List<String> texts =
                IntStream.range(0, 1_200).mapToObj(number -> " " + number).toList();
        inTurn(turn -> {
            OnCommit<String> after = targets.afterTurn(turn);
            after.enlist("Ada", "first");
            after.terminate("Ada");
            after.enlist("Ada", "second");
            after.put("Ada", "third");
            after.put("Ada", "fourth");
            texts.forEach(text -> after.send("Ada", new Note(text)));
            turn.finish();
        });
        assertThat(read(targets, "Ada")).isEqualTo("fourth" + String.join("", texts));
    }

    @Test
    void scheduledTurnCanSendToItsOwnWorker() {
        source.actions.put(".", turn -> sources.afterTurn(turn).send(turn.name(), new Note("a")));
        sources.enlist("Ada", "");
        for (String expected : List.of(".a", ".a.a")) {
            sources.run("Ada");
            assertThat(read(sources, "Ada")).isEqualTo(expected);
        }
    }

    @Test
    void fullMailboxDelaysOnlyItsOwnChanges() {
        fillMailbox("Ada");
        inTurn(turn -> {
            targets.afterTurn(turn).send("Ada", new Note("a"));
            targets.afterTurn(turn).put("Ada", "put ");
            targets.afterTurn(turn).send("Bob", new Note("b"));
        });
        assertThat(read(targets, "Ada") + read(targets, "Bob")).isEqualTo("b");

        targets.resume("Ada");
        assertThat(read(targets, "Ada")).isEqualTo("put a");
    }

    @Test
    void laterTerminateTurnsAWaitingSendIntoADeadLetter() {
        fillMailbox("Ada");
        inTurn(turn -> targets.afterTurn(turn).send("Ada", new Note("a")));
        inTurn(turn -> targets.afterTurn(turn).terminate("Ada"));
        assertThat(targets.stream()).isEmpty();
        assertThat(targets.deadLetters()).hasSize(1_001);
    }

    @Test
    void mistakesThrowAtTheCall() {
        List<OnCommit<String>> kept = new ArrayList<>();
        inTurn(turn -> {
            kept.add(targets.afterTurn(turn));
            assertThatThrownBy(() -> kept.get(0).run("")).isInstanceOf(IllegalArgumentException.class);
        });
        assertThatThrownBy(() -> kept.get(0).run("Ada")).isInstanceOf(IllegalStateException.class);

        TestWorkers<String> apart = new TestWorkers<>(new Notebook(), String.class, Notebook.START);
        assertThatThrownBy(() -> inTurn(turn -> apart.afterTurn(turn).run("Ada")))
                .hasMessageContaining("both kinds on one clock");
    }
}
