package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.copy;
import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import dev.dispatch.engine.state.exact.ExactNumbers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.std.StdConvertingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.StdConverter;

/** Values that another version has written with another type. */
class LossyReadTests {
    record Item(long euros) {}

    record Weight(@JsonValue double kilos) {}

    @SuppressWarnings("ArrayRecordComponent") // states may have them
    record Values(
            long euros,
            Integer count,
            short small,
            byte tiny,
            BigInteger big,
            double ratio,
            float rough,
            Weight weight,
            boolean flag,
            char letter,
            OptionalLong optional,
            AtomicInteger atomic,
            long[] longs,
            float[] floats,
            List<Optional<Item>> nested,
            Map<Float, Long> map,
            Set<String> tags,
            Set<Item> items,
            LocalDate day,
            LocalTime time,
            LocalDateTime local,
            Instant instant,
            OffsetDateTime offset,
            Date date) {}

    /** With an alias, the values are read from a buffer. */
    record Buffered(@JsonAlias("old") Values values) {}

    private static final StateCodec<Values> STATES = codec(Values.class);
    private static final MessageCodec MESSAGES = MessageCodec.of(JsonMapper.shared(), Buffered.class);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            euros    | 12.99                       | 12.00                      | 12
            euros    | 12.0000000000000000001      | 1E+3                       | 1000
            euros    | 9223372036854775808         | 9223372036854775807        |
            euros    | null                        | 0                          |
            euros    | ''                          | '12'                       | 12
            count    | 2147483648                  | null                       |
            count    | 1.0E10                      | 1.0E9                      | 1000000000
            small    | 32768                       | 32767                      |
            tiny     | 200                         | -56                        |
            big      | 0.5                         | 5.0                        | 5
            ratio    | 9007199254740993            | 12.990                     | 12.99
            ratio    | 0.12345678901234567891      | 0.30000000000000004        |
            ratio    | 1E+400                      | 'Infinity'                 |
            ratio    | 1.0E-400                    | -0.0                       |
            rough    | 200000.01                   | 12.99                      |
            rough    | 1.6777217E7                 | 'NaN'                      |
            weight   | 0.12345678901234567891      | 0.5                        |
            flag     | 2                           | 1                          | true
            flag     | null                        | false                      |
            letter   | null                        | 'a'                        |
            optional | 1.5                         | null                       |
            atomic   | 2147483648                  | 1                          |
            longs    | [1,2.5]                     | [1,2.0]                    | [1,2]
            longs    | [null]                      | []                         |
            floats   | [0.123456789]               | [0.1]                      |
            nested   | [{'euros':0.5}]             | [{}]                       | [{'euros':0}]
            map      | {'0.123456789':1}           | {'0.1':1}                  |
            map      | {'0.1':1.5}                 | {'0.1':null}               |
            tags     | ['a','a']                   | ['a','b']                  |
            items    | [{'euros':1},{'euros':1}]   | [{'euros':1}]              |
            day      | '2027-01-01T09:30:00'       | '2027-01-01'               |
            time     | '2027-01-01T09:30:00'       | '09:30:00'                 |
            local    | '2027-01-01T09:30:00Z'      | '2027-01-01T09:30:00'      |
            instant  | '2027-01-01T09:30:00+01:00' | '2027-01-01T09:30:00Z'     |
            offset   | '2027-01-01T09:30:00Z[GB]'  | '2027-01-01T09:30:00Z'     |
            date     | '2027-01-01T09:30:00.1234Z' | '2027-01-01T09:30:00.123Z' |
            """)
    void valueIsReadExactlyOrNotAtAll(String field, String lossy, String exact, @Nullable String rewritten) {
        assertThatIllegalStateException()
                .isThrownBy(() -> STATES.read(json("{'%s':%s}".formatted(field, lossy))))
                .withMessageStartingWith("Cannot read the state as Values: ");
        assertThatIllegalStateException().isThrownBy(() -> message(field, lossy));

        String expected = "'%s':%s".formatted(field, rewritten == null ? exact : rewritten);
        Values state = STATES.read(json("{'%s':%s}".formatted(field, exact))).state();
        assertThat(text(STATES.write(state))).contains(expected);
        assertThat(text(MESSAGES.write(message(field, exact)))).contains(expected);
    }

    private static Object message(String field, String value) {
        return MESSAGES.read("Buffered", json("{'values':{'%s':%s}}".formatted(field, value)));
    }

    @Test
    void refusalNamesTheFieldAndTheValue() {
        assertThatIllegalStateException()
                .isThrownBy(() -> message("euros", "12.99"))
                .withMessage("Cannot read the message as Buffered: euros: long cannot hold 12.99");
    }

    @Test
    void floatingPointNumbersOfEachJavaVersionAreExact() {
        assertThat(ExactNumbers.holds(Double.parseDouble("1.0E23"), "9.999999999999999E22"))
                .isTrue();
        Random random = new Random(1);
        for (int example = 0; example < 5_000; example++) {
            for (Object number : List.<Object>of(
                    Double.longBitsToDouble(random.nextLong()), Float.intBitsToFloat(random.nextInt()))) {
                assertThat(ExactNumbers.holds(number, number.toString()))
                        .as("%s", number)
                        .isTrue();
            }
        }
    }

    static class WithZ extends StdConverter<LocalDateTime, String> {
        @Override
        public String convert(LocalDateTime time) {
            return time + "Z";
        }
    }

    @Test
    void whatThisVersionWritesIsNoLoss() {
        record Formatted(
                @JsonFormat(pattern = "yyyy-MM-dd'T'HH:mm'Z'")
                LocalDateTime byPattern,

                @JsonSerialize(converter = WithZ.class) LocalDateTime bySerializer) {}
        LocalDateTime time = LocalDateTime.parse("2027-01-01T09:30");
        assertThat(copy(new Formatted(time, time))).isEqualTo(new Formatted(time, time));
    }

    static class Truncating extends StdConverter<BigDecimal, Long> {
        @Override
        public Long convert(BigDecimal amount) {
            return amount.longValue();
        }
    }

    @Test
    void applicationCanConvertOnPurpose() {
        record Converted(
                @JsonDeserialize(converter = Truncating.class)
                long euros,

                @JsonSetter(nulls = Nulls.AS_EMPTY) int count) {}
        assertThat(codec(Converted.class)
                        .read(json("{'euros':12.99,'count':null}"))
                        .state())
                .isEqualTo(new Converted(12, 0));
    }

    @Test
    void converterOfAModuleAndProblemHandlerConvertOnPurpose() {
        record Converted(Long euros, int count) {}
        JsonMapper mapper = JsonMapper.builder()
                .addModule(new SimpleModule()
                        .addDeserializer(Long.class, new StdConvertingDeserializer<>(new Truncating())))
                .addHandler(new DeserializationProblemHandler() {
                    @Override
                    public Object handleWeirdStringValue(
                            DeserializationContext context, Class<?> type, String text, String error) {
                        return -1;
                    }
                })
                .build();
        assertThat(codec(mapper, Converted.class)
                        .read(json("{'euros':12.99,'count':'n/a'}"))
                        .state())
                .isEqualTo(new Converted(12L, -1));
    }
}
