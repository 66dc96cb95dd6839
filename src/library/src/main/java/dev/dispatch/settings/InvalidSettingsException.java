package dev.dispatch.settings;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.util.unit.DataSize;

/**
 * Refuses a start in one line that has each invalid property, its value and what is allowed. The line has no secrets.
 */
public final class InvalidSettingsException extends StartRefusedException {
    private static final Set<String> SECRETS =
            Set.of("dispatch.password", "dispatch.store.url", "dispatch.store.password", "dispatch.monitoring.token");
    private static final Map<Class<?>, String> FORMATS = Map.of(
            boolean.class, "true or false",
            Boolean.class, "true or false",
            int.class, "a whole number",
            Integer.class, "a whole number",
            double.class, "a number",
            Duration.class, "a duration such as 100ms or 4s",
            DataSize.class, "a size such as 64KB");

    /** A setting that breaks a rule; {@code value} is null if it does not matter. */
    record Violation(String property, @Nullable Object value, String rule) {
        Violation {
            value = value != null && SECRETS.contains(property) ? "***" : value;
        }
    }

    /** Thrown by the type of a setting that refuses a value. The message is a text such as "must be positive". */
    public static final class Rule extends IllegalArgumentException {
        public Rule(String rule) {
            super(rule);
        }
    }

    private final List<Violation> violations;

    /** {@code value} is null if it does not matter, and {@code rule} is a text such as "must be positive". */
    public InvalidSettingsException(String property, @Nullable Object value, String rule) {
        this(List.of(new Violation(property, value, rule)));
    }

    InvalidSettingsException(List<Violation> violations) {
        super(describe(violations));
        this.violations = List.copyOf(violations);
    }

    /** Explains why settings of Dispatch could not be bound. Has no cause, as Spring Boot would report that instead. */
    public static InvalidSettingsException of(BindException failure) {
        if (NestedExceptionUtils.getRootCause(failure) instanceof InvalidSettingsException invalid) {
            return invalid;
        }
        return new InvalidSettingsException(
                failure.getName().toString(),
                valueOf(failure),
                NestedExceptionUtils.getRootCause(failure) instanceof Rule rule
                        ? String.valueOf(rule.getMessage())
                        : rule(failure.getTarget().getType().toClass()));
    }

    private static @Nullable Object valueOf(BindException failure) {
        if (failure.getCause() instanceof ConversionFailedException conversion) {
            return conversion.getValue(); // the property itself may hold only a placeholder
        }
        ConfigurationProperty property = failure.getProperty();
        return property == null ? null : property.getValue();
    }

    /** Both refusals in one. */
    public InvalidSettingsException and(InvalidSettingsException other) {
        return new InvalidSettingsException(Stream.concat(violations.stream(), other.violations.stream())
                .distinct()
                .toList());
    }

    private static String rule(Class<?> type) {
        if (type.isEnum()) {
            return Stream.of(type.getEnumConstants())
                    .map(constant ->
                            constant.toString().toLowerCase(Locale.ROOT).replace('_', '-'))
                    .collect(joining(", ", "must be one of ", ""));
        }
        if (FORMATS.containsKey(type)) {
            return "must be " + FORMATS.get(type);
        }
        return type.isRecord()
                ? "must not be set, as it is a group of settings"
                : "cannot be read; check its placeholders and indexes";
    }

    /** This refusal with other names for the properties. */
    public InvalidSettingsException withNames(UnaryOperator<String> names) {
        return new InvalidSettingsException(violations.stream()
                .map(each -> new Violation(names.apply(each.property()), each.value(), each.rule()))
                .toList());
    }

    private static String describe(List<Violation> violations) {
        return violations.stream()
                .map(each -> each.property() + (each.value() == null ? "" : "=" + each.value()) + ": " + each.rule())
                .sorted()
                .collect(joining("; "));
    }
}
