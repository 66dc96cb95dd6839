package dev.dispatch.engine.turn.settings;

import static dev.dispatch.engine.turn.settings.SettingKey.hasOtherCode;
import static dev.dispatch.engine.turn.settings.SettingKey.isNear;
import static dev.dispatch.engine.turn.settings.SettingKey.relaxed;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.SettingNames;
import dev.dispatch.worker.Workers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Finds the settings of an application's kinds and jobs, {@code dispatch.workers.<kind>.*} and
 * {@code dispatch.recurring.<job>.*}. A key may spell a name with any case and separators. If that fits several names,
 * only the exact spelling counts, so a key never reaches two kinds or jobs.
 */
public final class KindSettings {

    private static final String KINDS = "workers";
    private static final String JOBS = "recurring";

    /** A nightly job takes much longer than a usual turn, but a job that hangs must not block its next run for ever. */
    private static final Map<String, Object> JOB_DEFAULTS = Map.of("timeout", "1h");

    private static final List<String> OF_A_KIND = SettingNames.of(WorkerSettings.class);
    private static final List<String> OF_A_JOB = List.of("timeout", "max-attempts", "retry-after", "max-retry-after");

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /**
     * A kind or a job.
     *
     * @param mistakenNames what users may take for its name, such as the name of its bean
     */
    public record Target(String name, boolean isJob, List<String> mistakenNames) {

        private String section() {
            return isJob ? JOBS : KINDS;
        }

        private List<String> settings() {
            return isJob ? OF_A_JOB : OF_A_KIND;
        }

        private String describeSettings() {
            return "a %s has %s".formatted(isJob ? "job" : "kind", String.join(", ", settings()));
        }

        /** Allows one mistake: in the name, or in the section. */
        private boolean mayBeMeantBy(SettingKey key, String typed) {
            if (!key.section().equals(section())) {
                return typed.equals(relaxed(name));
            }
            return typed.isEmpty()
                    || mistakenNames.stream().anyMatch(other -> typed.equals(relaxed(other)))
                    || spellings().anyMatch(own -> isNear(typed, relaxed(own)) && !hasOtherCode(typed, relaxed(own)));
        }

        /** Spring Boot reads a properties file as ISO 8859-1, although most editors save it as UTF-8. */
        private Stream<String> spellings() {
            return Stream.of(name, new String(name.getBytes(UTF_8), ISO_8859_1));
        }
    }

    private record Setting(Target target, String name) {

        String key() {
            return String.join(".", "dispatch", target.section(), target.name(), name);
        }
    }

    private final ConfigurableEnvironment environment;
    private final List<Target> targets;
    private final PlaceholdersResolver placeholders;

    /** What each key sets, in the order of precedence. */
    private final Map<SettingKey, Setting> settings = new LinkedHashMap<>();

    private final List<SettingKey> unused = new ArrayList<>();

    /** @throws InvalidSettingsException if a key fits several kinds or jobs */
    public KindSettings(ConfigurableEnvironment environment, List<Target> targets) {
        this.environment = environment;
        this.targets = targets;
        this.placeholders = new PropertySourcesPlaceholdersResolver(environment);
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                keysIn(source).forEach(key -> SettingKey.of(source, key).ifPresent(this::add));
            }
        }
    }

    private Stream<String> keysIn(PropertySource<?> source) {
        if (source instanceof EnumerablePropertySource<?> listed) {
            return Stream.of(listed.getPropertyNames());
        }
        return targets.stream()
                .flatMap(target -> target.settings().stream().map(name -> new Setting(target, name).key()))
                .flatMap(key ->
                        Stream.of(key, ConfigurationPropertyName.adapt(key, '.').toString()))
                .filter(source::containsProperty);
    }

    private void add(SettingKey key) {
        List<Setting> fitting = find(key, (typed, name) -> relaxed(typed).equals(relaxed(name)));
        List<Setting> exact = find(key, (typed, name) -> typed.equals(key.spell(name)));
        List<Setting> found = exact.isEmpty() ? fitting : exact;
        if (found.size() > 1) {
            throw new InvalidSettingsException(
                    key.text(),
                    null,
                    "is ambiguous; set the property " + either(found.stream().map(Setting::key)));
        }
        if (found.isEmpty()) {
            unused.add(key);
        } else {
            settings.put(key, found.getFirst());
        }
    }

    /** The settings that a key names, by a test of the name in the key and that of a kind or job. */
    private List<Setting> find(SettingKey key, BiPredicate<String, String> isName) {
        List<Setting> found = new ArrayList<>();
        for (SettingKey.Parts parts : key.parts()) {
            named(key, parts, isName)
                    .forEach(target -> target.settings().stream()
                            .filter(name -> relaxed(name).equals(relaxed(parts.setting())))
                            .forEach(name -> found.add(new Setting(target, name))));
        }
        return found;
    }

    private Stream<Target> named(SettingKey key, SettingKey.Parts parts, BiPredicate<String, String> isName) {
        return targets.stream()
                .filter(target -> target.section().equals(key.section())
                        && target.spellings().anyMatch(name -> isName.test(parts.name(), name)));
    }

    // The values

    /** Refuses the start if a value is invalid, like the next two methods. */
    public WorkerSettings ofKind(String kind) {
        return bind(Map.of(), keysOf(kind, false));
    }

    /** The settings of the kind that has the jobs. */
    public WorkerSettings ofJobs(String kind) {
        return bind(JOB_DEFAULTS, keysOf(kind, false));
    }

    /** A setting of the job overrides that of its kind. */
    public WorkerSettings ofJob(String kind, String job) {
        Map<String, SettingKey> keys = keysOf(kind, false);
        keys.putAll(keysOf(job, true));
        return bind(JOB_DEFAULTS, keys);
    }

    private Map<String, SettingKey> keysOf(String name, boolean isJob) {
        Map<String, SettingKey> keys = new HashMap<>();
        settings.forEach((key, setting) -> {
            if (setting.target().isJob() == isJob && setting.target().name().equals(name)) {
                keys.putIfAbsent(setting.name(), key);
            }
        });
        return keys;
    }

    private WorkerSettings bind(Map<String, Object> defaults, Map<String, SettingKey> keys) {
        Map<String, Object> values = new HashMap<>(defaults);
        keys.forEach((name, key) -> values.put(name, valueOf(key)));
        try {
            return WorkerSettings.of(values);
        } catch (InvalidSettingsException e) {
            throw e.withNames(name -> keys.containsKey(name) ? keys.get(name).text() : name);
        }
    }

    private Object valueOf(SettingKey key) {
        return Objects.requireNonNullElse(
                placeholders.resolvePlaceholders(key.source().getProperty(key.text())), "");
    }

    // Keys that set nothing

    /**
     * Refuses the start if a key is probably mistyped. Any other key that sets nothing only gets a warning, because its
     * kind may exist in another profile or application.
     */
    public void checkKeys() {
        for (SettingKey key : unused) {
            // An empty group of a YAML file has an empty value
            if (!valueOf(key).toString().isEmpty()) {
                refuseIfMistyped(key);
                warn(key);
            }
        }
    }

    /** Whether the value of any property refers to this key. */
    private boolean isInPlaceholder(SettingKey key) {
        return environment.getPropertySources().stream()
                .filter(EnumerablePropertySource.class::isInstance)
                .flatMap(source -> keysIn(source).map(source::getProperty).map(String::valueOf))
                .anyMatch(value -> value.contains("${") && relaxed(value).contains(relaxed(key.text())));
    }

    private void warn(SettingKey key) {
        List<Target> owners = ownersOf(key);
        if (!owners.isEmpty()) {
            log.warn(
                    "{} has no effect in Dispatch; {}",
                    key.text(),
                    owners.getFirst().describeSettings());
        } else if (key.section().equals(JOBS) || key.section().equals(KINDS)) {
            boolean isJob = key.section().equals(JOBS);
            log.warn(
                    "{} has no effect; the {} of this application are: {}",
                    key.text(),
                    isJob ? "jobs" : "kinds",
                    targets.stream()
                            .filter(target -> target.isJob() == isJob)
                            .map(Target::name)
                            .sorted()
                            .collect(joining(", ")));
        }
    }

    /**
     * The kinds or jobs that a property names before an unknown setting. In a variable, the end of a name is unclear.
     */
    private List<Target> ownersOf(SettingKey key) {
        return key.parts().stream()
                .filter(parts -> !key.isVariable())
                .flatMap(parts ->
                        named(key, parts, (typed, name) -> relaxed(typed).equals(relaxed(name))))
                .toList();
    }

    private void refuseIfMistyped(SettingKey key) {
        if (key.text().indexOf('\uFFFD') >= 0) {
            throw new InvalidSettingsException(
                    key.text(), null, "has characters that cannot be read in this locale; set LC_ALL=C.UTF-8");
        }
        // Not for a job, below which an application may keep its own values, such as the cron for a placeholder
        for (Target owner : ownersOf(key)) {
            if (!owner.isJob()) {
                throw new InvalidSettingsException(key.text(), null, "is unknown; " + owner.describeSettings());
            }
        }
        List<Setting> meant =
                key.parts().stream().flatMap(parts -> nearMisses(key, parts)).toList();
        if (!meant.isEmpty() && !isInPlaceholder(key)) {
            throw new InvalidSettingsException(
                    key.text(),
                    null,
                    "is probably mistyped; rename it to %s. If it is for a kind or job of another profile, move it there"
                            .formatted(either(meant.stream().map(setting -> key.spell(setting.key())))));
        }
    }

    /**
     * The settings that a key may mean. If the same source has such a setting too, the key is no typo of it, but
     * belongs to a kind with a similar name.
     */
    private Stream<Setting> nearMisses(SettingKey key, SettingKey.Parts parts) {
        return targets.stream()
                .filter(target -> target.mayBeMeantBy(key, relaxed(parts.name())))
                .flatMap(target -> target.settings().stream()
                        .filter(name -> isNear(relaxed(parts.setting()), relaxed(name)))
                        .map(name -> new Setting(target, name)))
                .filter(setting -> settings.entrySet().stream()
                        .noneMatch(other -> other.getValue().equals(setting)
                                && other.getKey().source().equals(key.source())));
    }

    private static String either(Stream<String> keys) {
        return keys.distinct().sorted().collect(joining(" or "));
    }
}
