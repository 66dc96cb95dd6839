package dev.dispatch.functional.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.boot.UnstartedApplication;
import dev.dispatch.grid.settings.DispatchProperties;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/** The settings that say "instance", and their released aliases. */
class SettingAliasesTests {

    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withUserConfiguration(UnstartedApplication.class);

    @ParameterizedTest
    @CsvSource({
        "instance-name=new cluster.minimum-instances=2, new, 2",
        "city=old cluster.minimum-centers=3, old, 3",
        "instance-name=new city=old cluster.minimum-instances=1 cluster.minimum-centers=3, new, 1",
        "instance-name= city=old cluster.minimum-instances=, old, 1"
    })
    void aliasAppliesUnlessTheSettingItselfIsSet(String settings, String name, int minimum) {
        application.withPropertyValues(prefixed(settings)).run(context -> {
            DispatchProperties properties = UnstartedApplication.properties(context);
            assertThat(properties.instanceName()).isEqualTo(name);
            assertThat(properties.cluster().minimumInstances()).isEqualTo(minimum);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster.minimum-instances=0",
                "cluster.minimum-centers=1001",
                "instance-name=\uFFFD",
                "city=\uFFFD"
            })
    void refusalNamesTheSettingAsItWasWritten(String setting) {
        application
                .withPropertyValues(prefixed(setting))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageStartingWith("dispatch." + setting + ": "));
    }

    @ParameterizedTest
    @CsvSource({
        "minimum-instances, backups, 1",
        "minimum-centers, backups, 1",
        "minimum-instances, minimum-centers, 2",
        "minimum-centers, minimum-instances, 2"
    })
    void isolatedTestIgnoresTheMinimumOfTheApplication(String inApplication, String inTest, int minimum) {
        application
                .withInitializer(context -> {
                    MutablePropertySources sources = context.getEnvironment().getPropertySources();
                    sources.addLast(new MapPropertySource("file", Map.of("dispatch.cluster." + inApplication, "3")));
                    sources.addFirst(new MapPropertySource(
                            "Inlined Test Properties", Map.of("dispatch.cluster." + inTest, "2")));
                })
                .run(context -> assertThat(UnstartedApplication.properties(context)
                                .cluster()
                                .minimumInstances())
                        .isEqualTo(minimum));
    }

    private static String[] prefixed(String settings) {
        return Stream.of(settings.split(" "))
                .map(setting -> "dispatch." + setting)
                .toArray(String[]::new);
    }
}
