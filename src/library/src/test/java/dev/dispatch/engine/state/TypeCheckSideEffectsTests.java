package dev.dispatch.engine.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The check of types runs no code of the application that may need something from later in the start. A class whose
 * initializer has failed once stays unusable, so each case has its own classes.
 */
@SuppressWarnings("UnusedMethod") // Jackson calls the methods
class TypeCheckSideEffectsTests {

    /** The code of the application that has run. */
    private static final List<String> calls = new CopyOnWriteArrayList<>();

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @BeforeEach
    void forgetCalls() {
        calls.clear();
    }

    enum Priority {
        HIGH;

        private final String label = Helpdesk.context.orElseThrow().getId();

        @Override
        public String toString() {
            return label;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    sealed interface Ticket {}

    record Assigned(Priority priority) implements Ticket {}

    static class Tickets implements Worker<Ticket> {
        @Override
        public Ticket turn(Ticket state, Turn turn) {
            return state;
        }
    }

    @AutoConfigureTestWorkers(Tickets.class)
    record Helpdesk(Workers<Ticket> tickets) {
        static volatile Optional<ApplicationContext> context = Optional.empty();
    }

    @Test
    void enumInASubtypeCanUseTheContextThatMainKeeps() {
        ConfigurableApplicationContext context =
                dispatch.applicationWithoutCluster(Helpdesk.class).run();
        Helpdesk.context = Optional.of(context);

        assertThat(context.getBean(Helpdesk.class).tickets().enlist("1", new Assigned(Priority.HIGH)))
                .isTrue();
    }

    static final class Translations {
        static final String OPEN = Shop.bundle.orElseThrow();

        private Translations() {}
    }

    enum Stage {
        OPEN;

        @JsonCreator
        static Stage of(String text) {
            return OPEN;
        }

        @Override
        public String toString() {
            return Translations.OPEN;
        }
    }

    record Order(Stage stage) {}

    record Move(Stage stage) implements WorkerMessage<Order> {}

    static class Orders implements Receiver<Order, Move> {
        @Override
        public Order receive(Order state, Move message, Turn turn) {
            return new Order(message.stage());
        }
    }

    @AutoConfigureTestWorkers(Orders.class)
    record Shop(Workers<Order> orders) implements ApplicationRunner {
        static volatile Optional<String> bundle = Optional.empty();

        @Override
        public void run(ApplicationArguments arguments) {
            bundle = Optional.of("Offen");
        }
    }

    @Test
    void labelOfAnEnumWithACreatorCanUseAClassThatARunnerPrepares() {
        ConfigurableApplicationContext context =
                dispatch.applicationWithoutCluster(Shop.class).run();
        assertThat(context.getBean(Shop.class).orders().enlist("1", new Order(Stage.OPEN)))
                .isTrue();
        assertThat(Stage.OPEN).hasToString("Offen");
    }

    private static String note(String call) {
        calls.add(call);
        return call;
    }

    static final class OwnReader extends ValueDeserializer<Object> {
        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            return note("deserializer");
        }
    }

    static final class OwnKeyReader extends KeyDeserializer {
        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
            return note("key deserializer");
        }
    }

    static final class OwnWriter extends ValueSerializer<Object> {
        OwnWriter() {
            note("constructor of a serializer");
        }

        @Override
        public void serialize(Object value, JsonGenerator json, SerializationContext context) {
            json.writeString(note("serializer"));
        }
    }

    @JsonDeserialize(using = OwnReader.class)
    enum Parsed {
        @JsonEnumDefaultValue
        ONE;

        @Override
        public String toString() {
            return note("toString");
        }
    }

    record WithDeserializer(Parsed value) {}

    enum Coded {
        ONE;

        @JsonCreator
        static Coded of(String code) {
            note("creator");
            return ONE;
        }

        @JsonValue
        String code() {
            return "1";
        }

        @Override
        public String toString() {
            return note("toString");
        }
    }

    record WithJsonValue(Coded value) {}

    @JsonDeserialize(keyUsing = OwnKeyReader.class)
    enum Key {
        ONE;

        @Override
        public String toString() {
            return note("toString");
        }
    }

    record WithKeyDeserializer(Map<Key, String> values) {}

    enum Element {
        ONE;

        @Override
        public String toString() {
            return note("toString");
        }
    }

    @JsonDeserialize(using = OwnReader.class)
    static final class Elements extends ArrayList<Element> {
        private static final long serialVersionUID = 1;
    }

    record WithOwnCollection(Elements values) {}

    enum Shared {
        ONE;

        Shared() {
            note("initializer");
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    interface Base {
        Shared getValue();
    }

    record WithGetterOfSubtypes(Base value) {}

    enum Computed {
        ONE;

        Computed() {
            note("initializer");
        }
    }

    /** Jackson creates the serializer of a nested class that is not final only for the first value. */
    static class Computing {
        public Computed getValue() {
            return Computed.ONE;
        }
    }

    record WithComputedGetter(Computing value) {}

    static class Masking {
        @JsonSerialize(using = OwnWriter.class)
        public String pin = "";
    }

    @JsonSerialize(using = OwnWriter.class)
    static class Masked {}

    record WithSerializers(Masking field, Masked type) {}

    @ParameterizedTest
    @ValueSource(
            classes = {
                WithDeserializer.class,
                WithJsonValue.class,
                WithKeyDeserializer.class,
                WithOwnCollection.class,
                WithGetterOfSubtypes.class,
                WithComputedGetter.class,
                WithSerializers.class
            })
    void codeThatOnlyAValueNeedsDoesNotRunAtTheStart(Class<?> state) {
        assertThat(callsAtTheStart(JsonMapper.builder(), state)).isEmpty();
    }

    @Test
    void defaultOfAnEnumWithADeserializerIsNotAskedForItsLabel() {
        JsonMapper.Builder lenient = JsonMapper.builder()
                .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
                .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING);

        assertThat(callsAtTheStart(lenient, WithDeserializer.class)).isEmpty();
    }

    record WithLabel(Element value) {}

    @Test
    void lazyMapperStaysLazy() {
        JsonMapper.Builder lazy = JsonMapper.builder().disable(DeserializationFeature.EAGER_DESERIALIZER_FETCH);

        assertThat(callsAtTheStart(lazy, WithLabel.class)).isEmpty();
    }

    private static <S> List<String> callsAtTheStart(JsonMapper.Builder mapper, Class<S> type) {
        var unused = new TestWorkers<>((state, turn) -> state, type, Instant.EPOCH, mapper.build());
        return calls;
    }
}
