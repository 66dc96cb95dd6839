package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.dispatch.engine.state.StateCodec.Decoded;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** Stored values that the application has told Jackson to read as a default. */
class DeclaredDefaultsTests {
    enum Plan {
        @JsonEnumDefaultValue
        @JsonAlias("TRIAL")
        FREE,
        PAID
    }

    enum Size {
        @JsonEnumDefaultValue
        @JsonProperty("s")
        SMALL
    }

    enum Room {
        @JsonEnumDefaultValue
        SINGLE;

        @JsonCreator
        static Room of(String name) {
            return valueOf(name);
        }
    }

    record Seat(Plan plan, int uses) {}

    @SuppressWarnings("ArrayRecordComponent") // states may have them
    record Values(
            Plan plan,
            Size size,
            Room room,
            @JsonAlias("old") Plan renamed,
            Optional<Plan> optional,
            List<Plan> list,
            Set<Plan> set,
            EnumSet<Plan> enumSet,
            Map<Plan, Plan> map,
            EnumMap<Size, Integer> enumMap,
            Set<Seat> seats,
            double ratio,
            long[] longs) {}

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();
    private static final StateCodec<Values> STATES = codec(MAPPER, Values.class);
    private static final MessageCodec MESSAGES = MessageCodec.of(MAPPER, Values.class);

    private static byte[] values(String field, String value) {
        return json("{'%s':%s}".formatted(field, value));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            plan     | 'GOLD'                        | 'FREE'
            plan     | 7                             | 'FREE'
            size     | 'xl'                          | 's'
            room     | 'SUITE'                       | 'SINGLE'
            old      | 'GOLD'                        | 'FREE'
            optional | 'GOLD'                        | 'FREE'
            list     | ['GOLD','PAID','FREE']        | ['FREE','PAID','FREE']
            set      | ['GOLD','FREE','TEAM']        | ['FREE']
            enumSet  | ['GOLD','PAID','TEAM']        | ['FREE','PAID']
            map      | {'GOLD':'TEAM','PAID':'PAID'} | {'FREE':'FREE','PAID':'PAID'}
            enumMap  | {'s':1,'xl':2}                | {'s':2}
            seats    | [{'plan':'GOLD','uses':1}]    | [{'plan':'FREE','uses':1}]
            ratio    | null                          | 0.0
            longs    | [1,null,0]                    | [1,0,0]
            """)
    void stateReadsTheDefaultAndKeepsTheStoredValueWhileAMessageWaits(String field, String stored, String read) {
        byte[] json = values(field, stored);
        Decoded<Values> before = STATES.read(json);
        assertThat(text(STATES.write(before.state()))).as("put").contains("'%s':%s".formatted(field, read));
        assertThat(text(STATES.write(before.state(), before))).contains("'%s':%s".formatted(field, stored));

        Decoded<Values> edited = STATES.readEdited(json, json);
        assertThat(text(STATES.write(edited.state(), edited))).contains("'%s':%s".formatted(field, stored));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> STATES.readEdited(json, json("{}")))
                .withMessageContaining("does not know the value");
        assertThatIllegalStateException().isThrownBy(() -> MESSAGES.read("Values", json));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            plan    | 'GOLD'                      | 'PAID'                     | 'PAID'
            plan    | 'TRIAL'                     | 'FREE'                     | 'FREE'
            list    | ['PAID','GOLD']             | ['FREE']                   | ['GOLD']
            set     | ['GOLD','TEAM']             | ['PAID']                   | ['PAID']
            enumSet | ['PAID','GOLD','TEAM']      | ['FREE']                   | ['GOLD','TEAM']
            enumMap | {'l':1,'xl':2}              | {'s':3}                    | {'l':1,'xl':3}
            enumMap | {'l':1,'xl':2}              | {}                         | {}
            seats   | [{'plan':'A'},{'plan':'B'}] | [{'plan':'FREE','uses':0}] | [{'plan':'A','uses':0},{'plan':'B','uses':0}]
            ratio   | null                        | 0.5                        | 0.5
            """)
    void storedValueStaysUntilItChanges(String field, String stored, String next, String written) {
        Values after = STATES.read(values(field, next)).state();
        assertThat(text(STATES.write(after, STATES.read(values(field, stored)))))
                .contains("'%s':%s".formatted(field, written));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'plan':'GOLD'}       | @JsonAlias
            {'room':'SUITE'}      | Let the @JsonCreator of Room accept
            {'map':{'GOLD':null}} | @JsonAlias
            """)
    void waitingMessageNamesTheRemedy(String stored, String remedy) {
        assertThatIllegalStateException()
                .isThrownBy(() -> MESSAGES.read("Values", json(stored)))
                .withMessageContaining(remedy);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            seats | [{'plan':'GOLD'}] | [{'plan':'FREE','uses':1}]
            list  | ['GOLD','FREE']   | ['FREE']
            """)
    void storedValueOfAnElementThatIsNotRecognizedIsUnplaced(String field, String stored, String next) {
        Values after = STATES.read(values(field, next)).state();
        assertThatExceptionOfType(UnplacedFieldsException.class)
                .isThrownBy(() -> STATES.write(after, STATES.read(values(field, stored))))
                .withMessageContaining("'GOLD'");
    }

    @Test
    void declarationOnAFieldCountsInStatesAndMessages() {
        record Lenient(
                @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
                Plan plan,

                @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL) @Nullable
                Size size) {}
        String stored = "{'plan':'GOLD','size':'xl'}";
        assertThat(Codecs.turn(Lenient.class, stored, state -> state)).isEqualTo(stored);
        assertThat(MessageCodec.of(JsonMapper.shared(), Lenient.class).read("Lenient", json(stored)))
                .isEqualTo(new Lenient(Plan.FREE, null));
    }

    @Test
    void annotationWithoutItsFeatureGivesNoDefault() {
        assertThatIllegalStateException().isThrownBy(() -> codec(Plan.class).read(json("'GOLD'")));
    }

    @Test
    @SuppressWarnings("ArrayRecordComponent") // never compared
    void arrayOfPrimitivesTreatsNullAsDeclared() {
        record Samples(
                @JsonSetter(contentNulls = Nulls.SKIP) int[] skipped,
                @JsonSetter(contentNulls = Nulls.AS_EMPTY) int[] zeroed) {}
        Samples samples = codec(Samples.class)
                .read(json("{'skipped':[1,null],'zeroed':[1,null]}"))
                .state();
        assertThat(samples.skipped()).containsExactly(1);
        assertThat(samples.zeroed()).containsExactly(1, 0);
    }
}
