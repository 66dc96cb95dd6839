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
        "'Nord  AG', Nord AG, U+0020 as character 6",
        "'Nord\u202FAG', Nord AG, U+202F as character 5",
        "'Nord\u3000AG', Nord AG, U+3000 as character 5",
        "' Nord', Nord, U+0020 as character 1",
        "'Nord\t', Nord, U+0009 as character 5",
        "'Zoe\u0308', Zoë, U+0065 as character 3"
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
                    .withMessageContaining(difference + ", so it differs from its normal form '" + normal + "'");
        }
        assertThat(accounts.stream())
                .singleElement()
                .returns(normal, Status::name)
                .returns(0, Status::state);
    }

    @ParameterizedTest
    @CsvSource({
        "'Nord\tAG', Nord AG, U+0009 as character 5",
        "'\uFEFFNord', Nord, U+FEFF as character 1",
        "'Nord\u00ADsee', Nordsee, U+00AD as character 5"
    })
    void nameWithAnInvisibleCharacterCreatesNoWorkerAndFindsNone(String name, String normal, String difference) {
        accounts.enlist(Workers.normalize(name), 0);

        List<ThrowingCallable> operations = List.of(
                () -> accounts.enlist(name, 1),
                () -> accounts.put(name, 1),
                () -> accounts.send(name, new Deposit(1)),
                () -> accounts.call(name, new Deposit(1)),
                () -> accounts.onCommit().send(name, new Deposit(1)));

        for (ThrowingCallable operation : operations) {
            assertThatIllegalArgumentException()
                    .isThrownBy(operation)
                    .withMessageContaining(difference + ", so it differs from its normal form '" + normal + "'");
        }
        assertThat(accounts.find(name)).isEmpty();
        assertThat(accounts.terminate(name)).isFalse();
        assertThat(accounts.stream())
                .singleElement()
                .returns(normal, Status::name)
                .returns(0, Status::state);
    }

    @Test
    void lookupOfAnImpossibleNameFindsNothing() {
        assertThat(accounts.find("")).isEmpty();
        assertThat(accounts.terminate("x".repeat(256))).isFalse();
    }
}
