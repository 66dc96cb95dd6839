package dev.dispatch.settings;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;

/** The names of settings, as Spring Boot binds them. */
public final class SettingNames {
    private SettingNames() {}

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
