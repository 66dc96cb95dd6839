package dev.dispatch.engine.model.state;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.ArrayList;
import java.util.List;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Omits what only a getter computes. In a stored message, such a value would become an unknown field when a deploy removes the getter. */
final class ComputedGetterFilter extends ValueSerializerModifier {
    static ObjectMapper addTo(ObjectMapper mapper) {
        return mapper.rebuild()
                .addModule(new SimpleModule(ComputedGetterFilter.class.getName())
                        .setSerializerModifier(new ComputedGetterFilter()))
                .build();
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> writers) {
        JsonTypeInfo.Value typeInfo =
                config.getAnnotationIntrospector().findPolymorphicTypeInfo(config, bean.getClassInfo());
        List<BeanPropertyWriter> kept = new ArrayList<>(writers);
        for (BeanPropertyDefinition property : bean.get().findProperties()) {
            boolean isData = property.couldDeserialize()
                    || ReflectionUtils.findField(bean.getBeanClass(), property.getInternalName()) != null
                    || (typeInfo != null && property.getName().equals(typeInfo.getPropertyName()));
            if (!isData) {
                kept.removeIf(writer -> writer.getName().equals(property.getName()));
            }
        }
        return kept;
    }
}
