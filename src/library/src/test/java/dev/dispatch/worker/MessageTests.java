package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Notebook.Note;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The rules for messages, as a user's test sees them. */
@ExtendWith(OutputCaptureExtension.class)
class MessageTests {
    private static final Duration DAY = Duration.ofDays(1);

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final Notebook notebook = new Notebook();
    private final TestWorkers<String> notes = new TestWorkers<>(notebook, String.class, Notebook.START);
    private final TransactionTemplate transactions =
            new TransactionTemplate(new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

    private void send(String name, String texts) {
        texts.chars().forEach(text -> notes.send(name, new Note(Character.toString(text))));
    }

    private String read(String name) {
        return Notebook.read(notes, name);
    }

    private List<String> deadLetters() {
        return notes.deadLetters().stream()
                .map(letter -> letter.name() + ": " + letter.failure())
                .toList();
    }

    @Test
    void messagesCreateTheirWorkerAndAreHandledInOrder() {
        send("Ada", "abc");
        assertThat(notes.find("Ada").orElseThrow().state()).isEmpty();
        assertThat(notes.call("Ada", new Note("d"))).isEqualTo("abcd");
        assertThat(notes.clock().instant()).isEqualTo(Notebook.START);
    }

    @Test
    void unknownNameWithoutInitialStateIsRefused() {
        assertThatThrownBy(() -> send("?Ada", "a"))
                .isInstanceOf(NoSuchElementException.class)
                .hasMessageContaining("'?Ada'");
        assertThatThrownBy(() -> notes.call("?Ada", new Note("a"))).isInstanceOf(NoSuchElementException.class);
        assertThat(notes.stream()).isEmpty();
        assertThat(deadLetters()).isEmpty();
    }

    @Test
    void invalidMessagesAreRefusedAtTheCall() {
        record Other() implements WorkerMessage<String> {}
        List<BiConsumer<String, WorkerMessage<String>>> ways =
                List.of(notes::send, notes::call, notes.onCommit()::send);
        for (var way : ways) {
            for (WorkerMessage<String> message : List.of(
                    new Other(), new Note("a".repeat(2_000_000)), new Note("a", ""), new Note("a", "k".repeat(256)))) {
                assertThatThrownBy(() -> way.accept("Ada", message))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageStartingWith("'Ada' (test): ");
            }
            assertThatThrownBy(() -> way.accept("", new Note("a"))).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(notes.stream()).isEmpty();

        TestWorkers<String> plain = new TestWorkers<>((state, turn) -> state, String.class, Notebook.START);
        assertThatThrownBy(() -> plain.send("Ada", new Note("a"))).hasMessageContaining("does not implement Receiver");
    }

    @Test
    void fullMailboxRefusesSendAndCallButNotACommittedMessage() {
        send("Ada", "a".repeat(1_000));
        assertThatThrownBy(() -> send("Ada", "b"))
                .isInstanceOf(MailboxFullException.class)
                .hasMessageContaining("max-messages allows 1000");
        assertThatThrownBy(() -> notes.call("Ada", new Note("b"))).isInstanceOf(MailboxFullException.class);
        transactions.executeWithoutResult(status -> notes.onCommit().send("Ada", new Note("c")));
        assertThat(read("Ada")).isEqualTo("a".repeat(1_000) + "c");
    }

    @Test
    void fullMailboxWarnsAtALimitedRate(CapturedOutput output) {
        String warning = "The mailbox of Ada (test) is full, so send and call throw MailboxFullException";
        send("Ada", "a".repeat(1_000));
        notes.pause("Ada");
        assertThat(output).doesNotContain("is full");

        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> send("Ada", "b")).isInstanceOf(MailboxFullException.class);
        }
        assertThat(output.getAll().lines().filter(line -> line.contains(warning)))
                .hasSize(10)
                .allMatch(line -> line.contains("onCommit().send"))
                .allMatch(line -> line.contains("dispatch.workers.test.max-messages (now 1000)"));
        assertThat(output).containsOnlyOnce("More messages to test find a full mailbox");

        notes.pass(Duration.ofMinutes(2));
        notes.resume("Ada");
        assertThatThrownBy(() -> notes.call("Ada", new Note("b"))).isInstanceOf(MailboxFullException.class);
        assertThat(output.getAll().lines().filter(line -> line.contains(warning)))
                .hasSize(11);
        assertThat(read("Ada")).isEqualTo("a".repeat(1_000));
    }

    @Test
    void laterMessagesWaitUntilAFailingOneIsADeadLetter() {
        List<String> ids = new ArrayList<>();
        notebook.actions.put("x", turn -> {
            ids.add(turn.id());
            assertThat(turn.attempt()).isEqualTo(ids.size());
            Notebook.fail(turn);
        });
        send("Ada", "axb");
        send("Bob", "c");
        assertThat(read("Ada") + read("Bob")).isEqualTo("ac");

        notes.pass(DAY);
        assertThat(read("Ada")).isEqualTo("ab");
        assertThat(ids).hasSize(10).containsOnly(ids.get(0));
        assertThat(notes.deadLetters())
                .extracting(DeadLetterEvent::name, DeadLetterEvent::attempts)
                .containsExactly(tuple("Ada", 10));
    }

    @Test
    void rejectedMessageIsADeadLetterAtOnce() {
        notebook.actions.put("x", turn -> {
            throw new MessageRejectedException("Too rude");
        });
        send("Ada", "xa");
        assertThat(read("Ada")).isEqualTo("a");
        assertThat(deadLetters()).singleElement().asString().contains("Too rude");
    }

    @Test
    void failingTurnBlocksNoMessageAndKeepsItsIdAndBackoff() {
        List<String> ids = new ArrayList<>();
        notebook.schedule = state -> Schedule.once();
        notebook.actions.put(".", turn -> {
            ids.add(turn.id());
            if (turn.attempt() == 1) {
                Notebook.fail(turn);
            }
        });
        notes.enlist("Ada", "");
        notes.pass(Duration.ZERO);
        Status<String> failing = notes.find("Ada").orElseThrow();
        notebook.actions.put("a", turn -> assertThat(notes.find("Ada")).contains(failing));

        assertThat(notes.call("Ada", new Note("a"))).isEqualTo("a");
        assertThat(notes.find("Ada").orElseThrow())
                .returns(failing.nextTurn(), Status::nextTurn)
                .returns(failing.lastFailure(), Status::lastFailure);
        notes.pass(DAY);
        assertThat(ids).hasSize(2).containsOnly(ids.get(0));
    }

    @Test
    void failingTurnKeepsItsIdIfAMessageChangesTheSchedule() {
        List<String> ids = new ArrayList<>();
        notebook.schedule = state -> Schedule.at(Notebook.START.plusSeconds(state.length()));
        notebook.actions.put(".", turn -> {
            ids.add(turn.id());
            Notebook.fail(turn);
        });
        notes.enlist("Ada", "");
        notes.pass(Duration.ZERO);

        send("Ada", "a");
        notes.pass(Duration.ofSeconds(1));

        assertThat(ids).hasSize(2).containsOnly(ids.get(0));
    }

    @Test
    void messageRunsNoTurnAgainUnlessItMovesTheTurnOrChangesTheSchedule() {
        notebook.schedule =
                state -> state.endsWith("s") ? Schedule.at(Notebook.START.plus(Duration.ofDays(3))) : Schedule.once();
        notebook.actions.put("n", turn -> turn.next(DAY));
        notes.enlist("Ada", "");
        assertThat(read("Ada")).isEqualTo(".");
        send("Ada", "a");
        notes.pass(DAY);
        send("Ada", "n");
        assertThat(read("Ada")).isEqualTo(".an");
        notes.pass(DAY);
        assertThat(notes.call("Ada", new Note("s"))).isEqualTo(".an.s");
        assertThat(notes.find("Ada").orElseThrow().nextTurn())
                .isEqualTo(notes.now().plus(DAY));
    }

    @Test
    void requestedRunOutlastsMessagesThatMoveTheTurn() {
        notebook.actions.put("n", turn -> turn.next(DAY));
        transactions.executeWithoutResult(status -> {
            notes.onCommit().send("Ada", new Note("n"));
            notes.onCommit().send("Ada", new Note("n"));
            notes.onCommit().run("Ada");
        });
        assertThat(read("Ada")).isEqualTo("nn.");

        send("Ada", "n");
        assertThat(read("Ada")).isEqualTo("nn.n");
    }

    @Test
    void turnThatARunHasAddedOutlastsAMessageThatMovesTheTurn() {
        notebook.actions.put("n", turn -> turn.next(DAY));
        notebook.actions.put(".", turn -> {
            notebook.actions.remove(".");
            notes.onCommit().send("Ada", new Note("n"));
            notes.run("Ada");
        });
        notes.enlist("Ada", "");
        notes.run("Ada");
        assertThat(read("Ada")).isEqualTo(".n.");
    }

    @Test
    void messagesAfterFinishAreForAnUnknownName() {
        notebook.actions.put("f", Turn::finish);
        notes.enlist("?Bob", "");
        send("Ada", "afb");
        send("?Bob", "afb");
        assertThat(read("Ada")).isEqualTo("b");
        assertThat(deadLetters()).containsExactly("?Bob: The worker has finished");
        assertThat(notes.call("Ada", new Note("f"))).isEqualTo("bf");
        assertThat(notes.stream()).isEmpty();
    }

    @Test
    void terminateTurnsWaitingMessagesIntoDeadLetters() {
        send("Ada", "ab");
        notes.terminate("Ada");
        assertThat(read("Ada")).isEqualTo("absent");
        assertThat(deadLetters()).hasSize(2).containsOnly("Ada: The worker was terminated");
    }

    @Test
    void callerTellsARejectionFromABug() {
        class TooRude extends MessageRejectedException {
            TooRude() {
                super("Too rude: x");
            }
        }
        notebook.actions.put("x", turn -> {
            throw new IllegalStateException(new TooRude());
        });
        notebook.actions.put("y", Notebook::fail);

        assertThatThrownBy(() -> notes.call("Ada", new Note("x", null)))
                .hasMessageContaining("TooRude")
                .isInstanceOfSatisfying(
                        MessageFailedException.class,
                        e -> assertThat(e.rejection()).contains("Too rude: x"));
        assertThatThrownBy(() -> notes.call("Ada", new Note("y", null)))
                .isInstanceOfSatisfying(
                        MessageFailedException.class,
                        e -> assertThat(e.rejection()).isEmpty());
    }

    @Test
    void failedCallHasOneAttemptAndLeavesNeitherKeyNorDeadLetter() {
        notebook.actions.put("x", Notebook::fail);
        assertThatThrownBy(() -> notes.call("Ada", new Note("x", "key")))
                .isInstanceOf(MessageFailedException.class)
                .hasMessageContaining("IllegalStateException: No ink");
        notebook.actions.clear();
        notes.pass(DAY);
        assertThat(deadLetters()).isEmpty();
        assertThat(notes.call("Ada", new Note("a", "key"))).isEqualTo("a");
    }

    @Test
    void pausedWorkerKeepsItsMessagesAndAFailureWithoutCallerIsADeadLetter() {
        notebook.actions.put("x", Notebook::fail);
        send("Ada", "a");
        notes.pause("Ada");
        assertThatThrownBy(() -> notes.call("Ada", new Note("x")))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageEndingWith("the message may still be handled");
        notes.pass(DAY);
        assertThat(read("Ada")).isEmpty();

        notes.resume("Ada");
        notes.pass(Duration.ofMinutes(1));
        assertThat(read("Ada")).isEqualTo("a");
        assertThat(deadLetters()).singleElement().asString().contains("No ink");
    }

    @Test
    void keyBelongsToANameOutlivesTheWorkerAndExpires() {
        Note note = new Note("a", "key");
        notes.send("Ada", note);
        notes.send("Ada", note);
        send("Ada", "b");
        assertThat(notes.call("Ada", note)).isEqualTo("ab");
        assertThat(notes.call("Bob", note)).isEqualTo("a");

        notes.terminate("Ada");
        notes.pass(Duration.ofDays(6));
        notes.send("Ada", note);
        assertThat(read("Ada")).isEqualTo("absent");
        notes.pass(DAY);
        assertThat(notes.call("Ada", note)).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Ada", "?Ada"})
    void repeatForAnEndedWorkerIsDroppedInEachWayOfSending(String name) {
        Note payment = new Note("f", "key");
        notebook.actions.put("f", Turn::finish);
        notebook.actions.put("r", turn -> notes.afterTurn(turn).send(name, payment));
        notes.enlist(name, "a");
        notes.send(name, payment);
        notes.send(name, payment);
        assertThat(notes.call(name, payment)).as("already in the mailbox").isEqualTo("af");

        notes.send(name, payment);
        transactions.executeWithoutResult(status -> notes.onCommit().send(name, payment));
        assertThat(notes.find(name)).isEmpty();
        notes.call("Bob", new Note("r"));

        assertThat(notes.call(name, payment)).isEqualTo("af");
        assertThat(deadLetters()).isEmpty();
    }

    @Test
    void terminateDropsAWaitingRepeat() {
        notes.call("Ada", new Note("a", "key"));
        notes.send("Ada", new Note("a", "key"));
        notes.terminate("Ada");
        assertThat(deadLetters()).isEmpty();
    }

    @Test
    void callThrowsWhereItCouldDeadlock() {
        notebook.actions.put("c", turn -> notes.call("Bob", new Note("a")));
        assertThatThrownBy(() -> notes.call("Ada", new Note("c"))).hasMessageContaining("not allowed in a turn");
        assertThatThrownBy(() -> transactions.execute(status -> notes.call("Bob", new Note("a"))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("use onCommit().send");

        transactions.setReadOnly(true);
        transactions.executeWithoutResult(
                status -> assertThat(notes.call("Bob", new Note("b"))).isEqualTo("b"));
    }

    @Test
    void onCommitSendsOnlyAfterACommitAndDropsNothing() {
        transactions.executeWithoutResult(status -> {
            notes.onCommit().send("Ada", new Note("x"));
            status.setRollbackOnly();
        });
        transactions.executeWithoutResult(status -> {
            notes.onCommit().send("Ada", new Note("a"));
            notes.onCommit().send("?Bob", new Note("a"));
            assertThat(notes.stream()).isEmpty();
        });
        notes.onCommit().send("Ada", new Note("b"));
        assertThat(read("Ada")).isEqualTo("ab");
        assertThat(deadLetters()).containsExactly("?Bob: There is no such worker");
    }
}
