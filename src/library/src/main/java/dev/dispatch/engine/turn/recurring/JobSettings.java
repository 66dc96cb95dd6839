package dev.dispatch.engine.turn.recurring;

import dev.dispatch.engine.settings.TestEnvironment;
import dev.dispatch.engine.settings.WorkerSettings;
import dev.dispatch.grid.settings.SettingNames;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;

/** Binds the settings of jobs. A setting under {@code dispatch.recurring.<name>} overrides that of the kind. */
public final class JobSettings {
    /** A nightly job takes much longer than a usual turn, but a job that hangs must not block its next run for ever. */
    private static final String DEFAULT_TIMEOUT = "1h";

    /** The other settings apply only to a whole kind. */
    private static final List<String> OF_ONE_JOB = List.of("timeout", "max-attempts", "retry-after", "max-retry-after");

    private final Binder application;
    private final String kind;

    JobSettings(ConfigurableEnvironment environment, String kind) {
        this.application = new TestEnvironment(environment)
                .settingsOf(kind, Map.of(SettingNames.ofKind(kind) + ".timeout", DEFAULT_TIMEOUT));
        this.kind = kind;
    }

    /** The settings that a job can have. */
    public static Stream<ConfigurationPropertyName> namesOf(String job) {
        return OF_ONE_JOB.stream().map(SettingNames.ofJob(job)::append);
    }

    WorkerSettings ofKind() {
        return WorkerSettings.of(application, kind);
    }

    WorkerSettings ofJob(String job) {
        ConfigurationPropertyName prefix = SettingNames.ofJob(job);
        MapConfigurationPropertySource merged = new MapConfigurationPropertySource();
        BiConsumer<ConfigurationPropertyName, String> copy = (from, name) -> application
                .bind(from.append(name), Bindable.of(String.class))
                .ifBound(value -> merged.put(prefix.append(name), value));
        SettingNames.of(WorkerSettings.class).forEach(name -> copy.accept(SettingNames.ofKind(kind), name));
        OF_ONE_JOB.forEach(name -> copy.accept(prefix, name));
        return WorkerSettings.at(new Binder(merged), prefix.toString());
    }
}
