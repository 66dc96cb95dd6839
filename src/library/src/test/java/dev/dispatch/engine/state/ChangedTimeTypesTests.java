package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Times that another version has written with another type. */
@SuppressWarnings("JavaUtilDate")
class ChangedTimeTypesTests {
    private static final JsonMapper BERLIN = JsonMapper.builder()
            .defaultTimeZone(TimeZone.getTimeZone("Europe/Berlin"))
            .build();

    record Times(
            Instant instant,
            OffsetDateTime offset,
            ZonedDateTime zoned,
            LocalDate day,
            Date date,
            List<Instant> list,
            @JsonFormat(timezone = "Asia/Tokyo") Instant tokyo,

            @JsonFormat(pattern = "yyyy-MM-dd HH:mm", timezone = "UTC")
            Instant pattern,

            @JsonFormat(without = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
            Instant millis,

            @JsonFormat(without = JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)
            OffsetDateTime offsetMillis) {}

    private static final StateCodec<Times> STATES = codec(BERLIN, Times.class);
    private static final MessageCodec MESSAGES = MessageCodec.of(BERLIN, Times.class);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-01T00:00:00.123Z",
                "2026-10-25T00:30:00Z",
                "2026-10-25T01:30:00Z",
                "1850-01-01T00:00:00Z"
            })
    void dateBecomesTheSameInstant(Instant time) {
        record Before(Date due, Map<Date, List<Date>> nested) {}
        record After(Instant due, Map<Instant, List<Instant>> nested) {}
        Date date = Date.from(time);
        byte[] stored = codec(BERLIN, Before.class).write(new Before(date, Map.of(date, List.of(date))));
        assertThat(codec(BERLIN, After.class).read(stored).state())
                .isEqualTo(new After(time, Map.of(time, List.of(time))))
                .isEqualTo(MessageCodec.of(BERLIN, After.class).read("After", stored));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            instant      | '2026-01-01T00:00:00+0000'  | 2026-01-01T00:00:00Z
            tokyo        | '2026-01-01T09:00:00+09:00' | 2026-01-01T00:00:00Z
            instant      | 1767225600000.000000000     | +57971-
            instant      | '+57971-01-01T00:00:00Z'    | +57971-
            millis       | 1767225600000               | 2026-01-01T00:00:00Z
            offsetMillis | 1767225600000               | 2026-01-01T01:00+01:00
            day          | '2026-01-01T00:00:00'       | 2026-01-01
            day          | '2026-01-01T00:00:00.000Z'  | 2026-01-01
            """)
    void timeIsReadIfNothingIsLost(String field, String stored, String read) {
        assertThat(STATES.read(json("{'%s':%s}".formatted(field, stored)))
                        .state()
                        .toString())
                .contains(field + "=" + read);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            instant | '2026-01-01T09:00:00+02:00' | cannot hold
            instant | 1767225600000               | no unit. For milliseconds, add @JsonFormat
            instant | '1767225600000'             | @JsonFormat
            instant | 1.7672256E12                | @JsonDeserialize
            instant | -315619200000               | @JsonFormat
            offset  | 1767225600000               | @JsonFormat
            zoned   | 1767225600000               | @JsonFormat
            pattern | 1767225600000               | @JsonFormat
            list    | [1767225600000]             | @JsonFormat
            day     | 1767225600                  | @JsonDeserialize
            date    | 1767225600000000            | @JsonDeserialize
            """)
    void foreignOffsetAndNumberWithoutUnitAreRefused(String field, String stored, String error) {
        byte[] json = json("{'%s':%s}".formatted(field, stored));
        assertThatIllegalStateException().isThrownBy(() -> STATES.read(json)).withMessageContainingAll(field, error);
        assertThatIllegalStateException().isThrownBy(() -> MESSAGES.read("Times", json));
    }

    @Test
    void distantTimeThatThisVersionWritesAsANumberComesBack() {
        record Distant(
                @JsonFormat(shape = JsonFormat.Shape.NUMBER) Date date) {}
        Distant state = new Distant(new Date(1_767_225_600_000_000L));
        assertThat(Codecs.copy(state)).isEqualTo(state);
    }
}
