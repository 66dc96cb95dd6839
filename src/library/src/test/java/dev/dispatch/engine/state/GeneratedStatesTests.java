package dev.dispatch.engine.state;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.dispatch.engine.state.StateCodec.Decoded;
import dev.dispatch.testing.Slow;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.text.SimpleDateFormat;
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
import java.util.ArrayList;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.TypeFactory;

/** Random records of the JDK's usual types under several mappers. The records' own {@code equals} is the judge. */
@SuppressWarnings("JavaUtilDate")
class GeneratedStatesTests {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int TYPES = Integer.getInteger("types", 30);
    private static final TypeFactory FACTORY = JsonMapper.shared().getTypeFactory();

    record Pair<A, B>(@Nullable A firstPart, @Nullable B secondPart) {
        public boolean isEmpty() {
            return firstPart == null;
        }
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record OldPair<A>(A firstPart) {}

    @JsonInclude(NON_EMPTY)
    record Sparse<A>(
            @JsonInclude(value = NON_DEFAULT, content = NON_EMPTY) @Nullable
            A value,

            long count,
            double ratio) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Event {}

    record Paid(BigDecimal amount, ZonedDateTime paidAt) implements Event {}

    record Closed() implements Event {}

    private record Shape(JavaType type, Supplier<?> values) {}

    private final Random random = new Random(SEED);

    private final List<Shape> keys = List.of(
            shape(String.class, this::string),
            shape(Integer.class, random::nextInt),
            shape(Long.class, () -> pick(0L, Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong())),
            shape(Short.class, () -> (short) random.nextInt()),
            shape(Byte.class, () -> (byte) random.nextInt()),
            shape(Boolean.class, random::nextBoolean),
            shape(Character.class, () -> pick('a', ' ', '\0', '"', 'ß')),
            shape(Double.class, this::anyDouble),
            shape(Float.class, () -> pick(-0f, 0.1f, Float.NaN, Float.intBitsToFloat(random.nextInt()))),
            shape(BigDecimal.class, this::decimal),
            shape(BigInteger.class, () -> new BigInteger(100, random).negate()),
            shape(UUID.class, () -> new UUID(random.nextLong(), random.nextLong())),
            shape(URI.class, () -> URI.create("/a%20b?c=" + random.nextInt())),
            shape(Currency.class, () -> Currency.getInstance(pick("EUR", "JPY"))),
            shape(Locale.class, () -> pick(Locale.GERMANY, Locale.ENGLISH, Locale.TAIWAN)),
            shape(DayOfWeek.class, () -> pick(DayOfWeek.values())),
            shape(Month.class, () -> pick(Month.values())),
            shape(Instant.class, this::instant),
            shape(Date.class, () -> Date.from(instant())),
            shape(ZonedDateTime.class, this::zoned),
            // Not in the hour that Berlin has twice, where Jackson changes offsets that it has written
            shape(OffsetDateTime.class, () -> zoned().plusDays(1).toOffsetDateTime()),
            shape(OffsetTime.class, () -> zoned().toOffsetDateTime().toOffsetTime()),
            shape(LocalDateTime.class, () -> zoned().toLocalDateTime()),
            shape(LocalDate.class, () -> zoned().toLocalDate()),
            shape(LocalTime.class, () -> zoned().toLocalTime()),
            shape(YearMonth.class, () -> YearMonth.from(zoned())),
            shape(MonthDay.class, () -> MonthDay.from(zoned())),
            shape(Year.class, () -> Year.from(zoned())),
            shape(ZoneId.class, this::zone),
            shape(Duration.class, () -> Duration.ofNanos(random.nextLong() >> random.nextInt(64))),
            shape(Period.class, () -> Period.of(random.nextInt(3), -random.nextInt(20), random.nextInt(50))));

    static Stream<Named<JsonMapper>> mappers() {
        TimeZone berlin = TimeZone.getTimeZone("Europe/Berlin");
        return Stream.of(
                named("default", JsonMapper.shared()),
                named("Jackson 2", JsonMapper.builderWithJackson2Defaults().build()),
                named(
                        "sparse",
                        JsonMapper.builder()
                                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                                .changeDefaultPropertyInclusion(
                                        any -> JsonInclude.Value.construct(NON_EMPTY, NON_EMPTY))
                                .withConfigOverride(
                                        List.class, list -> list.setInclude(JsonInclude.Value.ALL_NON_EMPTY))
                                .withConfigOverride(
                                        Map.class,
                                        map -> map.setInclude(JsonInclude.Value.construct(NON_EMPTY, NON_EMPTY)))
                                .disable(SerializationFeature.WRITE_EMPTY_JSON_ARRAYS)
                                .enable(
                                        SerializationFeature.INDENT_OUTPUT,
                                        SerializationFeature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED)
                                .enable(
                                        DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY,
                                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                                .build()),
                named(
                        "milliseconds",
                        JsonMapper.builder()
                                .enable(
                                        DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS,
                                        DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS,
                                        DateTimeFeature.WRITE_DATE_KEYS_AS_TIMESTAMPS,
                                        DateTimeFeature.TRUNCATE_TO_MSECS_ON_WRITE,
                                        DateTimeFeature.TRUNCATE_TO_MSECS_ON_READ)
                                .disable(
                                        DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS,
                                        DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
                                .defaultTimeZone(berlin)
                                .build()),
                named(
                        "local",
                        JsonMapper.builder()
                                .defaultDateFormat(new SimpleDateFormat("dd.MM.yyyy HH:mm:ss", Locale.ROOT))
                                .defaultTimeZone(berlin)
                                .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
                                .enable(JsonWriteFeature.WRITE_NUMBERS_AS_STRINGS)
                                .build()));
    }

    @ParameterizedTest
    @MethodSource("mappers")
    @Slow
    void statesComeBackEqualAlsoThroughAnOlderVersion(JsonMapper mapper) {
        List<Shape> shapes = new ArrayList<>(keys);
        keys.forEach(key -> shapes.add(map(key, key)));
        Stream.generate(() -> shape(3)).limit(TYPES).forEach(shapes::add);
        for (Shape first : shapes) {
            Shape pair = pair(first, shape(1));
            StateCodec<Object> codec = new StateCodec<>(mapper, pair.type());
            StateCodec<Object> older = new StateCodec<>(mapper, generic(OldPair.class, first));
            for (int example = 0; example < 8; example++) {
                Object state = pair.values().get();
                byte[] json = codec.write(state);
                assertThat(codec.read(json).state()).as(Codecs.text(json)).isEqualTo(state);
                assertThat(json).doesNotContain('\n');

                Decoded<Object> partial = older.read(json);
                byte[] rewritten = older.write(partial.state(), partial);
                assertThat(codec.read(rewritten).state())
                        .as(Codecs.text(rewritten))
                        .isEqualTo(state);
            }
        }
    }

    /** The released version stored what the application's mapper writes. */
    @ParameterizedTest
    @MethodSource("mappers")
    void whatTheApplicationsMapperKeepsIsReadAlike(JsonMapper mapper) {
        int compared = 0;
        for (Shape key : keys) {
            for (Shape shape : List.of(key, map(key, key))) {
                StateCodec<Object> codec = new StateCodec<>(mapper, shape.type());
                for (int example = 0; example < 20; example++) {
                    Object state = shape.values().get();
                    byte[] json = mapper.writerFor(shape.type()).writeValueAsBytes(state);
                    if (isReadAs(state, mapper, shape.type(), json)) {
                        assertThat(codec.read(json).state())
                                .as(Codecs.text(json))
                                .isEqualTo(state);
                        compared++;
                    }
                }
            }
        }
        assertThat(compared).isGreaterThan(500);
    }

    private static boolean isReadAs(Object state, JsonMapper mapper, JavaType type, byte[] json) {
        try {
            return state.equals(mapper.readValue(json, type));
        } catch (JacksonException e) {
            return false;
        }
    }

    private Shape shape(int depth) {
        Shape key = keys.get(random.nextInt(keys.size()));
        if (depth == 0) {
            return key;
        }
        Shape inner = shape(depth - 1);
        return switch (random.nextInt(9)) {
            case 0 -> new Shape(generic(List.class, inner), () -> some(inner));
            case 1 ->
                new Shape(
                        generic(Set.class, inner),
                        () -> some(inner).stream().filter(Objects::nonNull).collect(Collectors.toSet()));
            case 2 -> map(key, inner);
            case 3 -> new Shape(generic(Optional.class, key), () -> Optional.ofNullable(orNull(key)));
            case 4 -> pair(inner, shape(depth - 1));
            case 5 ->
                new Shape(
                        generic(Sparse.class, inner),
                        () -> new Sparse<>(orNull(inner), random.nextInt(2), anyDouble()));
            case 6 -> shape(Event.class, () -> pick(new Closed(), new Paid(decimal(), zoned())));
            case 7 -> shape(OptionalLong.class, () -> pick(OptionalLong.empty(), OptionalLong.of(random.nextLong())));
            default ->
                shape(
                        Object.class,
                        () -> this.<Object>pick(
                                decimal(),
                                random.nextGaussian() * 1e7,
                                random.nextInt(),
                                string(),
                                List.of(decimal())));
        };
    }

    private static <T> Shape shape(Class<T> type, Supplier<? extends T> values) {
        return new Shape(FACTORY.constructType(type), values);
    }

    private static JavaType generic(Class<?> type, Shape... arguments) {
        return FACTORY.constructParametricType(
                type, Stream.of(arguments).map(Shape::type).toArray(JavaType[]::new));
    }

    private Shape pair(Shape first, Shape second) {
        return new Shape(generic(Pair.class, first, second), () -> new Pair<>(orNull(first), orNull(second)));
    }

    private Shape map(Shape key, Shape value) {
        return new Shape(generic(Map.class, key, value), () -> {
            Map<Object, @Nullable Object> map = new HashMap<>();
            some(value).forEach(each -> map.put(key.values().get(), each));
            return map;
        });
    }

    private List<@Nullable Object> some(Shape shape) {
        List<@Nullable Object> values = new ArrayList<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            values.add(orNull(shape));
        }
        return values;
    }

    private @Nullable Object orNull(Shape shape) {
        boolean isOptional = shape.type().getRawClass().getSimpleName().startsWith("Optional");
        return !isOptional && random.nextInt(6) == 0 ? null : shape.values().get();
    }

    private String string() {
        return pick("", " ", "null", "1.50", "a\0b\n\"\\", "Grüße 😀", "s" + random.nextInt());
    }

    private double anyDouble() {
        return pick(
                0.0,
                -0.0,
                0.1,
                1.2345678e7,
                Double.NaN,
                Double.NEGATIVE_INFINITY,
                Double.longBitsToDouble(random.nextLong()));
    }

    private BigDecimal decimal() {
        return pick(
                new BigDecimal(pick("0", "0.00", "10.5", "10.50", "25000000.00", "1E+3", "1.0E-7")),
                new BigDecimal(new BigInteger(random.nextInt(90), random), random.nextInt(30) - 5));
    }

    private Instant instant() {
        // The last one is in the hour that Berlin has twice
        long second = pick(0L, -1L, (long) random.nextInt(), 1_792_888_200L + 3_600L * random.nextInt(2));
        return Instant.ofEpochSecond(second, pick(0, 120_000_000, random.nextInt(1_000_000_000)));
    }

    private ZoneId zone() {
        return pick(
                ZoneId.of(pick("Europe/Berlin", "Asia/Kathmandu", "UTC", "GMT+02:00")),
                ZoneOffset.ofHours(random.nextInt(5) - 2));
    }

    private ZonedDateTime zoned() {
        return instant().atZone(zone());
    }

    @SafeVarargs
    private <T> T pick(T... values) {
        return values[random.nextInt(values.length)];
    }
}
