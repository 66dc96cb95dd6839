package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** {@link Workers#erase} in the test kit. */
class EraseTests {
    record Note(String idempotencyKey) implements WorkerMessage<String> {}

    private final TestWorkers<String> notes = new TestWorkers<>(
            new Receiver<String, Note>() {
                @Override
                public String receive(String state, Note note, Turn turn) {
                    return state + note.idempotencyKey();
                }

                @Override
                public String initial(String name) {
                    return "";
                }
            },
            String.class,
            Instant.EPOCH);

    @Test
    void erasedWorkerLeavesNoEndNoDeadLetterAndNoKey() {
        notes.call("Ada", new Note("a"));
        notes.send("Ada", new Note("b"));
        notes.terminate("Ada");
        assertThat(notes.deadLetters()).hasSize(1);

        notes.erase("Ada");
        notes.erase("Ada");

        assertThat(notes.findEnded("Ada")).isEmpty();
        assertThat(notes.deadLetters()).isEmpty();
        assertThat(notes.call("Ada", new Note("a"))).isEqualTo("a");
    }

    @Test
    void changeThatWaitsInAnotherKindDoesNotBringTheWorkerBack() {
        TestWorkers<String> senders = new TestWorkers<>(
                (state, turn) -> {
                    for (int i = 0; i <= 1_000; i++) { // one more than the mailbox takes
                        notes.afterTurn(turn).send("Ada", new Note("k" + i));
                    }
                    return state;
                },
                String.class,
                notes);
        notes.enlist("Ada", "");
        notes.pause("Ada");
        senders.enlist("Bob", "");
        notes.pass(Duration.ZERO);

        notes.erase("Ada");
        notes.pass(Duration.ofMinutes(1));

        assertThat(notes.find("Ada")).isEmpty();
        assertThat(notes.deadLetters()).isEmpty();
    }
}
