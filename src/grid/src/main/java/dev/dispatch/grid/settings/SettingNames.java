package dev.dispatch.grid.settings;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** The names of settings, as Spring Boot binds them. */
public final class SettingNames {
    static final ConfigurationPropertyName DISPATCH = ConfigurationPropertyName.of("dispatch");
    static final ConfigurationPropertyName WORKERS = DISPATCH.append("workers");
    static final ConfigurationPropertyName JOBS = DISPATCH.append("recurring");

    private SettingNames() {}

    /**
     * The prefix of the settings of a kind, such as {@code dispatch.workers.deviceworker} for the bean
     * {@code deviceWorker}.
     */
    public static ConfigurationPropertyName ofKind(String kind) {
        return ConfigurationPropertyName.adapt(WORKERS + "." + kind, '.');
    }

    /**
     * The prefix of the settings of a job, such as {@code dispatch.recurring.reports.senddaily} for
     * {@code reports.sendDaily}.
     */
    public static ConfigurationPropertyName ofJob(String job) {
        return ConfigurationPropertyName.adapt(JOBS + "." + job, '.');
    }

    /** The settings in a record and in the records that it declares, such as {@code cluster.minimum-instances}. */
    public static List<String> of(Class<?> settings) {
        return Stream.of(settings.getRecordComponents())
                .flatMap(SettingNames::of)
                .toList();
    }

    private static Stream<String> of(RecordComponent component) {
        String name = DataObjectPropertyName.toDashedForm(component.getName());
        Class<?> type = component.getType();
        return type.isRecord() && type.isMemberClass()
                ? of(type).stream().map(inner -> name + "." + inner)
                : Stream.of(name);
    }
}
