package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** How an application learns what became of a worker. */
class OutcomesTests {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    private static final Duration RETRY = Duration.ofMinutes(10);
    private static final String GAVE_UP = "Gave up after 2 attempts: IOException: Refused";

    record Edit() implements WorkerMessage<String> {}

    /** The state says how the turn and the handler behave. */
    class Mails implements Receiver<String, Edit>, GiveUpHandler<String> {
        @Override
        public String turn(String state, Turn turn) throws IOException {
            ids.add(turn.id());
            if (state.equals("crashes")) {
                throw new OutOfMemoryError();
            }
            if (!state.equals("valid")) {
                turn.retryAfter(RETRY);
                throw new IOException("Refused");
            }
            turn.finish();
            return "sent";
        }

        @Override
        public String giveUp(String state, String failure, Turn turn) {
            handlerIds.add(turn.id());
            reports.afterTurn(turn).put(turn.name(), failure);
            if (state.equals("goes on")) {
                return state;
            }
            turn.finish();
            if (state.equals("handler throws")) {
                throw new IllegalStateException("Bug");
            }
            return "bounced";
        }

        @Override
        public String receive(String state, Edit edit, Turn turn) {
            throw new IllegalStateException("Locked");
        }

        @Override
        public Schedule schedule(String state) {
            return state.equals("draft") ? Schedule.never() : Schedule.every(Duration.ofDays(1));
        }
    }

    private final List<String> ids = new ArrayList<>();
    private final List<String> handlerIds = new ArrayList<>();
    private final TestWorkers<String> reports = new TestWorkers<>((state, turn) -> state, String.class, START);
    private final TestWorkers<String> mails = new TestWorkers<>(new Mails(), String.class, reports).maxAttempts(2);

    @Test
    void endedWorkerIsFoundUntilItExpires() {
        mails.enlist("Ada", "valid");
        mails.enlist("Adam", "draft");
        mails.pass(RETRY);
        mails.terminate("Adam");

        assertThat(mails.findEnded("Ada")).contains(new Ended<>("Ada", "sent", START, false, null));
        assertThat(mails.findEnded("Adam")).contains(new Ended<>("Adam", "draft", START.plus(RETRY), true, null));
        assertThat(List.of("ada", "Ad", "", "\0", "A".repeat(1_000)))
                .allMatch(name -> mails.findEnded(name).isEmpty());

        mails.pass(Duration.ofDays(7));
        assertThat(mails.findEnded("Ada")).isEmpty();
        assertThat(mails.findEnded("Adam")).isPresent();
    }

    record Export(Object result) {}

    record Finish(String idempotencyKey) implements WorkerMessage<Export> {}

    /** Finishes with the result that the name of the worker asks for. */
    static class Exports implements Receiver<Export, Finish> {
        @Override
        @SuppressWarnings("NullAway") // a turn that finishes may return null
        public Export turn(Export export, Turn turn) {
            turn.finish();
            return switch (turn.name()) {
                case "Large" -> new Export("x".repeat(100_000));
                case "Inexact" -> new Export(START);
                default -> null;
            };
        }

        @Override
        public Export receive(Export export, Finish finish, Turn turn) {
            return turn(export, turn);
        }

        @Override
        public Schedule schedule(Export export) {
            return Schedule.never();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lastStateThatCannotBeKeptIsNeverTakenForTheEarlierOne(boolean byMessage) {
        Export pending = new Export("pending");
        TestWorkers<Export> exports = new TestWorkers<>(new Exports(), Export.class, START);
        for (String name : List.of("Large", "Inexact", "Null")) {
            exports.enlist(name, pending);
            if (byMessage) {
                exports.send(name, new Finish("once"));
            } else {
                exports.run(name);
            }
        }

        exports.pass(Duration.ZERO);

        assertThatExceptionOfType(UnreadableStateException.class)
                .isThrownBy(() -> exports.findEnded("Large"))
                .withMessageContainingAll("Large", "The last state is not kept", "max-state");
        assertThatExceptionOfType(UnreadableStateException.class)
                .isThrownBy(() -> exports.findEnded("Inexact"))
                .withMessageContaining("Cannot keep the state Export");
        assertThat(exports.findEnded("Null")).contains(new Ended<>("Null", pending, START, false, null));
        assertThatExceptionOfType(NoSuchElementException.class)
                .isThrownBy(() -> exports.call("Large", new Finish("once")));

        exports.enlist("Large", pending);
        exports.terminate("Large");
        assertThat(exports.findEnded("Large").map(Ended::state)).contains(pending);
    }

    @Test
    void reusedNameReplacesTheEarlierEnd() {
        mails.enlist("Ada", "first");
        mails.terminate("Ada");
        mails.enlist("Ada", "second");
        assertThat(mails.findEnded("Ada")).isEmpty();

        mails.terminate("Ada");
        assertThat(mails.findEnded("Ada").map(Ended::state)).contains("second");
    }

    @Test
    void testKeepsMoreEndsThanAShard() {
        List<String> names =
                IntStream.range(0, 500).mapToObj(number -> "Mail " + number).toList();
        names.forEach(name -> mails.enlist(name, "valid"));

        mails.pass(Duration.ZERO);

        assertThat(names).allMatch(name -> mails.findEnded(name).isPresent());
    }

    @Test
    void handlerCommitsRightAfterTheLastAttempt() {
        mails.enlist("Ada", "invalid");

        mails.pass(RETRY);

        assertThat(mails.findEnded("Ada")).contains(new Ended<>("Ada", "bounced", START.plus(RETRY), false, GAVE_UP));
        assertThat(reports.find("Ada").map(Status::state)).contains(GAVE_UP);
        assertThat(ids).hasSize(2);
        assertThat(handlerIds).singleElement().isNotIn(ids);
    }

    @Test
    void workerThatGoesOnHasAllAttemptsInItsNextTurn() {
        mails.enlist("Ada", "goes on");

        mails.pass(Duration.ofHours(25));
        mails.pause("Ada");

        assertThat(ids).hasSize(4);
        assertThat(handlerIds).hasSize(2).doesNotHaveDuplicates();
        assertThat(mails.find("Ada").map(Status::gaveUp)).contains(false);
    }

    @Test
    void handlerThatThrowsCommitsNothingAndPausesTheWorker() {
        mails.enlist("Ada", "handler throws");

        mails.pass(Duration.ofDays(3));
        assertThat(mails.find("Ada").orElseThrow())
                .returns(true, Status::gaveUp)
                .returns(
                        "Gave up after 3 attempts: giveUp() failed with IllegalStateException: Bug, when it handled: "
                                + GAVE_UP,
                        Status::lastFailure);
        assertThat(reports.find("Ada")).isEmpty();

        mails.resume("Ada");
        mails.pass(Duration.ofDays(3));
        assertThat(ids).hasSize(4);
        assertThat(handlerIds).containsExactly(handlerIds.get(0), handlerIds.get(0));
    }

    @Test
    void messagesAndCrashesDoNotReachTheHandler() {
        mails.enlist("Ada", "draft");
        mails.send("Ada", new Edit());
        mails.enlist("Bob", "crashes");

        mails.pass(Duration.ofHours(1));

        assertThat(handlerIds).isEmpty();
        assertThat(mails.deadLetters()).hasSize(1);
        assertThat(mails.find("Bob").orElseThrow())
                .returns(true, Status::gaveUp)
                .returns(
                        "Paused, as an instance ended or ran out of memory during this turn, 3 times in a row",
                        Status::lastFailure);
    }

    @Test
    void statusTellsAPauseByDispatchFromAPauseByAPerson() {
        Worker<String> withoutHandler = (state, turn) -> new Mails().turn(state, turn);
        TestWorkers<String> plain = new TestWorkers<>(withoutHandler, String.class, START).maxAttempts(2);
        plain.enlist("Ada", "invalid");
        plain.pass(Duration.ZERO);
        plain.pause("Ada");
        assertThat(plain.find("Ada").map(Status::gaveUp)).contains(false);

        plain.resume("Ada");
        plain.pass(RETRY);

        Status<String> status = plain.find("Ada").orElseThrow();
        assertThat(status).returns(true, Status::gaveUp).returns(GAVE_UP, Status::lastFailure);
        assertThat(JsonMapper.shared().writeValueAsString(status)).doesNotContain("gaveUp");
    }

    @Test
    void attemptsMustBePositive() {
        assertThatIllegalArgumentException().isThrownBy(() -> mails.maxAttempts(0));
    }
}
