package dev.dispatch.center.settings;

import static dev.dispatch.testing.SettingTables.documentedSettings;
import static dev.dispatch.testing.SettingTables.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.testing.SettingTables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import org.junit.jupiter.api.Test;

class DocumentedSettingsTests {
    @Test
    void configurationHasTheSettingsAndDefaultsOfACenter() {
        Map<String, String> settings = new HashMap<>(settings("dispatch", DispatchProperties.class));
        settings.putAll(settings("dispatch", CenterProperties.class));
        settings.keySet().removeAll(List.of("dispatch.store.data-source", "dispatch.store.initialize-schema"));
        // From its application.yaml
        settings.put("dispatch.city", settings.remove("dispatch.instance-name"));
        settings.put("dispatch.cluster.minimum-centers", settings.remove("dispatch.cluster.minimum-instances"));

        assertThat(documentedSettings("center/configuration.md")).containsExactlyInAnyOrderEntriesOf(settings);
    }

    @Test
    void variablesAreThoseOfTheirProperties() {
        assertThat(SettingTables.rows("center/configuration.md")
                        .filter(row -> row.group(1).startsWith("DISPATCH_")
                                && !row.group(1).equals("DISPATCH_STORE"))
                        .filter(row -> !row.group(2).replaceAll("[.-]", "_").equalsIgnoreCase(row.group(1)))
                        .map(MatchResult::group))
                .isEmpty();
    }
}
