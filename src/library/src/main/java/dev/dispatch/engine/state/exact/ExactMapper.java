package dev.dispatch.engine.state.exact;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.text.SimpleDateFormat;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Derives a mapper that loses nothing from the application's mapper. It still reads whatever that mapper has written.
 *
 * @param fields sees the properties of each class that the mapper writes
 * @param readsDefaults whether the mapper reads an unknown constant or a null primitive as a default, if the
 *     application has asked for that. This suits a state, which keeps the stored value. A message is handled only once,
 *     so it waits
 */
public record ExactMapper(JavaType state, ValueSerializerModifier fields, CustomMapping custom, boolean readsDefaults) {
    private static final JsonInclude.Value ALWAYS =
            JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS);

    /** With {@code checksAllNames}, the mapper inspects the names of every object that it reads, which is slow. */
    public ObjectMapper from(ObjectMapper application, boolean checksAllNames) {
        MapperBuilder<?, ?> mapper = application.rebuild();
        custom.watch(mapper);
        LossDetector losses = new LossDetector(
                readsDefaults && !application.isEnabled(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES),
                application.serializationConfig());
        // Before all modules, so that the deserializers of the application win
        mapper.deserializerFactory(mapper.deserializerFactory()
                .withAdditionalDeserializers(losses.optionalNumbers())
                .withValueInstantiators(new FastConstructors()));
        if (readsDefaults) {
            mapper.deserializerFactory(
                    mapper.deserializerFactory().withDeserializerModifier(new EnumDefaults(application)));
        }
        // As the last module, because other modules may change settings, too
        mapper.addModule(new SimpleModule(ExactMapper.class.getName()) {
            @Override
            public void setupModule(SetupContext context) {
                context.addSerializerModifier(fields)
                        .addSerializerModifier(new ExactDecimals(state))
                        .addSerializerModifier(new AliasWriter())
                        .addSerializerModifier(new ExactZones.Writing())
                        .addDeserializerModifier(losses) // wraps the following ones
                        .addDeserializerModifier(new ExactZones.Reading())
                        .addDeserializerModifier(new FieldNameInspector(checksAllNames));
                if (!readsDefaults) {
                    mapper.disable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
                }
                keepValues(mapper);
                keepTimes(mapper);
                reportUnknownFields(mapper);
            }
        });
        return mapper.build();
    }

    private static void keepValues(MapperBuilder<?, ?> mapper) {
        if (mapper.isEnabled(SerializationFeature.WRAP_ROOT_VALUE)
                != mapper.isEnabled(DeserializationFeature.UNWRAP_ROOT_VALUE)) {
            mapper.disable(SerializationFeature.WRAP_ROOT_VALUE);
            mapper.disable(DeserializationFeature.UNWRAP_ROOT_VALUE);
        }
        if (mapper instanceof JsonMapper.Builder json) {
            json.disable(JsonWriteFeature.WRITE_NUMBERS_AS_STRINGS);
            json.enable(JsonWriteFeature.QUOTE_PROPERTY_NAMES, JsonWriteFeature.WRITE_NAN_AS_STRINGS);
        }
        mapper.annotationIntrospector(new Overrides(mapper.annotationIntrospector()));
        mapper.changeDefaultPropertyInclusion(inclusion -> ALWAYS);
        mapper.enable(SerializationFeature.WRITE_EMPTY_JSON_ARRAYS, SerializationFeature.WRAP_EXCEPTIONS);
        mapper.disable(
                SerializationFeature.INDENT_OUTPUT,
                SerializationFeature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED,
                SerializationFeature.CLOSE_CLOSEABLE);
        mapper.disable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN);
        mapper.enable(JsonNodeFeature.READ_NULL_PROPERTIES, JsonNodeFeature.WRITE_NULL_PROPERTIES);
        mapper.disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
        // Else the next turn would overwrite a constant or subtype of another version
        mapper.disable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL);
        mapper.enable(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE, DeserializationFeature.WRAP_EXCEPTIONS);
        // A field that only this version knows begins as null, 0 or false
        mapper.disable(
                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES);
    }

    private static void keepTimes(MapperBuilder<?, ?> mapper) {
        // By name, because Jackson 3.0 has no such features
        Stream.of(DateTimeFeature.values())
                .filter(feature -> feature.name().startsWith("TRUNCATE_TO_MSECS"))
                .forEach(mapper::disable);
        mapper.disable(DateTimeFeature.WRITE_DATE_KEYS_AS_TIMESTAMPS);
        // Timestamps stay if they are exact. Their unit cannot change, because stored states have them
        if (!mapper.isEnabled(DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
                || !mapper.isEnabled(DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS)) {
            mapper.disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS, DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS);
        }
        if (mapper.baseSettings().getDateFormat() instanceof SimpleDateFormat format) {
            mapper.baseSettings(mapper.baseSettings().with(new ExactDateFormat(format)));
        }
    }

    /** The application's handlers come first: a field that they consume is not unknown. */
    private static void reportUnknownFields(MapperBuilder<?, ?> mapper) {
        Deque<DeserializationProblemHandler> handlers = new ArrayDeque<>();
        for (var each = mapper.deserializationProblemHandlers(); each != null; each = each.next()) {
            handlers.push(each.value());
        }
        handlers.push(new ReadReport.Handler());
        mapper.clearProblemHandlers();
        handlers.forEach(mapper::addHandler);
    }

    /** Overrules the annotations that drop values, and reads an enum constant by its name and by its label. */
    private static final class Overrides extends AnnotationIntrospectorPair {
        Overrides(AnnotationIntrospector application) {
            super(application, NopAnnotationIntrospector.instance);
        }

        @Override
        public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated annotated) {
            return ALWAYS;
        }

        @Override
        public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated annotated) {
            JsonIgnoreProperties.Value ignored = super.findPropertyIgnoralByName(config, annotated);
            return ignored == null ? JsonIgnoreProperties.Value.empty() : ignored.withoutIgnoreUnknown();
        }

        @Override
        public void findEnumAliases(
                MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[][] aliases) {
            super.findEnumAliases(config, type, constants, aliases);
            EnumLabels.addAliases(_primary, config, type, constants, aliases);
        }
    }
}
