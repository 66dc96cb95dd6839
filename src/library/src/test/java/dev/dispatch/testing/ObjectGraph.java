package dev.dispatch.testing;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Searches the objects of Dispatch that some roots can reach, through their fields, arrays and collections. */
public final class ObjectGraph {
    private final String text;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<String> paths = new ArrayList<>();

    private ObjectGraph(String text) {
        this.text = text;
    }

    /** The paths of fields to each string or byte array that contains a text. A path begins with its first root. */
    public static List<String> pathsTo(String text, List<Object> roots) {
        ObjectGraph graph = new ObjectGraph(text);
        roots.forEach(root -> graph.visit(root, root.getClass().getSimpleName()));
        return graph.paths;
    }

    private void visit(@Nullable Object object, String path) {
        if (object == null || !seen.add(object)) {
            return;
        }
        switch (object) {
            case String string when string.contains(text) -> paths.add(path);
            case byte[] bytes -> visit(new String(bytes, StandardCharsets.UTF_8), path);
            case Object[] array -> Arrays.stream(array).forEach(each -> visit(each, path));
            case Optional<?> optional -> visit(optional.orElse(null), path);
            case AtomicReference<?> reference -> visit(reference.get(), path);
            case Collection<?> collection when isOfJdk(object) -> visit(collection.toArray(), path);
            case Map<?, ?> map
            when isOfJdk(object) -> {
                visit(map.keySet().toArray(), path);
                visit(map.values().toArray(), path);
            }
            default ->
                ReflectionUtils.doWithFields(
                        object.getClass(), field -> visit(object, field, path), ObjectGraph::isFollowed);
        }
    }

    private void visit(Object owner, Field field, String path) {
        ReflectionUtils.makeAccessible(field);
        visit(ReflectionUtils.getField(field, owner), path + "." + field.getName());
    }

    private static boolean isOfJdk(Object object) {
        return object.getClass().getName().startsWith("java.");
    }

    private static boolean isFollowed(Field field) {
        return field.getDeclaringClass().getName().startsWith("dev.dispatch.engine.")
                && !Modifier.isStatic(field.getModifiers());
    }
}
