package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.copy;
import static dev.dispatch.engine.state.Codecs.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.StringNode;

/**
 * Types whose values are refused at their first write. {@link LombokStatesIT} and {@link KotlinStatesIT} have the
 * classes that need Lombok, Jackson 2 or Kotlin.
 */
@SuppressWarnings("UnusedVariable") // Jackson uses the fields
class RefusedTypesTests {
    enum Stage {
        OPEN;

        @Override
        public String toString() {
            return "Not \"paid\" yet";
        }
    }

    /** What Lombok makes of a {@code @Value}. */
    public static final class Invoice {
        private final String id;
        private final boolean isPaid;

        public Invoice(String id, boolean isPaid) {
            this.id = id;
            this.isPaid = isPaid;
        }

        public String getId() {
            return id;
        }

        public boolean isPaid() {
            return isPaid;
        }
    }

    record Direct(Stage stage) {}

    record Keys(Map<Stage, String> notes) {}

    record Deep(Optional<List<Map<String, Direct>>> all) {}

    record Stages(EnumSet<Stage> set) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Rows(Stage[][] rows) {}

    record ByStage(EnumMap<Stage, String> notes) {}

    record Box<T>(T content) {}

    record Boxed(Box<Box<Stage>> box) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Step {}

    record Staged(Stage stage) implements Step {}

    record Steps(List<Step> all) {}

    static final class Unwrapping {
        @JsonUnwrapped
        public Direct direct = new Direct(Stage.OPEN);
    }

    /** The other fields work. */
    record Declared(
            @JsonDeserialize(as = Cash.class) Payment one,
            @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME) List<Payment> all,
            @JsonUnwrapped Cash cash,
            Stage stage) {}

    static class Parcel {
        public Stage stage = Stage.OPEN;
    }

    static class UrgentParcel extends Parcel {}

    static class NarrowSetter {
        private UrgentParcel value = new UrgentParcel();

        public Parcel getValue() {
            return value;
        }

        public void setValue(UrgentParcel value) {
            this.value = value;
        }
    }

    static Stream<Arguments> statesWithLabels() {
        Direct direct = new Direct(Stage.OPEN);
        Cash cash = new Cash(1);
        return Stream.of(
                arguments(Stage.OPEN, "Stage: it"),
                arguments(direct, "stage"),
                arguments(new Keys(Map.of(Stage.OPEN, "late")), "notes["),
                arguments(new Deep(Optional.of(List.of(Map.of("a", direct)))), "all[0][a].stage"),
                arguments(new Stages(EnumSet.of(Stage.OPEN)), "set[0]"),
                arguments(new Rows(new Stage[][] {{Stage.OPEN}}), "rows[0][0]"),
                arguments(new ByStage(new EnumMap<>(Map.of(Stage.OPEN, "late"))), "notes["),
                arguments(new Boxed(new Box<>(new Box<>(Stage.OPEN))), "box.content.content"),
                arguments(new Unwrapping(), "direct.stage"),
                arguments(new Declared(cash, List.of(cash), cash, Stage.OPEN), "stage"),
                arguments(new NarrowSetter(), "value.stage"),
                arguments(new Steps(List.of(new Staged(Stage.OPEN))), "all[0].stage"));
    }

    @ParameterizedTest
    @MethodSource("statesWithLabels")
    void labelIsRefusedAtAnyDepth(Object state, String field) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> copy(state))
                .withMessageContainingAll(field, "toString()", "@JsonProperty(\"Not \\\"paid\\\" yet\") OPEN");
    }

    @Test
    void storedLabelIsStillRead() {
        assertThat(codec(Direct.class)
                        .read(json("{'stage':'Not \\'paid\\' yet'}"))
                        .state())
                .isEqualTo(new Direct(Stage.OPEN));
    }

    enum StageMixIn {
        @JsonProperty("Not \"paid\" yet")
        OPEN
    }

    @Test
    void labelThatIsPinnedOrNotStoredIsKept() {
        Direct state = new Direct(Stage.OPEN);
        assertThat(List.of(
                        JsonMapper.builder().addMixIn(Stage.class, StageMixIn.class),
                        JsonMapper.builder().disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING),
                        JsonMapper.builder().enable(EnumFeature.WRITE_ENUMS_USING_INDEX)))
                .allSatisfy(mapper -> assertThat(copy(mapper.build(), state)).isEqualTo(state));
    }

    @Test
    void flagThatWouldBeLostIsRefusedWhenItIsSet() {
        assertThat(copy(new Invoice("1", false)).getId()).isEqualTo("1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> copy(new Invoice("1", true)))
                .withMessageContainingAll("isPaid would come back as false", "Make Invoice a record");
    }

    sealed interface Payment {}

    record Cash(long cents) implements Payment {}

    record Bill(String id, List<Payment> payments) {}

    interface Unreadable {}

    static class Wrapping {
        private Unreadable value = new Unreadable() {};

        public Optional<Unreadable> getValue() {
            return Optional.of(value);
        }

        public void setValue(Unreadable value) {
            this.value = value;
        }
    }

    @Test
    void typeThatCannotBeReadIsRefusedWhenAStateHasIt() {
        assertThat(copy(new Bill("1", List.of())).id()).isEqualTo("1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> copy(new Bill("1", List.of(new Cash(1)))))
                .withMessageContainingAll("payments[0]: Payment is abstract", "@JsonTypeInfo");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> copy(new Wrapping()))
                .withMessageContainingAll("value: Unreadable is abstract", "@JsonTypeInfo");
    }

    record Key(long shop, long order) {}

    record TextKey(@JsonValue String text) {
        @JsonCreator
        TextKey {}
    }

    record ByText(Map<String, String> notes) {}

    record ByKey(Map<Key, String> notes) {}

    record ByTextKey(Map<TextKey, String> notes) {}

    @Test
    void keyThatCannotBeReadGetsAdviceThatWorks() {
        CompiledStates.assertAdviceWorks(
                JsonMapper.shared(),
                new ByKey(Map.of(new Key(1, 2), "late")),
                "Key cannot be the key of a map. Use a String, or a type with @JsonValue",
                new ByTextKey(Map.of(new TextKey("1/2"), "late")));
    }

    record ByList(Map<List<String>, String> notes) {}

    @Test
    void keyOfTheJdkGetsAdviceThatWorks() {
        CompiledStates.assertAdviceWorks(
                JsonMapper.shared(),
                new ByList(Map.of(List.of("1", "2"), "late")),
                "List cannot be the key of a map. Use a String",
                new ByText(Map.of("1/2", "late")));
    }

    enum Code {
        A;

        @JsonValue
        @Override
        public String toString() {
            return "a";
        }
    }

    record Plain(boolean isPaid, @JsonAlias("old") int xPos, ChronoUnit unit, Code code, JsonNode tree, Object any) {}

    record Excluded(@JsonIgnore Stage stage, @JsonIgnore Invoice invoice) {}

    @Test
    void typeThatWorksIsKept() {
        Plain plain = new Plain(true, 1, ChronoUnit.DAYS, Code.A, StringNode.valueOf("a"), "b");
        assertThat(copy(plain)).isEqualTo(plain);
        assertThatNoException().isThrownBy(() -> copy(new Excluded(Stage.OPEN, new Invoice("1", true))));
    }

    record Pay<T>(T subject) implements WorkerMessage<Direct> {}

    static class Orders implements Receiver<Direct, Pay<Invoice>> {
        @Override
        public Direct receive(Direct state, Pay<Invoice> message, Turn turn) {
            return state;
        }
    }

    @Test
    void unitTestRefusesStatesAndMessages() {
        TestWorkers<Direct> orders = new TestWorkers<>(new Orders(), Direct.class, Instant.EPOCH);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.enlist("1", new Direct(Stage.OPEN)))
                .withMessageContainingAll("stage", "@JsonProperty");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> orders.send("1", new Pay<>(new Invoice("1", true))))
                .withMessageContainingAll("subject.isPaid", "@JsonProperty");
    }

    @AutoConfigureTestWorkers(Orders.class)
    static class Application {}

    @Test
    void applicationKeepsABeanThatIsNamedLikeACheck() {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withBean("dispatchGiveUpCheck", String.class, () -> "give-ups")
                .run(context -> assertThat(context.getBeansOfType(String.class)).containsValue("give-ups"));
    }
}
