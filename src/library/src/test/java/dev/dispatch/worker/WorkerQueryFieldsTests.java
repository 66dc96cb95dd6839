package dev.dispatch.worker;

import static dev.dispatch.worker.WorkerQuery.all;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.BeanUtils;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.ext.javatime.deser.LocalDateDeserializer;
import tools.jackson.databind.ext.javatime.ser.LocalDateSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** For the types that states have, {@code where} finds what a Java list would, and {@code orderBy} sorts like it. */
class WorkerQueryFieldsTests {

    private static final JsonMapper PLAIN = JsonMapper.shared();

    private static final Map<String, JsonMapper> MAPPERS = Map.of(
            "plain",
            PLAIN,
            "numbers",
            JsonMapper.builder()
                    .enable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                    .enable(EnumFeature.WRITE_ENUMS_USING_INDEX)
                    .build(),
            "for a browser",
            JsonMapper.builder()
                    .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .changeDefaultPropertyInclusion(all -> all.withValueInclusion(JsonInclude.Include.NON_DEFAULT))
                    .addModule(new SimpleModule().addSerializer(BigInteger.class, ToStringSerializer.instance))
                    .build());

    enum Swapped {
        @JsonProperty("SECOND")
        FIRST,
        @JsonProperty("FIRST")
        SECOND,
        THIRD {}
    }

    record Sku(@JsonValue String code) {}

    record OrderId(@JsonValue long value) implements Comparable<OrderId> {
        @Override
        public int compareTo(OrderId other) {
            return Long.compare(value, other.value);
        }
    }

    record Deadline(@JsonValue Instant time) {}

    record Version(int major, int minor) implements Comparable<Version> {
        @JsonCreator
        static Version parse(String text) {
            return new Version(Integer.parseInt(text.substring(0, 1)), Integer.parseInt(text.substring(2)));
        }

        @JsonValue
        String text() {
            return major + "." + minor;
        }

        @Override
        public int compareTo(Version other) {
            return Comparator.comparingInt(Version::major)
                    .thenComparingInt(Version::minor)
                    .compare(this, other);
        }
    }

    /** Each worker has a value in one field. */
    record Values(
            String text,
            Character letter,
            Boolean flag,
            Float ratio,
            Double score,
            BigDecimal price,
            BigInteger serial,
            UUID id,
            URI link,
            Locale locale,
            Currency currency,
            @SuppressWarnings("ArrayRecordComponent") byte[] hash,
            Instant instant,
            OffsetDateTime offsetDateTime,
            ZonedDateTime zonedDateTime,
            Date date,
            Timestamp timestamp,
            java.sql.Date sqlDate,
            Calendar calendar,
            LocalDateTime localDateTime,
            LocalDate localDate,
            LocalTime localTime,
            OffsetTime offsetTime,
            Year year,
            YearMonth yearMonth,
            MonthDay monthDay,
            Month month,
            DayOfWeek weekday,
            ZoneId zone,
            ZoneOffset offset,
            Duration duration,
            Period period,
            Swapped swapped,
            Sku sku,
            OrderId orderId,
            Deadline deadline,
            Version version,
            Object untyped,
            ObjectNode object) {}

    private record Row(String field, List<?> ascending) {}

    private static Row row(String field, Function<String, ?> parser, String... ascending) {
        return new Row(field, Stream.of(ascending).map(parser).toList());
    }

    private static final String[] INSTANTS = {"1969-12-31T00:00:00Z", "2027-01-01T10:00:00Z", "2027-01-01T10:00:00.5Z"};

    private static final List<Row> ROWS = List.of(
            row(
                    "text",
                    text -> text,
                    "",
                    " ",
                    "27\" matt",
                    "ada",
                    "Bob",
                    "CORP\\ada",
                    "null",
                    "Özdemir",
                    "özdemir",
                    "😀"),
            new Row("letter", List.of('\0', '"', 'a', 'B')),
            new Row("flag", List.of(false, true)),
            row("ratio", Float::valueOf, "-Infinity", "-0.0", "0.1", "9", "10", "Infinity", "NaN"),
            row("score", Double::valueOf, "-Infinity", "-0.0", "4.9E-324", "0.1", "1E300", "Infinity", "NaN"),
            row("price", BigDecimal::new, "-1", "9.99", "10.00", "1E+3"),
            row("serial", BigInteger::new, "9", "10", "18446744073709551616", "18446744073709551617"),
            row("id", UUID::fromString, "0-0-0-0-9", "0-0-0-0-10", "7fffffff-0-0-0-0", "80000000-0-0-0-0"),
            row("link", URI::create, "https://example.com/a", "https://example.com/b?c=%20", "mailto:a@example.com"),
            row("locale", Locale::forLanguageTag, "de", "de-AT", "en-US"),
            row("currency", Currency::getInstance, "CHF", "EUR", "USD"),
            row("instant", Instant::parse, INSTANTS),
            row("offsetDateTime", OffsetDateTime::parse, "2027-01-01T10:00+05:00", "2027-01-01T09:00Z"),
            row(
                    "zonedDateTime",
                    ZonedDateTime::parse,
                    "2027-01-01T10:00+09:00[Asia/Tokyo]",
                    "2027-10-31T02:30+02:00[Europe/Berlin]",
                    "2027-10-31T02:30+01:00[Europe/Berlin]"),
            row("date", text -> Date.from(Instant.parse(text)), INSTANTS),
            row("timestamp", text -> Timestamp.from(Instant.parse(text)), INSTANTS),
            row("sqlDate", java.sql.Date::valueOf, "1969-12-31", "2027-09-01", "2027-10-01"),
            row("calendar", text -> GregorianCalendar.from(ZonedDateTime.parse(text + "[UTC]")), INSTANTS),
            row("localDateTime", LocalDateTime::parse, "2027-09-01T09:00", "2027-10-01T10:00", "2027-10-01T10:00:00.5"),
            row("localDate", LocalDate::parse, "2026-12-31", "2027-01-09", "2027-01-10"),
            row("localTime", LocalTime::parse, "00:00", "09:00", "10:00", "10:00:00.5", "10:00:01"),
            row("year", text -> Year.of(Integer.parseInt(text)), "-5", "999", "2027"),
            row("yearMonth", YearMonth::parse, "2026-12", "2027-09", "2027-10"),
            row("monthDay", MonthDay::parse, "--02-29", "--09-10", "--10-09"),
            new Row("month", List.of(Month.JANUARY, Month.FEBRUARY, Month.OCTOBER)),
            new Row("weekday", List.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY)),
            row("zone", ZoneId::of, "+01:00", "Asia/Tokyo", "Europe/Berlin", "UTC"),
            row("duration", Duration::parse, "PT-0.5S", "PT9S", "PT10S", "PT1H"),
            new Row("swapped", List.of(Swapped.values())),
            row("sku", Sku::new, "10", "9", "a", "B"),
            new Row("orderId", List.of(new OrderId(9), new OrderId(10))),
            row("deadline", text -> new Deadline(Instant.parse(text)), INSTANTS),
            new Row("untyped", List.of(9, 9.5, 10, false, true, "10", "true")));

    private static <S> TestWorkers<S> workers(Class<S> type, JsonMapper mapper) {
        Worker<S> idle = new Worker<>() {
            @Override
            public S turn(S state, Turn turn) {
                return state;
            }

            @Override
            public Schedule schedule(S state) {
                return Schedule.never();
            }
        };
        return new TestWorkers<>(idle, type, Instant.EPOCH, mapper);
    }

    private static Values with(String field, @Nullable Object value) {
        Object[] values = Stream.of(Values.class.getRecordComponents())
                .map(each -> each.getName().equals(field) ? value : null)
                .toArray();
        return (Values) BeanUtils.instantiateClass(Values.class.getDeclaredConstructors()[0], values);
    }

    private static List<String> names(Workers<?> workers, WorkerQuery query) {
        return workers.page(query, 0, 100).content().stream().map(Status::name).toList();
    }

    /** The names run against the values, so that a tie shows. */
    private static <S> void check(
            TestWorkers<S> workers, String field, List<?> ascending, Function<@Nullable Object, S> state) {
        List<@Nullable Object> values = new ArrayList<>(ascending);
        values.addFirst(null);
        List<String> names =
                IntStream.range(0, values.size()).mapToObj(i -> "w" + (99 - i)).toList();
        workers.terminateAll(all());
        for (int i = 0; i < values.size(); i++) {
            workers.enlist(names.get(i), state.apply(values.get(i)));
        }
        for (int i = 0; i < values.size(); i++) {
            assertThat(names(workers, all().where(field, values.get(i))))
                    .as("%s = %s", field, values.get(i))
                    .containsExactly(names.get(i));
        }
        assertThat(names(workers, all().orderBy(field))).as("by %s", field).isEqualTo(names);
    }

    @TestFactory
    Stream<DynamicTest> eachTypeIsFoundAndSortedUnderEachMapper() {
        return MAPPERS.entrySet().stream().flatMap(mapper -> {
            TestWorkers<Values> workers = workers(Values.class, mapper.getValue());
            return ROWS.stream()
                    .map(row -> DynamicTest.dynamicTest(
                            mapper.getKey() + ": " + row.field(),
                            () -> check(workers, row.field(), row.ascending(), value -> with(row.field(), value))));
        });
    }

    @Test
    void emptyOptionalIsNullAndNotZero() {
        record Limits(OptionalInt seats, OptionalLong bytes, OptionalDouble share, Optional<Sku> sku) {}
        TestWorkers<Limits> workers = workers(Limits.class, PLAIN);
        workers.enlist(
                "a", new Limits(OptionalInt.of(0), OptionalLong.of(0), OptionalDouble.of(0), Optional.of(new Sku(""))));
        workers.enlist(
                "b", new Limits(OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty(), Optional.empty()));

        Map.of("seats", 0, "bytes", 0L, "share", -0.0, "sku", new Sku("")).forEach((field, zero) -> {
            assertThat(names(workers, all().where(field, zero))).containsExactly("a");
            assertThat(names(workers, all().where(field, null))).containsExactly("b");
            assertThat(names(workers, all().where(field, Optional.empty()))).containsExactly("b");
            assertThat(names(workers, all().orderBy(field))).containsExactly("b", "a");
        });
    }

    record Host(@Nullable Integer port) {}

    record Keyed(
            Map<String, Integer> labels,
            Map<String, Host> hosts,
            Map<String, Map<String, Integer>> nested,
            Map<String, Object> extras,
            Map<String, ObjectNode> objects,
            JsonNode tree,
            ObjectNode object) {}

    @TestFactory
    Stream<DynamicTest> keysOfMapsMayHaveDots() {
        TestWorkers<Keyed> workers = workers(Keyed.class, PLAIN);
        return Stream.of(
                        "labels.app.kubernetes.io/name  {'labels':{'app':1,'app.kubernetes.io/name':%s}}",
                        "hosts.example.port  {'hosts':{'example.com':{'port':1},'example':{'port':%s}}}",
                        "nested.example.com.a.b  {'nested':{'example':{'org':1},'example.com':{'a':1,'a.b':%s}}}",
                        "extras.example.com  {'extras':{'example':{'org':[{}]},'example.com':%s}}",
                        "extras.example.com  {'extras':{'example':[[1],{'com':1}],'example.com':%s,'other':1}}",
                        "extras.a.b.c  {'extras':{'a.b':{'c':%s,'d':{}},'a.b.c':1}}",
                        "extras.a.b.c  {'extras':{'a.b':[1,[2]],'a':{'b.c':%s,'d':1}}}",
                        "extras.a.b  {'extras':{'a.b':1,'a':{'b':%s}}}",
                        "objects.k.k  {'objects':{'k':{'k':%s}}}",
                        "tree.a.example.com.b  {'tree':{'a':{'example.com':{'b':%s}}}}",
                        "object.v1.2  {'object':{'v1.2':%s}}")
                .map(line -> DynamicTest.dynamicTest(line, () -> {
                    String[] parts = line.replace('\'', '"').split(" {2}", -1);
                    check(
                            workers,
                            parts[0],
                            List.of(9, 10),
                            value -> PLAIN.readValue(parts[1].formatted(value), Keyed.class));
                }));
    }

    @Test
    void fieldOfAClassThatIsUnwrappedTwiceIsRefused() {
        record Place(@Nullable Object city) {}
        record Stay(@JsonUnwrapped(prefix = "in_") Place place) {}
        record Trip(
                @JsonUnwrapped(prefix = "from_") Place from,
                @JsonUnwrapped(prefix = "to_") Place to) {}

        check(workers(Stay.class, PLAIN), "city", List.of("Bern", "Graz"), city -> new Stay(new Place(city)));
        assertRefused(workers(Trip.class, PLAIN), all().where("city", "Bern"), "with different types or names");
    }

    @Test
    void valueBehindATypeIdIsRefused() {
        record Annotated(
                @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Map<String, Object> extras) {}
        record Plain(Map<String, Object> extras) {}
        BasicPolymorphicTypeValidator jdk =
                BasicPolymorphicTypeValidator.builder().allowIfSubType("java.").build();
        WorkerQuery query = all().where("extras.size", 9L);

        assertRefused(
                workers(
                        Annotated.class,
                        JsonMapper.builder().polymorphicTypeValidator(jdk).build()),
                query,
                "may wrap it");
        assertRefused(
                workers(
                        Plain.class,
                        JsonMapper.builder()
                                .activateDefaultTyping(jdk, DefaultTyping.NON_FINAL)
                                .build()),
                query,
                "may wrap it");
    }

    @Test
    void orderThatOnlyTheApplicationKnowsIsRefused() {
        DateTimeFormatter unpadded = DateTimeFormatter.ofPattern("yyyy-M-d", Locale.ROOT);
        SimpleModule days = new SimpleModule()
                .addSerializer(LocalDate.class, new LocalDateSerializer(unpadded))
                .addDeserializer(LocalDate.class, new LocalDateDeserializer(unpadded));
        TestWorkers<Values> workers =
                workers(Values.class, JsonMapper.builder().addModule(days).build());
        workers.enlist("day", with("localDate", LocalDate.EPOCH));
        workers.enlist("version", with("version", new Version(1, 10)));

        assertThat(names(workers, all().where("localDate", LocalDate.EPOCH))).containsExactly("day");
        assertThat(names(workers, all().where("version", new Version(1, 10)))).containsExactly("version");
        Stream.of("localDate", "version", "object", "period", "offset", "offsetTime", "hash")
                .forEach(field -> assertRefused(workers, all().orderBy(field), "has no order"));
    }

    @Test
    void dotInTheJsonNameOfAPropertyLeadsNowhere() {
        record Place(String city) {}
        record Bill(
                Place to, @JsonProperty("to.city") @Nullable Object city) {}

        check(workers(Bill.class, PLAIN), "city", List.of("Bern", "Graz"), city -> new Bill(new Place("Graz"), city));
    }

    @Test
    void typingErrorBehindAKeyIsRefused() {
        assertRefused(workers(Keyed.class, PLAIN), all().where("hosts.a.prot", null), "fields of Host are port");
    }

    private static void assertRefused(Workers<?> workers, WorkerQuery query, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> names(workers, query))
                .withMessageContaining(reason);
    }
}
