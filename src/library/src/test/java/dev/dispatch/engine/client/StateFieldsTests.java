package dev.dispatch.engine.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.dispatch.engine.shard.query.FieldValue;
import dev.dispatch.engine.shard.query.StateField;
import dev.dispatch.engine.state.StateCodec;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/** A query compares the stored JSON of a field as Java would compare its values. */
class StateFieldsTests {

    record Box<T>(List<String> before, @Nullable T value) {}

    enum Step {
        @JsonProperty("open")
        OPEN,
        @JsonAlias("SENT")
        DELIVERED
    }

    enum Priority {
        HIGH,
        LOW;

        @JsonValue
        int code() {
            return 1 - ordinal();
        }
    }

    record Sku(@JsonValue String code) {}

    record Address(String zipCode) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Payment {}

    record Card(String last4) implements Payment {}

    record Cash(int cents, String payer) implements Payment {}

    record Voucher(@JsonProperty("owner") String payer) implements Payment {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    record Wrapped(int cents) {}

    record Order(
            @JsonAlias("client") @JsonProperty("buyer") String customer,
            boolean isUrgent,
            Step step,
            Address shipTo,
            Payment payment,
            Optional<String> note,
            Map<String, Object> extras,
            List<String> tags,
            Map<Step, Integer> counts,
            Sku sku,
            UUID id,
            Wrapped fee,
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day) {}

    static Stream<List<Object>> ascendingValues() {
        return Stream.of(
                List.of(-5L, 9L, 10L, Long.MAX_VALUE - 1, Long.MAX_VALUE),
                List.of(Double.NEGATIVE_INFINITY, -0.5, 1e-9, 2.0, 1e30, Double.POSITIVE_INFINITY, Double.NaN),
                List.of(Priority.HIGH, Priority.LOW),
                List.of(new BigDecimal("9.99"), new BigDecimal("10.00"), new BigDecimal("1E+3")),
                List.of(false, true),
                List.of("", "ada", "Bob", "bob", "Zo\"ë"),
                List.of(Step.OPEN, Step.DELIVERED),
                List.of(
                        Instant.MIN,
                        Instant.EPOCH,
                        Instant.EPOCH.plusNanos(1),
                        Instant.EPOCH.plusMillis(500),
                        Instant.MAX),
                List.of(OffsetDateTime.parse("2027-01-01T10:00+05:00"), OffsetDateTime.parse("2027-01-01T09:00Z")),
                List.of(
                        ZonedDateTime.parse("2027-01-01T10:00+09:00[Asia/Tokyo]"),
                        ZonedDateTime.parse("2027-01-01T09:00+01:00[Europe/Berlin]")),
                List.of(Date.from(Instant.EPOCH), Date.from(Instant.EPOCH.plusMillis(1))),
                List.of(LocalDate.of(2026, 12, 31), LocalDate.of(2027, 1, 1), LocalDate.MAX),
                List.of(LocalDateTime.parse("2027-01-01T10:00"), LocalDateTime.parse("2027-01-01T10:00:00.5")),
                List.of(Duration.ofSeconds(-1), Duration.ofSeconds(9), Duration.ofSeconds(10), Duration.ofHours(1)));
    }

    @ParameterizedTest
    @MethodSource("ascendingValues")
    void eachTypeIsSortedAndMatchedByItsValue(List<Object> values) {
        JsonMapper mapper = JsonMapper.shared();
        StateCodec<Box<Object>> codec = new StateCodec<>(
                mapper,
                mapper.getTypeFactory()
                        .constructParametricType(Box.class, values.get(0).getClass()));
        List<@Nullable Object> withNull = new ArrayList<>(values);
        withNull.add(0, null);
        List<byte[]> states = withNull.stream()
                .map(value -> codec.write(new Box<>(List.of("value"), value)))
                .toList();

        assertThat(states.stream()
                        .map(state -> new StateFields(codec).forOrder("value").valueIn(state)))
                .isSorted()
                .doesNotHaveDuplicates();
        for (int index = 0; index < states.size(); index++) {
            Object value = withNull.get(index);
            assertThat(states)
                    .filteredOn(state -> matches(new StateFields(codec).match("value", value), state))
                    .containsExactly(states.get(index));
        }
    }

    private static StateFields fields(JsonMapper mapper, Class<?> state) {
        return new StateFields(new StateCodec<>(mapper, mapper.constructType(state)));
    }

    private static byte[] json(String withSingleQuotes) {
        return withSingleQuotes.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static boolean matches(StateField.Match match, byte[] state) {
        return match.test(state);
    }

    private static boolean matches(String field, @Nullable Object value, String state) {
        return matches(fields(JsonMapper.shared(), Order.class).match(field, value), json(state));
    }

    @Test
    void pathLeadsIntoObjectsSubtypesAndMaps() {
        assertThat(matches("shipTo.zipCode", "1010", "{'payment':{'zipCode':'x'},'shipTo':{'zipCode':'1010'}}"))
                .isTrue();
        assertThat(matches("shipTo.zipCode", null, "{'shipTo':null}")).isTrue();
        assertThat(matches("payment.cents", 5L, "{'payment':{'@type':'Cash','cents':5}}"))
                .isTrue();
        assertThat(matches("payment.cents", 5.5, "{'payment':{'@type':'Cash','cents':5}}"))
                .isFalse();
        assertThat(matches("payment.last4", "5", "{'payment':{'@type':'Cash','cents':5}}"))
                .isFalse();
        assertThat(matches("note", "late", "{'note':'late'}")).isTrue();
        assertThat(matches("extras.gift.price", new BigDecimal("10.50"), "{'extras':{'gift':{'price':10.5}}}"))
                .isTrue();
    }

    @Test
    void subtypeWithoutAFieldHasNullThere() {
        assertThat(matches("payment.cents", 0, "{'payment':{'@type':'Card','last4':'5'}}"))
                .isFalse();
        assertThat(matches("payment.cents", null, "{'payment':{'@type':'Card','last4':'5'}}"))
                .isTrue();
    }

    @Test
    void objectsListsAndBooleansEqualNothingElse() {
        assertThat(matches("extras.error", null, "{'extras':{'error':{'code':1}}}"))
                .isFalse();
        assertThat(matches("tags", null, "{'tags':[]}")).isFalse();
        assertThat(matches("shipTo", null, "{'shipTo':null}")).isTrue();
        assertThat(matches("extras.gift", 1, "{'extras':{'gift':true}}")).isFalse();
    }

    @Test
    void valueThatIsStoredAsOneTextMatches() {
        assertThat(matches("sku", new Sku("a"), "{'sku':'a'}")).isTrue();
        assertThat(matches("id", new UUID(0, 1), "{'id':'" + new UUID(0, 1) + "'}"))
                .isTrue();
        assertThat(matches("note", Optional.of("late"), "{'note':'late'}")).isTrue();
        assertThat(matches("payment.cents", 9, "{'payment':{'cents':'9'}}")).isTrue();
    }

    @Test
    void statesOfEarlierVersionsMatch() {
        assertThat(matches("customer", "Ada", "{'buyer':'Ada'}")).isTrue();
        assertThat(matches("customer", "Ada", "{'client':'Ada'}")).isTrue();
        assertThat(matches("isUrgent", false, "{}")).isTrue();
        assertThat(matches("step", Step.DELIVERED, "{'step':'SENT'}")).isTrue();
        assertThat(matches("step", Step.OPEN, "{'step':'OPEN'}")).isTrue();
        assertThat(matches("step", Step.OPEN, "{'step':'OF_A_LATER_VERSION'}")).isFalse();
    }

    @Test
    void fieldHasItsJavaNameUnderAnyNaming() {
        record Parcel(long weightGrams, @JsonUnwrapped Address to) {}
        JsonMapper snake = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        StateFields fields = fields(snake, Parcel.class);
        byte[] state = json("{'weight_grams':7,'zip_code':'1010'}");

        assertThat(fields.forOrder("weightGrams").valueIn(state))
                .isEqualTo(new FieldValue(BigDecimal.valueOf(7), null));
        assertThat(matches(fields.match("zipCode", "1010"), state)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            costumer       | the stored fields of Order are customer, isUrgent, step, shipTo
            customer.first | the JSON of String has no fields
            shipTo         | this Address has no order
            tags           | this List has no order
            counts.OPEN    | the keys of its map are no strings
            payment.payer  | store payer with different types or names
            fee.cents      | @JsonTypeInfo puts it into a wrapper
            day            | day has a JSON format of its own
            """)
    void fieldThatCannotBeComparedIsRefused(String field, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> fields(JsonMapper.shared(), Order.class).forOrder(field))
                .withMessageContainingAll("'" + field + "' of Order", reason);
    }

    @Test
    void valueOfAnotherTypeIsRefused() {
        StateFields fields = fields(JsonMapper.shared(), Order.class);

        for (List<?> wrong : List.of(
                List.of("step", "OPEN"),
                List.of("customer", 7),
                List.of("shipTo", new Address("1010")),
                List.of("extras.gift", List.of(1)))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> fields.match(String.valueOf(wrong.get(0)), wrong.get(1)))
                    .withMessageContaining("the value is");
        }
    }

    @Test
    void timeInAFormatWithoutAnOrderIsRefused() {
        record Holiday(LocalDate day) {}
        JsonMapper german = JsonMapper.builder()
                .withConfigOverride(LocalDate.class, type -> type.setFormat(JsonFormat.Value.forPattern("dd.MM.yyyy")))
                .build();
        JsonMapper arrays = JsonMapper.builder()
                .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .build();

        for (JsonMapper mapper : List.of(german, arrays)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> fields(mapper, Holiday.class).forOrder("day"));
        }
    }
}
