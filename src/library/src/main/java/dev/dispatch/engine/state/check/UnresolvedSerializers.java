package dev.dispatch.engine.state.check;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.dispatch.engine.state.exact.ExactMapper;
import java.io.Writer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.SerializerFactory;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * Creates serializers that cannot write, but that tell {@link TypeInspector} which properties Jackson would write. A
 * real serializer has side effects: it initializes the types of its properties, and creates the objects that their
 * annotations name.
 */
final class UnresolvedSerializers {
    private final SerializerFactory factory;
    private final SerializationContext context;

    /** Reports the fields of each class to {@code fields}. */
    UnresolvedSerializers(JsonMapper application, ComparedFields fields) {
        JsonMapper.Builder builder = application.rebuild();
        // As the last module, because other modules may add introspectors
        builder.addModule(new SimpleModule(UnresolvedSerializers.class.getName()) {
            @Override
            public void setupModule(SetupContext setup) {
                setup.addSerializerModifier(fields);
                builder.annotationIntrospector(new WithoutInstances(builder.annotationIntrospector()));
            }
        });
        try (JsonGenerator generator = builder.build().createGenerator(Writer.nullWriter())) {
            context = (SerializationContext) generator.objectWriteContext();
        }
        factory = builder.serializerFactory(); // it has the modules only after the build
    }

    ValueSerializer<?> of(JavaType type) {
        // The context would also resolve the serializer
        return factory.createSerializer(context, type, context.lazyIntrospectBeanDescription(type), null);
    }

    /** Hides the annotations for which Jackson creates an object of the application before it resolves a serializer. */
    private static final class WithoutInstances extends AnnotationIntrospectorPair {
        WithoutInstances(AnnotationIntrospector application) {
            super(application, NopAnnotationIntrospector.instance);
        }

        /** A class with its own format gets a placeholder, so that it does not look like a bean. */
        @Override
        public @Nullable Object findSerializer(MapperConfig<?> config, Annotated element) {
            boolean hasOwnFormat = element instanceof AnnotatedClass
                    && (super.findSerializer(config, element) != null
                            || super.findSerializationConverter(config, element) != null);
            return hasOwnFormat ? ToStringSerializer.instance : null;
        }

        @Override
        public @Nullable Object findSerializationConverter(MapperConfig<?> config, Annotated element) {
            return null;
        }

        @Override
        public @Nullable Object findNullSerializer(MapperConfig<?> config, Annotated element) {
            return null;
        }

        /** For {@code NON_DEFAULT}, Jackson creates an instance of the class, and for {@code CUSTOM} a filter. */
        @Override
        public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated element) {
            return ExactMapper.ALWAYS;
        }

        @Override
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated element) {
            return null;
        }

        @Override
        public @Nullable Object findTypeResolverBuilder(MapperConfig<?> config, Annotated element) {
            return null;
        }

        @Override
        public void findAndAddVirtualProperties(
                MapperConfig<?> config, AnnotatedClass type, List<BeanPropertyWriter> properties) {}
    }
}
