package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The definitions of the VS Code tasks. {@link ClusterScriptTests} runs their commands. */
class EditorTaskTests {
    private static final JsonNode TASKS = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .build()
            .readTree(Path.of(".vscode/tasks.json"))
            .path("tasks");

    static JsonNode task(String label) {
        return TASKS.valueStream()
                .filter(task -> task.path("label").asString().equals(label))
                .findFirst()
                .orElseThrow(() -> new AssertionError("There is no task " + label));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Run Dispatch Cluster",
                "Stop Dispatch Cluster",
                "Restart Dispatch Cluster",
                "Run All Tests",
                "Run Unit Tests",
                "Run Test Class",
                "Build Dispatch",
                "Gotham",
                "Metropolis",
                "Capitol City"
            })
    void publicTaskIsVisible(String label) {
        assertThat(task(label).has("hide")).isFalse();
    }

    @Test
    void eachCommandHasAVariantForWindows() {
        assertThat(TASKS)
                .allMatch(task -> task.has("command") == task.path("windows").has("command"));
    }

    /** The default shell can be PowerShell, cmd or Git Bash, and each has another syntax. */
    @Test
    void eachCommandForWindowsNamesItsShell() {
        assertThat(TASKS.findValues("windows"))
                .isNotEmpty()
                .allMatch(windows -> windows.at("/options/shell/executable").isString());
    }

    @Test
    void buildShowsItsTerminal() {
        assertThat(task("Build Dispatch").path("presentation").propertyNames()).doesNotContain("reveal");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Gotham", "Metropolis", "Capitol City"})
    void centerFindsItsOwnTerminalByItsGroup(String label) {
        assertThat(task(label).at("/presentation/panel").asString()).isEqualTo("shared");
        assertThat(task(label).at("/presentation/group").asString()).isEqualTo(label);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Gotham", "Metropolis", "Capitol City"})
    void centerCountsAsStartedWhateverItsTerminalShowsAfterAReload(String label) {
        String started =
                task(label).requiredAt("/problemMatcher/background/endsPattern").asString();

        assertThat("any log line").containsPattern(started);
        assertThat("").containsPattern(started);
    }
}
