package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.copy;
import static dev.dispatch.engine.state.Codecs.findings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.NullSerializer;

/** {@link LombokStatesIT} and {@link KotlinStatesIT} have the classes that need Lombok, Jackson 2 or Kotlin. */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("UnusedVariable") // Jackson uses the fields
class TypeCheckTests {
    private static final String LABEL = "TypeCheckTests$Stage is stored by its toString()";
    private static final String FLAG = "would lose the field isPaid";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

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

    /** The other fields work, so they are no findings. */
    record Declared(
            @JsonDeserialize(as = Cash.class) Payment one,
            @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME) List<Payment> all,
            @JsonUnwrapped Cash cash,
            @JsonAnyGetter @JsonAnySetter Map<String, Object> rest,
            Stage stage) {}

    @ParameterizedTest
    @ValueSource(
            classes = {
                Stage.class,
                Direct.class,
                Keys.class,
                Deep.class,
                Stages.class,
                Rows.class,
                ByStage.class,
                Boxed.class,
                Unwrapping.class,
                Declared.class
            })
    void labelIsFoundAtAnyDepth(Class<?> state) {
        assertThat(findings(state))
                .singleElement()
                .asString()
                .contains(LABEL, "@JsonProperty(\"Not \\\"paid\\\" yet\") OPEN");
    }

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

    @Test
    void setterThatTakesASubtypeOfItsGetterIsChecked() {
        assertThat(findings(NarrowSetter.class)).singleElement().asString().contains(LABEL);
    }

    @Test
    void subtypesAreNotChecked() {
        assertThat(findings(Step.class)).isEmpty();
        assertThat(findings(Steps.class)).isEmpty();
    }

    enum StageMixIn {
        @JsonProperty("Not \"paid\" yet")
        OPEN
    }

    @Test
    void labelThatIsPinnedOrNotStoredIsNoFinding() {
        assertThat(List.of(
                        JsonMapper.builder().addMixIn(Stage.class, StageMixIn.class),
                        JsonMapper.builder().disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING),
                        JsonMapper.builder().enable(EnumFeature.WRITE_ENUMS_USING_INDEX)))
                .allSatisfy(mapper ->
                        assertThat(findings(mapper.build(), Direct.class)).isEmpty());
    }

    @Test
    void moduleCanStillAssignSerializersToProperties() {
        ValueSerializerModifier masking = new ValueSerializerModifier() {
            @Override
            public List<BeanPropertyWriter> changeProperties(
                    SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> properties) {
                properties.get(0).assignSerializer(NullSerializer.instance);
                return properties;
            }
        };

        assertThat(findings(mapperWith(masking), Invoice.class))
                .singleElement()
                .asString()
                .contains(FLAG);
    }

    @Test
    void failureOfTheCheckIsAFinding() {
        ValueSerializerModifier failing = new ValueSerializerModifier() {
            @Override
            public List<BeanPropertyWriter> changeProperties(
                    SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> properties) {
                throw new IllegalStateException("No tenant");
            }
        };

        assertThat(findings(mapperWith(failing), Direct.class))
                .singleElement()
                .asString()
                .contains("Cannot check the type", "TypeCheckTests$Direct", "No tenant");
    }

    private static JsonMapper mapperWith(ValueSerializerModifier modifier) {
        return JsonMapper.builder()
                .addModule(new SimpleModule().setSerializerModifier(modifier))
                .build();
    }

    @Test
    void flagThatWouldBeLostIsFoundBeforeItIsSet() {
        JsonMapper snake = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        String remedy = "Rename the field isPaid to paid";

        assertThat(findings(Invoice.class)).singleElement().asString().contains(FLAG, remedy);
        assertThat(findings(snake, Invoice.class)).isEqualTo(findings(Invoice.class));
        assertThat(copy(new Invoice("1", false)).getId()).isEqualTo("1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> copy(new Invoice("1", true)))
                .withMessageContaining(remedy);
    }

    sealed interface Payment {}

    record Cash(long cents) implements Payment {}

    record Bill(String id, List<Payment> payments) {}

    @Test
    void typeThatCannotBeReadIsFoundWhileNoStateHasIt() {
        assertThat(copy(new Bill("1", List.of())).id()).isEqualTo("1");
        assertThat(findings(Bill.class))
                .singleElement()
                .asString()
                .contains("Jackson cannot read", "Payment is abstract", "@JsonTypeInfo");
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
                "As the key of a map, Key needs a @JsonValue",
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

    record Excluded(@JsonIgnore Stage stage, @JsonIgnore Invoice invoice) {
        public Payment getComputed() {
            return new Cash(1);
        }

        @JsonUnwrapped
        public Payment getSummary() {
            return new Cash(1);
        }
    }

    static final class Extensible {
        private final Map<String, Object> rest = new HashMap<>();

        @JsonAnyGetter
        Map<String, Object> getRest() {
            return rest;
        }

        @JsonAnySetter
        void set(String name, Object value) {
            rest.put(name, value);
        }
    }

    record Wrapper(@JsonValue String text) {}

    @SuppressWarnings("UnusedTypeParameter")
    record Reference<T>(long id) {}

    record Referring(Reference<Invoice> invoice) {}

    /** What Lombok makes of a {@code @Data}, with both constructors. */
    public static final class Mutable {
        private boolean isPaid;

        public Mutable() {}

        public Mutable(boolean isPaid, int unused) {
            this.isPaid = isPaid;
        }

        public boolean isPaid() {
            return isPaid;
        }

        public void setPaid(boolean isPaid) {
            this.isPaid = isPaid;
        }
    }

    static final class Derived {
        private final int count;
        private final boolean isEmpty;

        @JsonCreator
        Derived(@JsonProperty("count") int count) {
            this.count = count;
            this.isEmpty = count == 0;
        }

        public int getCount() {
            return count;
        }

        public boolean isEmpty() {
            return isEmpty;
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                String.class,
                byte[].class,
                Map.class,
                Plain.class,
                Excluded.class,
                Extensible.class,
                Wrapper.class,
                Referring.class,
                Mutable.class,
                Derived.class
            })
    void typeThatWorksIsNoFinding(Class<?> state) {
        assertThat(findings(state)).isEmpty();
    }

    record Pay<T>(T subject) implements WorkerMessage<Direct> {}

    static class Orders implements Receiver<Direct, Pay<Invoice>> {
        @Override
        public Direct receive(Direct state, Pay<Invoice> message, Turn turn) {
            return state;
        }
    }

    static class Notes implements Worker<Keys> {
        @Override
        public Keys turn(Keys state, Turn turn) {
            return state;
        }
    }

    @AutoConfigureTestWorkers({Orders.class, Notes.class})
    static class Application {}

    @Test
    void applicationLogsEachFindingOfItsStatesAndMessagesOnce(CapturedOutput log) {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log).containsOnlyOnce(LABEL).containsOnlyOnce(FLAG);
    }

    @Test
    void applicationKeepsABeanThatIsNamedLikeACheck() {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withBean("dispatchGiveUpCheck", String.class, () -> "give-ups")
                .run(context -> assertThat(context.getBeansOfType(String.class)).containsValue("give-ups"));
    }

    /** A runner may never return. */
    @Test
    void typesAreCheckedBeforeTheRunners(CapturedOutput log) {
        StringBuilder before = new StringBuilder();
        ApplicationRunner runner = arguments -> before.append(log.getAll());

        dispatch.applicationWithoutCluster(Application.class)
                .properties("logging.level.dev.dispatch.worker.Workers=warn")
                .singleton("runner", runner)
                .run()
                .close();

        assertThat(before).contains(LABEL, FLAG);
    }

    @Test
    void unitTestLogsTheFindingsAndGoesOn(CapturedOutput log) {
        TestWorkers<Direct> orders = new TestWorkers<>(new Orders(), Direct.class, Instant.EPOCH);

        assertThat(log).containsOnlyOnce(LABEL).containsOnlyOnce(FLAG);
        assertThat(orders.enlist("1", new Direct(Stage.OPEN))).isTrue();
    }
}
