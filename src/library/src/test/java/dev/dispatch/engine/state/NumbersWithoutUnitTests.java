package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** A deploy changes a number to a time or an enum, or the reverse. */
@SuppressWarnings("JavaUtilDate")
class NumbersWithoutUnitTests {
    enum Level {
        LOW,
        HIGH
    }

    enum Coded {
        NONE,
        SOME;

        @JsonValue
        int code() {
            return this == NONE ? 0 : 1;
        }
    }

    enum Pinned {
        @JsonProperty("0")
        ZERO
    }

    record Values(
            Duration pause,
            Instant instant,
            OffsetDateTime offset,
            ZonedDateTime zoned,
            LocalDate day,
            LocalDateTime local,
            LocalTime time,
            Period period,
            Date date,
            Calendar calendar,
            Level level,
            DayOfWeek weekday,
            List<Optional<Duration>> nested,
            Map<Date, Integer> byDate,
            long count,

            @JsonFormat(without = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
            Duration millis,

            @JsonFormat(with = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
            Duration seconds,

            @JsonFormat(pattern = "MINUTES") Duration minutes,

            @JsonFormat(without = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
            Date dateMillis,

            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Level ordinal) {}

    private static final StateCodec<Values> STATES = codec(Values.class);
    private static final MessageCodec MESSAGES = MessageCodec.of(JsonMapper.shared(), Values.class);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            pause    | 5000                | Duration cannot hold 5000, because the number has no unit
            pause    | 1                   | without = READ_DATE_TIMESTAMPS_AS_NANOSECONDS
            pause    | -1                  | no unit
            pause    | 9223372036854775807 | no unit
            pause    | 1500.0              | @JsonDeserialize
            millis   | 1500.0              | @JsonDeserialize
            nested   | [5000]              | no unit
            instant  | 5000                | no unit
            instant  | 1767225600          | no unit
            instant  | '1767225600'        | no unit
            offset   | 1767225600          | no unit
            zoned    | 1767225600          | no unit
            day      | 365                 | @JsonDeserialize
            date     | 1767225600          | no unit
            calendar | 1767225600          | no unit
            local    | 5000                | local
            time     | 5000                | time
            period   | 30                  | period
            level    | 1                   | Level cannot hold 1, because
            level    | '0'                 | @JsonCreator
            weekday  | 1                   | @JsonCreator
            count    | 5.000000000         | @JsonDeserialize
            count    | 'PT5S'              | count
            count    | 'HIGH'              | count
            """)
    void numberWhoseMeaningIsUnknownIsRefused(String field, String stored, String error) {
        byte[] json = json("{'%s':%s}".formatted(field, stored));
        assertThatIllegalStateException().isThrownBy(() -> STATES.read(json)).withMessageContainingAll(field, error);
        assertThatIllegalStateException()
                .isThrownBy(() -> MESSAGES.read("Values", json))
                .withMessageContainingAll(field, error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            pause      | 0                    | 'PT0S'
            pause      | 5.000000000          | 'PT5S'
            pause      | 1E-9                 | 'PT0.000000001S'
            instant    | 1767225600.000000000 | '2026-01-01T00:00:00Z'
            millis     | 5000                 | 'PT5S'
            seconds    | 5                    | 'PT5S'
            minutes    | 5                    | 'PT5M'
            dateMillis | 1767225600000        | '2026-01-01T00:00:00.000
            ordinal    | 1                    | 1
            """)
    void numberWhoseMeaningIsCertainIsRead(String field, String stored, String rewritten) {
        byte[] json = json("{'%s':%s}".formatted(field, stored));
        String expected = "'%s':%s".formatted(field, rewritten);
        assertThat(text(STATES.write(STATES.read(json).state()))).contains(expected);
        assertThat(text(MESSAGES.write(MESSAGES.read("Values", json)))).contains(expected);
    }

    /** All combinations of the settings that make a mapper write numbers. */
    static Stream<JsonMapper> mappers() {
        return IntStream.range(0, 32)
                .mapToObj(bits -> JsonMapper.builder()
                        .configure(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS, (bits & 1) != 0)
                        .configure(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS, (bits & 2) != 0)
                        .configure(DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS, (bits & 4) != 0)
                        .configure(DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS, (bits & 8) != 0)
                        .configure(EnumFeature.WRITE_ENUMS_USING_INDEX, (bits & 16) != 0)
                        .build());
    }

    record Box<T>(T value) {}

    record Numeric<T>(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) T value) {}

    record Whole<T>(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT) T value) {}

    /** The first stores have what the application's mapper writes. */
    @ParameterizedTest
    @MethodSource("mappers")
    void numberThatTheApplicationsMapperHasWrittenIsRead(JsonMapper mapper) {
        List<Object> values = new ArrayList<>(
                List.of(Level.HIGH, Coded.SOME, Pinned.ZERO, DayOfWeek.FRIDAY, Month.MAY, Year.of(2027)));
        for (long nanos : new long[] {0, 1, 500, 1_000_000, -5_000_000_000L, 1_767_225_600_123_000_000L}) {
            Instant time = Instant.EPOCH.plusNanos(nanos);
            values.addAll(List.of(
                    Duration.ofNanos(nanos),
                    time,
                    time.atOffset(ZoneOffset.UTC),
                    LocalDate.ofInstant(time, ZoneOffset.UTC),
                    Date.from(time)));
        }
        int compared = 0;
        for (Object value : values) {
            for (Object state : List.of(new Box<>(value), new Numeric<>(value), new Whole<>(value))) {
                JavaType type = mapper.getTypeFactory().constructParametricType(state.getClass(), value.getClass());
                byte[] json = mapper.writerFor(type).writeValueAsBytes(state);
                if (isReadAs(state, mapper, type, json)) {
                    assertThat(new StateCodec<>(mapper, type).read(json).state())
                            .as(text(json))
                            .isEqualTo(state);
                    compared++;
                }
            }
        }
        assertThat(compared).isGreaterThan(50);
    }

    private static boolean isReadAs(Object state, JsonMapper mapper, JavaType type, byte[] json) {
        try {
            return state.equals(mapper.readValue(json, type));
        } catch (JacksonException e) {
            return false;
        }
    }

    @Test
    void keyWithoutAUnitIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> STATES.read(json("{'byDate':{'1767225600':1}}")))
                .withMessageContaining("Date cannot hold 1767225600");
    }

    @Test
    void mapperThatWritesTimesWithDecimalsRefusesAnInteger() {
        JsonMapper mapper = JsonMapper.builder()
                .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS, DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .build();
        assertThatIllegalStateException()
                .isThrownBy(() -> codec(mapper, Values.class).read(json("{'pause':5000}")))
                .withMessageContaining("no unit");
    }
}
