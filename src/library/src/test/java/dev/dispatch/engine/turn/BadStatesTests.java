package dev.dispatch.engine.turn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.UnreadableStateException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** States that a later version cannot read, and batches with one bad worker. */
class BadStatesTests {
    private static final Instant START = Instant.parse("2027-03-01T00:00:00Z");

    private static boolean isGoldRemoved;

    enum Plan {
        FREE,
        GOLD;

        @JsonCreator
        static Plan of(String name) {
            return valueOf(isGoldRemoved ? name.replace("GOLD", "missing") : name);
        }
    }

    record Customer(Plan plan, String note, int turns) {
        Customer(Plan plan) {
            this(plan, "", 0);
        }
    }

    private final TestWorkers<Customer> customers = new TestWorkers<>(
            (customer, turn) -> new Customer(customer.plan(), customer.note(), customer.turns() + 1),
            Customer.class,
            START);

    @AfterEach
    void restoreGold() {
        isGoldRemoved = false;
    }

    @Test
    void unreadableStateIsNamedAndIsRepairedByPut() {
        customers.enlist(Map.of("Ada", new Customer(Plan.GOLD), "Bob", new Customer(Plan.FREE)));
        isGoldRemoved = true;
        customers.pass(Duration.ofHours(5));

        assertThatExceptionOfType(UnreadableStateException.class)
                .isThrownBy(() -> customers.stream().toList())
                .returns("Ada", UnreadableStateException::name);
        assertThat(customers.find("Bob")).isPresent();
        assertThatExceptionOfType(UnreadableStateException.class)
                .isThrownBy(() -> customers.find("Ada"))
                .withMessageStartingWith("Ada (test): Cannot read the state as Customer")
                .returns("Ada", UnreadableStateException::name);
        assertThatExceptionOfType(UnreadableStateException.class)
                .isThrownBy(() -> customers.update("Ada", customer -> customer));

        customers.put("Ada", new Customer(Plan.FREE));
        customers.pass(Duration.ZERO);
        assertThat(customers.find("Ada").orElseThrow())
                .returns(new Customer(Plan.FREE, "", 1), Status::state)
                .returns(null, Status::lastFailure);
        assertThat(customers.stream()).hasSize(2);
    }

    @Test
    void putEnlistsAWorkerOrReplacesItsState() {
        customers.put("Ada", new Customer(Plan.FREE));
        customers.pause("Ada");
        customers.put("Ada", new Customer(Plan.GOLD));
        assertThat(customers.stream())
                .singleElement()
                .returns(new Customer(Plan.GOLD), Status::state)
                .returns(true, Status::paused);
        assertThatIllegalArgumentException().isThrownBy(() -> customers.put("", new Customer(Plan.FREE)));
    }

    /** More than one chunk. */
    private static Map<String, Customer> many() {
        Map<String, Customer> many = new LinkedHashMap<>();
        IntStream.range(0, 25_000)
                .forEach(number -> many.put("Customer " + number, new Customer(Plan.FREE, "", number)));
        return many;
    }

    @Test
    void batchWithABadWorkerNamesItAndEnlistsNone() {
        Map<String, Customer> many = many();
        many.put("Line\nbreak", new Customer(Plan.FREE));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> customers.enlist(many))
                .withMessageStartingWith("'Line?break' (test): This name has U+000A");

        many.remove("Line\nbreak");
        many.put("Talker", new Customer(Plan.FREE, "x".repeat(100_000), 0));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> customers.enlist(many))
                .withMessageStartingWith("'Talker' (test): A state of 100,");

        assertThat(customers.stream()).isEmpty();
    }

    @Test
    void largeBatchGivesEachWorkerItsOwnState() {
        assertThat(customers.enlist(many())).isEqualTo(25_000);
        assertThat(customers.stream())
                .hasSize(25_000)
                .allMatch(customer ->
                        customer.name().equals("Customer " + customer.state().turns()));
    }
}
