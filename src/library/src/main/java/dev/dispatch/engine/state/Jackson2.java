package dev.dispatch.engine.state;

import java.lang.annotation.Annotation;
import java.util.List;
import java.util.stream.Stream;

/**
 * Recognizes the classes of Jackson 2 by their names. Jackson 3 shares only {@code com.fasterxml.jackson.annotation}
 * with it.
 */
final class Jackson2 {
    private static final String DATABIND = "com.fasterxml.jackson.databind.";

    private Jackson2() {}

    static boolean owns(Class<?> type) {
        return type.getName().startsWith(DATABIND);
    }

    /** The name of the same class in Jackson 3. */
    static String successorOf(Class<?> type) {
        return type.getName().replace(DATABIND, "tools.jackson.databind.").replace(".TextNode", ".StringNode");
    }

    /** The annotations of Jackson 2 whose successors are not among these annotations. */
    static List<Class<?>> ignored(Stream<Annotation> annotations) {
        List<Class<?>> all =
                annotations.<Class<?>>map(Annotation::annotationType).toList();
        List<String> names = all.stream().map(Class::getName).toList();
        return all.stream()
                .filter(type -> owns(type) && !names.contains(successorOf(type)))
                .toList();
    }
}
