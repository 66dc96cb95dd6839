package dev.dispatch.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No operation changes a name, so two keys of an application never share a worker. */
class NamesTests {

    record Deposit(int cents) implements WorkerMessage<Integer> {}

    static class Accounts implements Receiver<Integer, Deposit> {
        @Override
        public Integer receive(Integer cents, Deposit deposit, Turn turn) {
            return cents + deposit.cents();
        }
    }

    private final TestWorkers<Integer> accounts = new TestWorkers<>(new Accounts(), Integer.class, Instant.EPOCH);

    @ParameterizedTest
    @CsvSource({
        "'Nord  AG', Nord AG, 6 (U+0020)",
        "'Nord\u202FAG', Nord AG, 5 (U+202F)",
        "'Nord\u3000AG', Nord AG, 5 (U+3000)",
        "' Nord', Nord, 1 (U+0020)",
        "'Nord\t', Nord, 5 (U+0009)",
        "'Zoe\u0308', Zoë, 3 (U+0065)"
    })
    void eachOperationRefusesANameThatIsNotNormal(String name, String normal, String difference) {
        accounts.enlist(Workers.normalize(name), 0);

        List<ThrowingCallable> operations = List.of(
                () -> accounts.enlist(name, 1),
                () -> accounts.enlist(Map.of(name, 1)),
                () -> accounts.put(name, 1),
                () -> accounts.update(name, cents -> 1),
                () -> accounts.send(name, new Deposit(1)),
                () -> accounts.call(name, new Deposit(1)),
                () -> accounts.run(name),
                () -> accounts.pause(name),
                () -> accounts.resume(name),
                () -> accounts.terminate(name),
                () -> accounts.find(name),
                () -> accounts.findEnded(name),
                () -> accounts.watch(name, status -> {}),
                () -> accounts.onCommit().send(name, new Deposit(1)),
                () -> accounts.onCommit().terminate(name));

        for (ThrowingCallable operation : operations) {
            assertThatIllegalArgumentException()
                    .isThrownBy(operation)
                    .withMessageContaining("normal form '" + normal + "' at character " + difference);
        }
        assertThat(accounts.stream())
                .singleElement()
                .returns(normal, Status::name)
                .returns(0, Status::state);
    }

    @Test
    void lookupOfAnImpossibleNameFindsNothing() {
        assertThat(accounts.find("")).isEmpty();
        assertThat(accounts.terminate("x".repeat(65))).isFalse();
    }
}
