package dev.dispatch.worker;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Instant.EPOCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker exists only once its first message succeeds. {@code WaitTableTests} has all combinations. */
class WaitForFirstMessageTests {

    /** Zero fails, and a change below a balance of zero is rejected. */
    record Booking(long cents) implements WorkerMessage<Long> {}

    static class Accounts implements Receiver<Long, Booking> {
        @Override
        public Long receive(Long balance, Booking booking, Turn turn) throws IOException {
            if (booking.cents() == 0) {
                throw new IOException("The ledger is down");
            }
            if (balance + booking.cents() < 0) {
                throw new MessageRejectedException("The balance is too low");
            }
            return balance + booking.cents();
        }

        @Override
        public Long initial(String name) {
            return 0L;
        }
    }

    private final TestWorkers<Long> accounts = new TestWorkers<>(new Accounts(), Long.class, EPOCH);

    @ParameterizedTest
    @ValueSource(longs = {-5, 0})
    void messagesThatNeverSucceedLeaveNoWorker(long cents) {
        accounts.send("Ada", new Booking(cents));
        accounts.send("Ada", new Booking(cents));
        accounts.pass(ofHours(1));

        assertThat(accounts.deadLetters()).hasSize(2);
        assertThat(accounts.find("Ada")).isEmpty();
        assertThat(accounts.findEnded("Ada")).isEmpty();
        assertThat(accounts.enlist("Ada", 1_000L)).isTrue();
    }

    @Test
    void rejectedCallLeavesNoWorker() {
        assertThatExceptionOfType(MessageFailedException.class).isThrownBy(() -> accounts.call("Ada", new Booking(-5)));

        accounts.onCommit().enlist("Ada", 1_000L);

        assertThat(accounts.find("Ada")).map(Status::state).contains(1_000L);
    }

    @Test
    void rejectedMessageLeavesTheLastEndOfItsName() {
        accounts.enlist("Ada", 7L);
        accounts.terminate("Ada");

        accounts.send("Ada", new Booking(-5));
        accounts.pass(ZERO);

        assertThat(accounts.findEnded("Ada")).map(Ended::state).contains(7L);
    }

    @ParameterizedTest
    @CsvSource({"message, 7", "update, 7", "put, 7", "enlist, 7", "pause, 0", "run, 0"})
    void workerStaysIfSomethingElseReliesOnIt(String what, long balance) {
        accounts.send("Ada", new Booking(0));
        accounts.pass(ZERO);

        switch (what) {
            case "message" -> accounts.send("Ada", new Booking(7));
            case "update" -> accounts.update("Ada", cents -> 7L);
            case "put" -> accounts.put("Ada", 7L);
            case "enlist" -> assertThat(accounts.enlist("Ada", 7L)).isFalse();
            case "run" -> accounts.run("Ada");
            default ->
                assertThat(accounts.pause("Ada") && accounts.resume("Ada")).isTrue();
        }
        accounts.pass(ofHours(1));

        assertThat(accounts.find("Ada")).map(Status::state).contains(balance);
    }

    @Test
    void enlistKeepsItsPlaceAmongTheMessagesAndBlocksNothing() {
        for (String name : List.of("Before", "After", "Paused", "Terminated")) {
            accounts.send(name, new Booking(0));
        }
        accounts.send("After", new Booking(5));
        for (String name : List.of("Before", "After", "Paused", "Terminated")) {
            accounts.onCommit().enlist(name, 1_000L);
        }
        accounts.send("Before", new Booking(5));
        accounts.pause("Paused");
        accounts.terminate("Terminated");
        accounts.pass(ofHours(1));
        accounts.resume("Paused");
        accounts.pass(ofHours(1));

        assertThat(accounts.stream().map(status -> status.name() + " " + status.state()))
                .containsExactlyInAnyOrder("Before 1005", "After 5", "Paused 1000");
    }

    @ParameterizedTest
    @CsvSource({"-5, 1000", "0, 1000", "5, 5"})
    void enlistOfATurnTakesEffectUnlessTheMessageSucceeds(long cents, long balance) {
        Worker<String> bank = (name, turn) -> {
            accounts.afterTurn(turn).send(name, new Booking(cents));
            accounts.afterTurn(turn).enlist(name, 1_000L);
            return name;
        };
        new TestWorkers<>(bank, String.class, accounts).enlist("Bank", "Ada");

        accounts.pass(ofHours(1));

        assertThat(accounts.find("Ada")).map(Status::state).contains(balance);
    }
}
