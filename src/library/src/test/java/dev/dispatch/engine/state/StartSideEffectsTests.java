package dev.dispatch.engine.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonAppend;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.annotation.JsonTypeIdResolver;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.impl.TypeIdResolverBase;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.VirtualBeanPropertyWriter;
import tools.jackson.databind.util.StdConverter;

/**
 * The start runs no code of the application that may need something from later in the start. A class whose initializer
 * has failed once stays unusable, so each case has its own classes.
 */
@SuppressWarnings("UnusedMethod") // Jackson calls the methods
class StartSideEffectsTests {

    /** The code of the application that has run. */
    private static final List<String> calls = new CopyOnWriteArrayList<>();

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @BeforeEach
    void forgetCalls() {
        calls.clear();
    }

    enum Priority {
        @JsonProperty("high")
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

    static final class Currencies {
        static final String HOME = Till.currency.orElseThrow();

        private Currencies() {}
    }

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    static class Price {
        public String currency = Currencies.HOME;
    }

    record Cart(Price price) {}

    static class Carts implements Worker<Cart> {
        @Override
        public Cart turn(Cart state, Turn turn) {
            return state;
        }
    }

    @AutoConfigureTestWorkers(Carts.class)
    record Till(Workers<Cart> carts) implements InitializingBean {
        static volatile Optional<String> currency = Optional.empty();

        @Override
        public void afterPropertiesSet() {
            currency = Optional.of("EUR");
        }
    }

    @Test
    void classThatOmitsItsDefaultsCanUseAConstantThatALaterBeanFills() {
        ConfigurableApplicationContext context =
                dispatch.applicationWithoutCluster(Till.class).run();

        assertThat(context.getBean(Till.class).carts().enlist("1", new Cart(new Price())))
                .isTrue();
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

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    static class WithDefaults {
        public String pin = note("constructor");
    }

    static final class OwnFilter {
        OwnFilter() {
            note("constructor of a filter");
        }
    }

    static class WithFilter {
        @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = OwnFilter.class)
        public String pin = "";
    }

    static class WithNullSerializer {
        @JsonSerialize(nullsUsing = OwnWriter.class)
        public String pin = "";
    }

    static final class OwnConverter extends StdConverter<Object, Object> {
        OwnConverter() {
            note("constructor of a converter");
        }

        @Override
        public Object convert(Object value) {
            return value;
        }
    }

    static class WithConverter {
        @JsonSerialize(using = OwnWriter.class, converter = OwnConverter.class)
        public String pin = "";
    }

    static class WithAnyGetter {
        @JsonAnyGetter
        @JsonInclude(content = JsonInclude.Include.CUSTOM, contentFilter = OwnFilter.class)
        @JsonSerialize(
                keyUsing = OwnWriter.class,
                contentUsing = OwnWriter.class,
                contentConverter = OwnConverter.class)
        Map<String, String> further() {
            return Map.of();
        }
    }

    enum AnyKey {
        ONE;

        AnyKey() {
            note("initializer");
        }
    }

    static class WithEnumInAnAnyGetter {
        @JsonAnyGetter
        Map<AnyKey, String> further() {
            return Map.of();
        }
    }

    static final class OwnTypeIds extends TypeIdResolverBase {
        private static final long serialVersionUID = 1;

        OwnTypeIds() {
            note("constructor of a resolver");
        }

        @Override
        public String idFromValue(DatabindContext context, Object value) {
            return "one";
        }

        @Override
        public String idFromValueAndType(DatabindContext context, Object value, Class<?> type) {
            return "one";
        }

        @Override
        public JsonTypeInfo.Id getMechanism() {
            return JsonTypeInfo.Id.CUSTOM;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.CUSTOM)
    @JsonTypeIdResolver(OwnTypeIds.class)
    static class Typed {}

    static class WithTypeIdResolver {
        public Typed getValue() {
            return new Typed();
        }
    }

    static final class OwnProperty extends VirtualBeanPropertyWriter {
        OwnProperty() {
            note("constructor of a virtual property");
        }

        @Override
        protected Object value(Object bean, JsonGenerator json, SerializationContext context) {
            return "";
        }

        @Override
        public VirtualBeanPropertyWriter withConfig(
                MapperConfig<?> config, AnnotatedClass owner, BeanPropertyDefinition property, JavaType type) {
            return this;
        }
    }

    @JsonAppend(props = @JsonAppend.Prop(value = OwnProperty.class, name = "version"))
    static class WithVirtualProperty {}

    enum Returned {
        ONE;

        Returned() {
            note("initializer");
        }
    }

    static class WithSetterOfAnotherType {
        public Returned getValue() {
            return Returned.ONE;
        }

        public void setValue(String text) {}
    }

    /** The codec creates no serializer for the elements of a list, unless their class is final. */
    record Nesting<T>(List<T> values) {}

    @ParameterizedTest
    @ValueSource(
            classes = {
                WithDefaults.class,
                WithFilter.class,
                WithNullSerializer.class,
                WithConverter.class,
                WithAnyGetter.class,
                WithEnumInAnAnyGetter.class,
                WithTypeIdResolver.class,
                WithVirtualProperty.class,
                WithSetterOfAnotherType.class
            })
    void codeThatOnlyWritesANestedClassDoesNotRunAtTheStart(Class<?> nested) {
        assertThat(callsOfTheCodec(JsonMapper.builder(), nested)).isEmpty();
    }

    static class Plain {
        public String pin = note("constructor");
    }

    @Test
    void inclusionThatTheMapperSetsCreatesNoInstance() {
        JsonMapper.Builder mapper = JsonMapper.builder()
                .withConfigOverride(
                        Plain.class,
                        type -> type.setInclude(JsonInclude.Value.construct(JsonInclude.Include.NON_DEFAULT, null)));

        assertThat(callsOfTheCodec(mapper, Plain.class)).isEmpty();
    }

    @Test
    void serializerOfAModuleIsNotResolved() {
        ValueSerializer<Object> serializer = new ValueSerializer<>() {
            @Override
            public void resolve(SerializationContext context) {
                note("resolve");
            }

            @Override
            public void serialize(Object value, JsonGenerator json, SerializationContext context) {}
        };
        JsonMapper.Builder mapper =
                JsonMapper.builder().addModule(new SimpleModule().addSerializer(Plain.class, serializer));

        assertThat(callsOfTheCodec(mapper, Plain.class)).isEmpty();
    }

    enum Adapted {
        ONE;

        Adapted() {
            note("initializer");
        }
    }

    static class WithAdapter {
        public @Nullable Adapted value;
    }

    /** Such an introspector reads the adapters of JAXB, for example. */
    @Test
    void formatThatAnIntrospectorSetsCountsLikeAnAnnotation() {
        JsonMapper.Builder mapper = JsonMapper.builder().annotationIntrospector(new JacksonAnnotationIntrospector() {
            @Override
            public @Nullable Object findSerializer(MapperConfig<?> config, Annotated element) {
                return element.getName().equals("value") ? OwnWriter.class : null;
            }

            @Override
            public @Nullable Object findDeserializer(MapperConfig<?> config, Annotated element) {
                return element.getName().equals("value") ? OwnReader.class : null;
            }
        });

        assertThat(callsOfTheCodec(mapper, WithAdapter.class)).isEmpty();
    }

    enum Replaced {
        ONE;

        Replaced() {
            note("initializer");
        }
    }

    static class WithReplacedReader {
        public @Nullable Replaced value;
    }

    @Test
    void deserializerThatAModuleGivesOnePropertyCountsLikeAnAnnotation() {
        SimpleModule module = new SimpleModule().setDeserializerModifier(new ValueDeserializerModifier() {
            @Override
            public BeanDeserializerBuilder updateBuilder(
                    DeserializationConfig config, BeanDescription.Supplier bean, BeanDeserializerBuilder builder) {
                if (bean.getBeanClass() == WithReplacedReader.class) {
                    SettableBeanProperty value = builder.findProperty(PropertyName.construct("value"));
                    builder.addOrReplaceProperty(value.withValueDeserializer(new OwnReader()), true);
                }
                return builder;
            }
        });

        assertThat(callsOfTheCodec(JsonMapper.builder().addModule(module), WithReplacedReader.class))
                .isEmpty();
    }

    @Test
    void stateThatOmitsItsDefaultsIsNotCreatedAtTheStart() {
        assertThat(callsAtTheStart(JsonMapper.builder(), WithDefaults.class)).isEmpty();
    }

    private static List<String> callsOfTheCodec(JsonMapper.Builder builder, Class<?> nested) {
        JsonMapper mapper = builder.build();
        JavaType state = mapper.getTypeFactory().constructParametricType(Nesting.class, nested);
        var _ = new StateCodec<>(mapper, state).fingerprint();
        return calls;
    }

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
        var _ = new TestWorkers<>((state, turn) -> state, type, Instant.EPOCH, mapper.build());
        assertThat(Codecs.codec(mapper.build(), type).fingerprint()).isNotEmpty();
        return calls;
    }
}
