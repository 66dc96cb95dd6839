package dev.dispatch.engine.state;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanSerializerBuilder;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * Gives each property a placeholder as its serializer, so that {@link TypeInspector} can list the properties of a class
 * without side effects. Otherwise Jackson would create the application's serializers, and initialize the enums that
 * getters return.
 */
final class PlaceholderSerializers extends SimpleModule {
    @Override
    public void setupModule(SetupContext context) {
        context.insertAnnotationIntrospector(new NopAnnotationIntrospector() {
            @Override
            public @Nullable Object findSerializer(MapperConfig<?> config, Annotated element) {
                JsonSerialize own = element.getAnnotation(JsonSerialize.class);
                return own == null || own.using() == ValueSerializer.None.class ? null : ToStringSerializer.instance;
            }
        });
        context.addSerializerModifier(new ValueSerializerModifier() {
            // As late as this, because the application's modifiers cannot replace a serializer that is assigned
            @Override
            public BeanSerializerBuilder updateBuilder(
                    SerializationConfig config, BeanDescription.Supplier bean, BeanSerializerBuilder builder) {
                builder.getProperties().stream()
                        .filter(property -> !property.hasSerializer())
                        .forEach(property -> property.assignSerializer(ToStringSerializer.instance));
                return builder;
            }
        });
    }
}
