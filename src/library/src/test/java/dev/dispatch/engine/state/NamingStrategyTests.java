package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.json;
import static dev.dispatch.engine.state.Codecs.turn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.json.JsonMapper;

/** States that were written under another naming strategy. */
class NamingStrategyTests {
    private static final JsonMapper SNAKE = mapper(PropertyNamingStrategies.SNAKE_CASE);
    private static final byte[] STORED = json("{'url':'a','pollCount':4}");

    record Site(String url, int pollCount) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Step {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Wait(int waitMillis) implements Step {}

    @Test
    void anotherStrategyIsRefusedWithTheRemedies() {
        StateCodec<Site> codec = codec(SNAKE, Site.class);
        assertThatIllegalStateException()
                .isThrownBy(() -> codec.read(STORED))
                .withMessage(codec.namingMismatch(STORED))
                .withMessage("""
                        Cannot read the state as Site: it has the field "pollCount", but Site now spells it "poll_count". \
                        Restore the naming strategy that wrote the state, pin that strategy with @JsonNaming on Site, \
                        or add @JsonAlias("pollCount") to pollCount""");
    }

    @Test
    void eachRemedyWorks() {
        @JsonNaming(PropertyNamingStrategies.LowerCamelCaseStrategy.class)
        record Pinned(String url, int pollCount) {}
        record Aliased(String url, @JsonAlias("pollCount") int pollCount) {}

        assertThat(codec(Site.class).read(STORED).state()).isEqualTo(new Site("a", 4));
        assertThat(codec(SNAKE, Pinned.class).read(STORED).state()).isEqualTo(new Pinned("a", 4));
        assertThat(codec(SNAKE, Aliased.class).read(STORED).state()).isEqualTo(new Aliased("a", 4));
        assertThat(codec(SNAKE, Aliased.class).namingMismatch(STORED)).isNull();
    }

    @Test
    void eachChangeOfStrategyIsNoticed() {
        List<JsonMapper> mappers = List.of(
                JsonMapper.shared(),
                SNAKE,
                mapper(PropertyNamingStrategies.KEBAB_CASE),
                mapper(PropertyNamingStrategies.UPPER_CAMEL_CASE),
                mapper(PropertyNamingStrategies.UPPER_SNAKE_CASE),
                mapper(PropertyNamingStrategies.LOWER_DOT_CASE));
        for (JsonMapper writer : mappers) {
            byte[] stored = writer.writeValueAsBytes(new Site("a", 4));
            for (JsonMapper reader : mappers) {
                assertThat(codec(reader, Site.class).namingMismatch(stored) == null)
                        .as(Codecs.text(stored))
                        .isEqualTo(reader.equals(writer));
            }
        }
    }

    @Test
    void nestedFieldIsNoticed() {
        record Plan(Map<String, List<Step>> steps) {}
        assertThatIllegalStateException()
                .isThrownBy(
                        () -> codec(SNAKE, Plan.class).read(json("{'steps':{'a':[{'@type':'Wait','waitMillis':1}]}}")))
                .withMessageContaining("@JsonNaming on Wait");
    }

    @Test
    void unwrappedFieldIsNoticed() {
        record Flat(int id, @JsonUnwrapped Site site) {}
        assertThatIllegalStateException()
                .isThrownBy(() -> codec(SNAKE, Flat.class).read(json("{'id':1,'url':'a','pollCount':4}")))
                .withMessageContaining("poll_count");
    }

    record Strict(String userName) {
        Strict {
            Objects.requireNonNull(userName);
        }
    }

    @Test
    void mismatchIsNamedIfAConstructorMissesTheValue() {
        assertThatIllegalStateException()
                .isThrownBy(() -> codec(Strict.class).read(json("{'user_name':'a'}")))
                .withMessageContaining("@JsonAlias(\"user_name\")");
    }

    @Test
    void otherStatesAreNoMismatches() {
        for (String state : List.of(
                "{'url':'a'}",
                "{'url':'a','visits':1}",
                "{'url':'a','oldPollCount':1}",
                "{'url':'a','pollCount':1,'poll_count':2}",
                "{'homeUrl':'a','visits':1}",
                "{'url':[],'pollCount':'x'}",
                "{}",
                "[1",
                "")) {
            assertThat(codec(Site.class).namingMismatch(json(state))).as(state).isNull();
        }
        JsonMapper lenient = JsonMapper.builder()
                .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
                .build();
        assertThat(codec(lenient, Site.class).namingMismatch(json("{'URL':'a','PollCount':1}")))
                .isNull();
    }

    @Test
    void keysOfMapsAreNoFields() {
        record Counts(Map<String, Integer> byName) {}
        assertThat(turn(Counts.class, "{'byName':{'by_name':1},'x':1}", counts -> counts))
                .isEqualTo("{'byName':{'by_name':1},'x':1}");
    }

    private static JsonMapper mapper(PropertyNamingStrategy strategy) {
        return JsonMapper.builder().propertyNamingStrategy(strategy).build();
    }
}
