package dev.dispatch.engine.state.check;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.dispatch.engine.state.check.ComparedFields.ComparedField;
import dev.dispatch.engine.state.exact.EnumLabels;
import dev.dispatch.engine.state.exact.LossDetector;
import dev.dispatch.worker.Workers;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.bean.BuilderBasedDeserializer;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.jdk.EnumSerializer;
import tools.jackson.databind.ser.std.ToEmptyObjectSerializer;

/**
 * Finds what {@code TypeCheck} warns about. It follows the properties that Jackson writes, and stops where the
 * application has its own serializer or deserializer.
 *
 * <p>It must not run code of the application that {@code StateCodec} has not run, because that code may need something
 * from later in the start. A new codec builds the deserializers of all declared types, but only some serializers. So
 * this class goes only where a deserializer of Jackson has gone, and uses {@link UnresolvedSerializers}.
 */
public final class TypeInspector {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final ComparedFields fields = new ComparedFields();
    private final Set<JavaType> visited = new HashSet<>();
    private final Set<String> findings = new TreeSet<>();
    private final JsonMapper mapper;
    private final Remedies remedies;
    private final UnresolvedSerializers serializers;
    private final SerializationContext writing;
    private final DeserializationContext reading;

    public TypeInspector(JsonMapper application) {
        mapper = application.rebuild().build(); // with caches of its own
        serializers = new UnresolvedSerializers(application, fields);
        remedies = new Remedies(mapper);
        try (JsonGenerator generator = mapper.createGenerator(Writer.nullWriter());
                JsonParser parser = mapper.createParser("")) {
            writing = (SerializationContext) generator.objectWriteContext();
            reading = (DeserializationContext) parser.objectReadContext();
        }
    }

    /** One line for each fault in the visited types, with its remedy. */
    public Set<String> findings() {
        return findings;
    }

    /** Never throws. */
    public void visit(JavaType type) {
        boolean isOfJdk = type.isPrimitive() || type.getRawClass().getName().startsWith("java.");
        if ((isOfJdk && !hasContent(type)) || !visited.add(type)) {
            return;
        }
        try {
            inspect(type);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            // Jackson overflows the stack on a generic type that nests without end
            findings.add("Cannot check the type %s at the start, so Dispatch checks only its values. The cause is %s"
                    .formatted(type.getRawClass().getName(), e));
            log.debug("The check of {} has failed", type, e);
        }
    }

    private void inspect(JavaType type) {
        Class<?> raw = type.getRawClass();
        AnnotatedClass annotated = writing.introspectClassAnnotations(type);
        ValueDeserializer<?> reader;
        try {
            reader = reading.findNonContextualValueDeserializer(type);
        } catch (InvalidDefinitionException e) {
            if (e.getType() == null) {
                throw e;
            }
            addUnreadable(e.getType().getRawClass(), remedies.forDefinition(e));
            return;
        }
        if (reader instanceof AbstractDeserializer && reading.findTypeDeserializer(type) == null) {
            addUnreadable(raw, remedies.forClass(raw));
            return;
        }
        ValueSerializer<?> writer = writerOf(type, annotated, reader);
        boolean isBean = writer instanceof BeanSerializerBase || writer instanceof ToEmptyObjectSerializer;
        if (writer != null && isBean && reader instanceof BeanDeserializerBase beanReader) {
            if (Remedies.isOfJackson2(raw) || !readsObjects(beanReader.getValueInstantiator())) {
                addUnreadable(raw, remedies.forClass(raw));
                return;
            }
            inspectProperties(raw, writer, beanReader);
        } else if (writer instanceof EnumSerializer) {
            inspectEnum(annotated);
        } else if (hasContent(type) && LossDetector.isStandard(reader) && !hasOwnFormat(annotated)) {
            visitContent(type);
        }
        inspectAnnotations(annotated, raw.getName());
    }

    /** Returns null if the application reads or writes the type itself, as with the {@code @JsonCreator} of an enum. */
    private @Nullable ValueSerializer<?> writerOf(
            JavaType type, AnnotatedClass annotated, ValueDeserializer<?> reader) {
        boolean isReadByJackson = reader instanceof BeanDeserializerBase || reader instanceof EnumDeserializer;
        return isReadByJackson && !annotated.hasAnnotation(JsonSerialize.class) ? serializers.of(type) : null;
    }

    private static boolean hasContent(JavaType type) {
        return type.isContainerType() || type.isReferenceType();
    }

    private void visitContent(JavaType container) {
        JavaType key = container.getKeyType();
        if (key != null && key.isEnumType() && LossDetector.isStandard(reading.findKeyDeserializer(key, null))) {
            visit(key);
        }
        visit(container.getContentType());
    }

    private static boolean readsObjects(ValueInstantiator creator) {
        return creator.canCreateUsingDefault()
                || creator.canCreateFromObjectWith()
                || creator.canCreateUsingDelegate()
                || creator.canCreateUsingArrayDelegate();
    }

    private void inspectProperties(Class<?> type, ValueSerializer<?> writer, BeanDeserializerBase reader) {
        List<BeanProperty> written = new ArrayList<>();
        List<BeanProperty> read = new ArrayList<>();
        writer.properties().forEachRemaining(written::add);
        reader.properties().forEachRemaining(read::add);

        List<ComparedField> kept = fields.of(type);
        if (kept != null && !reader.getValueInstantiator().canCreateUsingDelegate()) {
            boolean hasArguments = reader instanceof BuilderBasedDeserializer
                    || reader.getValueInstantiator().canCreateFromObjectWith();
            new LostFields(reading.getConfig(), written, read, hasArguments)
                    .among(kept)
                    .forEach(field -> findings.add(
                            "Jackson would lose the field %s of %s, so Dispatch refuses each state or message that sets it. %s"
                                    .formatted(field.getName(), type.getName(), remedies.forField(field))));
        }

        for (BeanProperty property : written) {
            BeanProperty setter = read.stream()
                    .filter(each -> each.getName().equals(property.getName()))
                    .findAny()
                    .orElse(null);
            List<AnnotatedMember> members = Stream.concat(Stream.of(property), Stream.ofNullable(setter))
                    .flatMap(each -> Stream.ofNullable(each.getMember()))
                    .toList();
            members.forEach(member -> inspectAnnotations(member, type.getName() + "." + property.getName()));
            if (members.stream().anyMatch(TypeInspector::hasOwnFormat)) {
                continue;
            }
            // A getter that only computes a value is never read, so its type does not matter
            if (setter instanceof SettableBeanProperty settable && settable.getMember() != null) {
                visitValues(property.getType(), settable);
            } else if (members.stream().anyMatch(each -> each.hasAnnotation(JsonUnwrapped.class))
                    && canSet(reader.getValueType(), property.getName())) {
                visit(property.getType());
            }
        }
    }

    /** Visits the type of a property, if Jackson itself reads the values of that property as a type that it writes. */
    private void visitValues(JavaType written, SettableBeanProperty setter) {
        JavaType type = setter.getType();
        if (!innermost(type).isTypeOrSubTypeOf(innermost(written).getRawClass()) || isAdapted(setter.getMember())) {
            return;
        }
        ValueDeserializer<?> reader = setter.getValueDeserializer();
        if (reader == null || reader instanceof BeanDeserializerBase || LossDetector.isStandard(reader)) {
            visit(type);
        } else { // a module may have set the deserializer only for this property
            inspectAnnotations(
                    writing.introspectClassAnnotations(type), type.getRawClass().getName());
        }
    }

    /**
     * Ignores containers, because a getter may return an {@code Optional} or another collection than its setter takes.
     */
    private static JavaType innermost(JavaType type) {
        return hasContent(type) ? innermost(type.getContentType()) : type;
    }

    /** Asks the introspector, because a module may read further annotations, such as the adapters of JAXB. */
    private boolean isAdapted(AnnotatedMember setter) {
        DeserializationConfig config = reading.getConfig();
        AnnotationIntrospector annotations = config.getAnnotationIntrospector();
        return annotations.findDeserializer(config, setter) != null
                || annotations.findKeyDeserializer(config, setter) != null
                || annotations.findContentDeserializer(config, setter) != null
                || annotations.findDeserializationConverter(config, setter) != null
                || annotations.findDeserializationContentConverter(config, setter) != null;
    }

    /** Asks the description of the type, because its deserializer does not list unwrapped properties. */
    private boolean canSet(JavaType type, String property) {
        return reading.introspectBeanDescription(type).findProperties().stream()
                .anyMatch(each -> each.getName().equals(property) && each.couldDeserialize());
    }

    private static boolean hasOwnFormat(Annotated element) {
        return element.hasAnnotation(JsonSerialize.class)
                || element.hasAnnotation(JsonDeserialize.class)
                || element.hasAnnotation(JsonTypeInfo.class)
                || !ignoredAnnotations(element).isEmpty();
    }

    private void inspectEnum(AnnotatedClass type) {
        if (!writing.isEnabled(EnumFeature.WRITE_ENUMS_USING_TO_STRING)) {
            return;
        }
        List<Enum<?>> unpinned = EnumLabels.unpinned(writing.getConfig(), type);
        if (unpinned.isEmpty()) {
            return;
        }
        JsonNode stored =
                mapper.writer().without(SerializationFeature.WRAP_ROOT_VALUE).valueToTree(unpinned.get(0));
        if (stored.isString()) {
            findings.add(
                    "The enum %s is stored by its toString(), so workers become unreadable if that text is reworded. Pin the text of each constant, as in @JsonProperty(%s) %s. For an enum of a library, use a mix-in"
                            .formatted(type.getName(), stored, unpinned.get(0).name()));
        }
    }

    private void inspectAnnotations(Annotated element, String place) {
        for (Class<?> annotation : ignoredAnnotations(element)) {
            findings.add(Remedies.forAnnotation(annotation, place, element instanceof AnnotatedClass)
                    + ". That can change the JSON, so check that the new code still reads the stored values");
        }
    }

    private static List<Class<?>> ignoredAnnotations(Annotated element) {
        try {
            return Remedies.ignoredAnnotations(element.annotations());
        } catch (NullPointerException e) { // how Jackson 3.0.2 of Spring Boot 4.0.0 says that a member has none
            return List.of();
        }
    }

    private void addUnreadable(Class<?> type, String remedy) {
        findings.add("Jackson cannot read %s, so Dispatch refuses each state or message that has one. %s"
                .formatted(type.getName(), remedy));
    }
}
