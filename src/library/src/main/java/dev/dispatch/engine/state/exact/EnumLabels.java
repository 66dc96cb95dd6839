package dev.dispatch.engine.state.exact;

import com.fasterxml.jackson.annotation.JsonCreator;
import dev.dispatch.worker.Workers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;

/**
 * Deals with enums whose {@code toString()} is a label. Jackson 3 writes the label by default, while Jackson 2 and some
 * mappers write the name. So a store can have both.
 *
 * <p>A constant is pinned if an annotation such as {@code @JsonProperty} sets its stored text. Like Jackson, this class
 * never calls {@code toString()} on a pinned constant, because that call may fail while the application starts.
 */
public final class EnumLabels {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private EnumLabels() {}

    /** Whether a constant overrides {@code toString()}. */
    private static boolean hasLabels(Class<?> type) {
        return Stream.of(constantsOf(type))
                .map(Object::getClass) // a constant with a body has a class of its own
                .map(own -> ClassUtils.getMethod(own, "toString"))
                .anyMatch(method -> method.getDeclaringClass() != Enum.class);
    }

    /** The constants that have a label and are not pinned. None if the enum chooses its texts itself. */
    public static List<Enum<?>> unpinned(MapperConfig<?> config, AnnotatedClass type) {
        if (hasOwnFormat(config.getAnnotationIntrospector(), config, type)
                || type.hasAnnotation(JsonDeserialize.class)) {
            return List.of();
        }
        Enum<?>[] all = constantsOf(type.getRawType());
        String[] pinned = config.getAnnotationIntrospector().findEnumValues(config, type, all, new String[all.length]);
        return IntStream.range(0, all.length)
                .filter(index -> pinned[index] == null && hasLabel(all[index]))
                .<Enum<?>>mapToObj(index -> all[index])
                .toList();
    }

    /**
     * Adds two aliases to each constant: its name, and its pinned text or else its label. Skips an alias that could
     * also mean another constant.
     *
     * @param aliases those of {@code constants} that the application has declared
     */
    static void addAliases(
            AnnotationIntrospector application,
            MapperConfig<?> config,
            AnnotatedClass type,
            Enum<?>[] constants,
            String[][] aliases) {
        if (!hasLabels(type.getRawType()) || hasOwnFormat(application, config, type)) {
            return;
        }
        Map<String, Set<Enum<?>>> meanings = meanings(application, config, type);
        String[] pinned = application.findEnumValues(config, type, constants, new String[constants.length]);
        for (int index = 0; index < constants.length; index++) {
            Set<Enum<?>> only = Set.of(constants[index]);
            Stream<String> added = nameAndText(constants[index], pinned[index])
                    .filter(text -> only.equals(meanings.get(text)))
                    .filter(text -> !text.chars().allMatch(Character::isDigit)); // that could be an ordinal
            aliases[index] = Stream.concat(Stream.ofNullable(aliases[index]).flatMap(Stream::of), added)
                    .toArray(String[]::new);
        }
    }

    /** Whether the enum chooses its texts with {@code @JsonValue} or {@code @JsonCreator}. */
    private static boolean hasOwnFormat(
            AnnotationIntrospector application, MapperConfig<?> config, AnnotatedClass type) {
        List<Annotated> members = new ArrayList<>(type.getFactoryMethods());
        type.memberMethods().forEach(members::add);
        type.fields().forEach(members::add);
        return members.stream().anyMatch(member -> {
            JsonCreator.Mode creator = application.findCreatorAnnotation(config, member);
            return (creator != null && creator != JsonCreator.Mode.DISABLED)
                    || Boolean.TRUE.equals(application.hasAsValue(config, member));
        });
    }

    /** The constants that each text can mean. Case does not count, because the mapper or a field may ignore it. */
    private static Map<String, Set<Enum<?>>> meanings(
            AnnotationIntrospector application, MapperConfig<?> config, AnnotatedClass type) {
        Enum<?>[] all = constantsOf(type.getRawType());
        String[] pinned = application.findEnumValues(config, type, all, new String[all.length]);
        String[][] aliases = new String[all.length][];
        application.findEnumAliases(config, type, all, aliases);
        Map<String, Set<Enum<?>>> meanings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (int index = 0; index < all.length; index++) {
            List<String> texts =
                    new ArrayList<>(nameAndText(all[index], pinned[index]).toList());
            Stream.ofNullable(aliases[index]).flatMap(Stream::of).forEach(texts::add);
            for (String text : texts) {
                meanings.computeIfAbsent(text, any -> new HashSet<>()).add(all[index]);
            }
        }
        return meanings;
    }

    private static Stream<String> nameAndText(Enum<?> constant, @Nullable String pinned) {
        return Stream.of(constant.name(), pinned == null ? labelOf(constant) : pinned);
    }

    private static boolean hasLabel(Enum<?> constant) {
        return !constant.name().equals(labelOf(constant));
    }

    private static String labelOf(Enum<?> constant) {
        try {
            return Objects.requireNonNullElse(constant.toString(), constant.name());
        } catch (RuntimeException e) { // an alias is optional, and Jackson fails by itself where it needs the label
            log.debug("The constant {} has no label", constant.name(), e);
            return constant.name();
        }
    }

    private static Enum<?>[] constantsOf(Class<?> type) {
        return type.getEnumConstants() instanceof Enum<?>[] constants ? constants : new Enum<?>[0];
    }
}
