package dev.dispatch.engine.state;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.dispatch.engine.state.exact.JsonTrees;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Omits what only a getter computes. In a stored message, such a value would become an unknown field when a deploy
 * removes the getter.
 */
final class ComputedGetterFilter extends ValueSerializerModifier {
    static ObjectMapper addTo(ObjectMapper mapper) {
        return mapper.rebuild()
                .addModule(new SimpleModule(ComputedGetterFilter.class.getName())
                        .setSerializerModifier(new ComputedGetterFilter()))
                .build();
    }

    /**
     * Whether a value arrives only if the getters are stored, for example because a builder takes it.
     *
     * @param rewrite reads a message, and writes it with all its getters. Returns an empty array if that fails
     */
    static boolean losesData(byte[] whole, byte[] filtered, UnaryOperator<byte[]> rewrite) {
        if (whole.length == 0 || Arrays.equals(whole, filtered)) {
            return false;
        }
        // In this order, so that a getter that reads the clock never looks like data
        Map<String, Integer> withoutGetters = countValues(rewrite.apply(filtered));
        Map<String, Integer> withGetters = countValues(rewrite.apply(whole));
        return countValues(whole).entrySet().stream()
                .anyMatch(sent -> Math.min(sent.getValue(), withGetters.getOrDefault(sent.getKey(), 0))
                        > withoutGetters.getOrDefault(sent.getKey(), 0));
    }

    /** Counts each value with its path. The paths have no indexes, because a set may come back in another order. */
    private static Map<String, Integer> countValues(byte[] json) {
        Map<String, Integer> counts = new HashMap<>();
        if (json.length > 0) {
            countValues("", JsonTrees.parse(json), counts);
        }
        return counts;
    }

    private static void countValues(String path, JsonNode node, Map<String, Integer> counts) {
        counts.merge(path + (node.isContainer() ? "#" + node.size() : "=" + JsonTrees.text(node)), 1, Integer::sum);
        node.forEachEntry((name, value) -> countValues(path + "/" + name, value, counts));
        if (node.isArray()) {
            node.forEach(element -> countValues(path + "/", element, counts));
        }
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
