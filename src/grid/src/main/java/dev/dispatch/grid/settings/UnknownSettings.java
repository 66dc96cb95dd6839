package dev.dispatch.grid.settings;

import static dev.dispatch.grid.settings.SettingNames.DISPATCH;
import static dev.dispatch.grid.settings.SettingNames.JOBS;
import static dev.dispatch.grid.settings.SettingNames.WORKERS;
import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Warns of each {@code dispatch.*} property that nothing reads. Prints no values: a mistyped password is still secret.
 */
public final class UnknownSettings {
    private static final Logger log = LoggerFactory.getLogger(UnknownSettings.class);

    private final List<ConfigurationPropertyName> known = new ArrayList<>();
    private final List<String> kinds;

    private UnknownSettings(List<String> kinds) {
        this.kinds = kinds;
        add(DISPATCH, SettingNames.of(DispatchProperties.class));
    }

    /** {@code kindSettings} is the record with the settings of each kind. */
    public static void warnInApplication(
            Environment environment,
            List<String> kinds,
            Class<?> kindSettings,
            List<ConfigurationPropertyName> otherSettings) {
        UnknownSettings settings = new UnknownSettings(kinds);
        settings.known.addAll(otherSettings);
        kinds.forEach(kind -> settings.add(SettingNames.ofKind(kind), SettingNames.of(kindSettings)));
        settings.warn(environment);
    }

    /** For a program without kinds; {@code own} are its other settings, by their names after {@code dispatch.}. */
    public static void warnInProgram(Environment environment, List<String> own) {
        UnknownSettings settings = new UnknownSettings(List.of());
        settings.add(DISPATCH, own);
        settings.known.removeAll(
                List.of(DISPATCH.append("store.data-source"), DISPATCH.append("store.initialize-schema")));
        settings.warn(environment);
    }

    private void add(ConfigurationPropertyName prefix, List<String> names) {
        names.forEach(name -> known.add(prefix.append(name)));
    }

    private void warn(Environment environment) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                boolean variables = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
                // Scripts and Kubernetes have DISPATCH_* variables of their own
                names.stream()
                        .filter(name -> variables
                                ? WORKERS.isAncestorOf(name) || JOBS.isAncestorOf(name)
                                : DISPATCH.isAncestorOf(name))
                        .filter(name -> !isKnown(name, variables))
                        .forEach(name -> warn(source, name, variables));
            }
        }
    }

    private boolean isKnown(ConfigurationPropertyName name, boolean isVariable) {
        ConfigurationPropertyName setting =
                name.isNumericIndex(name.getNumberOfElements() - 1) ? name.getParent() : name;
        return known.stream()
                .anyMatch(each ->
                        each.equals(setting) || (isVariable && split(each).equals(setting)));
    }

    /** Spring Boot also reads a variable that has an underscore for each dash. */
    private static ConfigurationPropertyName split(ConfigurationPropertyName name) {
        return ConfigurationPropertyName.adapt(name.toString().replace('-', '.'), '.');
    }

    private void warn(ConfigurationPropertySource source, ConfigurationPropertyName name, boolean isVariable) {
        // Null for a variable that lacks the environment prefix. An empty group of a YAML file has an empty value
        ConfigurationProperty property = source.getConfigurationProperty(name);
        if (property != null && !property.getValue().toString().isEmpty()) {
            log.warn("{} has no effect ({}): {}", name, property.getOrigin(), reason(name, isVariable));
        }
    }

    private String reason(ConfigurationPropertyName name, boolean isVariable) {
        if (JOBS.isAncestorOf(name) && known.stream().anyMatch(JOBS::isAncestorOf)) {
            return "the jobs are %s, and each has %s"
                    .formatted(
                            ofJobSettings(each -> each.getParent().subName(JOBS.getNumberOfElements())),
                            ofJobSettings(each -> each.subName(each.getNumberOfElements() - 1)));
        }
        boolean hasKind = kinds.stream()
                .map(SettingNames::ofKind)
                .anyMatch(kind ->
                        kind.isAncestorOf(name) || (isVariable && split(kind).isAncestorOf(name)));
        if (hasKind || kinds.isEmpty() || !WORKERS.isAncestorOf(name)) {
            return "Dispatch has no such setting";
        }
        return kinds.stream()
                .map(kind -> isVariable ? inVariable(kind) : kind)
                .sorted()
                .collect(joining(", ", "there is no such kind; the kinds are ", ""));
    }

    private String ofJobSettings(UnaryOperator<ConfigurationPropertyName> part) {
        return known.stream()
                .filter(JOBS::isAncestorOf)
                .map(part)
                .map(Object::toString)
                .distinct()
                .collect(joining(", "));
    }

    private static String inVariable(String kind) {
        return kind.replaceAll("[-_]", "").replace('.', '_').toUpperCase(Locale.ROOT);
    }
}
