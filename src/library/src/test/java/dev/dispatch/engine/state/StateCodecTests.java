package dev.dispatch.engine.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.dispatch.engine.state.StateCodec.Decoded;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Two versions of an application that read each other's states. */
class StateCodecTests {
    enum Plan {
        FREE,
        PAID
    }

    record Address(String city) {}

    record NewAddress(String city, @Nullable String street) {}

    record Customer(String name, Address address) {}

    record NewCustomer(
            String name,
            NewAddress address,
            @Nullable Plan plan,
            @Nullable Instant since,
            @Nullable Duration grace,
            @Nullable List<String> tags,
            @Nullable Map<String, Integer> counts) {}

    private final JsonMapper mapper = JsonMapper.builder().build();
    private final StateCodec<Customer> old = new StateCodec<>(mapper, mapper.constructType(Customer.class));
    private final StateCodec<NewCustomer> next = new StateCodec<>(mapper, mapper.constructType(NewCustomer.class));

    @Test
    void oldVersionKeepsWhatItDoesNotKnow() {
        NewCustomer customer = new NewCustomer(
                "Ada",
                new NewAddress("Gotham", "Elm Street"),
                Plan.PAID,
                Instant.parse("2027-01-01T00:00:00Z"),
                Duration.ofDays(3),
                List.of("a", "b"),
                Map.of("mails", 7));
        Decoded<Customer> read = old.read(next.write(customer));
        assertThat(read.state()).isEqualTo(new Customer("Ada", new Address("Gotham")));

        byte[] written = old.write(new Customer("Ada Lovelace", new Address("Gotham")), read);
        assertThat(next.read(written).state())
                .isEqualTo(new NewCustomer(
                        "Ada Lovelace",
                        customer.address(),
                        Plan.PAID,
                        customer.since(),
                        customer.grace(),
                        customer.tags(),
                        customer.counts()));
    }

    @Test
    void newVersionReadsTheOldOne() {
        assertThat(next.read(old.write(new Customer("Ada", new Address("Gotham"))))
                        .state())
                .returns("Ada", NewCustomer::name)
                .returns(null, NewCustomer::plan);
    }

    @Test
    void newNumbersAndFlagsBeginAsZero() {
        record Counted(String name, int visits, boolean blocked) {}
        StateCodec<Counted> counted = new StateCodec<>(mapper, mapper.constructType(Counted.class));
        assertThat(counted.read(old.write(new Customer("Ada", new Address("Gotham"))))
                        .state())
                .isEqualTo(new Counted("Ada", 0, false));
    }

    @Test
    void elementsOfListsKeepWhatTheOldVersionDoesNotKnow() {
        StateCodec<Address[]> list = new StateCodec<>(mapper, mapper.constructType(Address[].class));
        Decoded<Address[]> read =
                list.read(mapper.writeValueAsBytes(List.of(new NewAddress("A", "1"), new NewAddress("B", "2"))));
        Function<String, String> written = cities -> Stream.of(mapper.readValue(
                        list.write(
                                Stream.of(cities.split(" ")).map(Address::new).toArray(Address[]::new), read),
                        NewAddress[].class))
                .map(address -> address.city() + Objects.toString(address.street(), ""))
                .collect(Collectors.joining(" "));

        assertThat(written.apply("B A")).isEqualTo("B2 A1");
        assertThat(written.apply("B")).isEqualTo("B2");
        assertThatExceptionOfType(UnplacedFieldsException.class).isThrownBy(() -> written.apply("A X"));
        assertThat(written.apply("X A B")).isEqualTo("X A1 B2");
    }

    @Test
    void timestampThatWouldLoseItsMicrosecondsIsRefused() {
        StateCodec<Timestamp> codec = new StateCodec<>(mapper, mapper.constructType(Timestamp.class));
        Timestamp millis = Timestamp.from(Instant.parse("2027-01-01T00:00:00.123Z"));
        assertThat(codec.read(codec.write(millis)).state()).isEqualTo(millis);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.write(Timestamp.from(Instant.parse("2027-01-01T00:00:00.123456Z"))))
                .withMessageContaining("java.time");
    }

    @Test
    void unknownConstantIsExplainedInOneLine() {
        assertThatIllegalStateException()
                .isThrownBy(() -> next.read("{\"plan\":\"GOLD\"}".getBytes(StandardCharsets.UTF_8)))
                .withMessageStartingWith("Cannot read the state as NewCustomer: ")
                .withMessageContaining("GOLD")
                .withMessageNotContaining("\n");
    }

    @Test
    void knownFieldsDisappearIfTheyAreEmptied() {
        Decoded<Customer> read = old.read("{\"name\":\"Ada\",\"extra\":1}".getBytes(StandardCharsets.UTF_8));
        assertThat(old.write(read.state(), read))
                .asString(StandardCharsets.UTF_8)
                .contains("\"extra\":1", "\"address\":null");
    }
}
