package dev.dispatch.engine.client.beans;

import dev.dispatch.engine.turn.settings.KindSettings;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Pipelined;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Worker;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/**
 * A {@link Worker} bean, as its definition declares it.
 *
 * @param name of the bean
 */
record WorkerBean(String name, String kind, ResolvableType type, boolean isPipelined, boolean hasKindAnnotation) {
    /** Such a name needs no escaping in a setting or a URL. */
    private static final Pattern KIND = Pattern.compile("[A-Za-z][\\w.-]{0,63}");

    static final String KIND_RULE =
            "must have 1 to 64 letters, digits, dots, dashes or underscores, and begin with a letter";

    /**
     * Finds all worker beans, and creates none.
     *
     * @throws StartRefusedException if the name of a kind is invalid or not unique
     */
    static List<WorkerBean> findAll(ConfigurableListableBeanFactory beans) {
        // A bean behind a scoped proxy has a second definition, and only that one has its type
        Map<String, String> definitions = new LinkedHashMap<>();
        for (String name : beans.getBeanNamesForType(Worker.class, true, false)) {
            if (ScopedProxyUtils.isScopedTarget(name)) {
                definitions.put(ScopedProxyUtils.getOriginalBeanName(name), name);
            } else {
                definitions.putIfAbsent(name, name);
            }
        }
        Map<String, WorkerBean> byKind = new LinkedHashMap<>();
        definitions.forEach((name, definition) -> {
            WorkerBean bean = of(name, (RootBeanDefinition) beans.getMergedBeanDefinition(definition));
            WorkerBean other = byKind.put(bean.kind, bean);
            if (other != null) {
                throw new StartRefusedException(
                        "The beans '%s' and '%s' both have the kind '%s'; give one of them another @Kind"
                                .formatted(other.name, name, bean.kind));
            }
        });
        return List.copyOf(byKind.values());
    }

    private static WorkerBean of(String name, RootBeanDefinition definition) {
        ResolvableType type = definition.getResolvableType();
        Method factory = definition.getResolvedFactoryMethod();
        String kind = annotatedKind(factory, type.toClass());
        if (kind != null && !isValidKind(kind)) {
            throw new StartRefusedException("@Kind(\"%s\") on the bean '%s': %s".formatted(kind, name, KIND_RULE));
        }
        return new WorkerBean(
                name, kind == null ? name : kind, type, isPipelined(factory, type.toClass()), kind != null);
    }

    /** The value of {@link Kind} on a {@code @Bean} method, or else on the class; null if neither has one. */
    static @Nullable String annotatedKind(@Nullable Method factory, Class<?> type) {
        Kind onMethod = factory == null ? null : AnnotatedElementUtils.findMergedAnnotation(factory, Kind.class);
        Kind kind = onMethod != null ? onMethod : AnnotatedElementUtils.findMergedAnnotation(type, Kind.class);
        return kind == null ? null : kind.value();
    }

    /** Whether a {@code @Bean} method or the class has {@link Pipelined}. */
    static boolean isPipelined(@Nullable Method factory, Class<?> type) {
        return (factory != null && AnnotatedElementUtils.hasAnnotation(factory, Pipelined.class))
                || AnnotatedElementUtils.hasAnnotation(type, Pipelined.class);
    }

    static boolean isValidKind(String kind) {
        return KIND.matcher(kind).matches();
    }

    /**
     * Returns a type argument of a bean's supertype. Spring would return an inherited argument as a variable, which
     * Jackson reads as its bound.
     */
    static JavaType typeArgument(JsonMapper mapper, ResolvableType bean, Class<?> supertype, int index) {
        Type declared = bean.getType() instanceof ParameterizedType generic ? generic : bean.toClass();
        JavaType[] arguments = mapper.constructType(declared).findTypeParameters(supertype);
        return arguments.length > index
                ? arguments[index]
                : mapper.constructType(bean.as(supertype).getGeneric(index).toClass());
    }

    /** This kind as the target of settings. */
    KindSettings.Target target() {
        return new KindSettings.Target(kind, false, List.of(name));
    }

    ResolvableType state() {
        ResolvableType state = type.as(Worker.class).getGeneric(0);
        if (state.resolve() == null) {
            throw new StartRefusedException("The bean '%s' must declare the type of its state, as in %s"
                    .formatted(
                            name,
                            Receiver.class.isAssignableFrom(type.toClass())
                                    ? "Receiver<Account, Payment>"
                                    : "Worker<Site>"));
        }
        return state;
    }
}
