package dev.dispatch.functional.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.spring.UnstartedApplication;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class QuorumSettingTests {
    private static final String MINIMUM = "dispatch.cluster.minimum-instances";

    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withUserConfiguration(UnstartedApplication.class);

    @ParameterizedTest
    @CsvSource({"minimum-instances=2, 2", "minimum-instances=, 1", "minimum-centers=, 1"})
    void emptyValueCountsAsUnset(String setting, int minimum) {
        assertMinimum(application.withPropertyValues("dispatch.cluster." + setting), minimum);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dispatch.cluster.minimum-centers",
                "dispatch.cluster.minimumCenters",
                "DISPATCH_CLUSTER_MINIMUM_CENTERS",
                "DISPATCH_CLUSTER_MINIMUMCENTERS"
            })
    void settingOfCentersStopsTheStart(String name) {
        Map<String, Object> setting = Map.of(name, "2");
        PropertySource<?> source = name.contains(".")
                ? new MapPropertySource("file", setting)
                : new SystemEnvironmentPropertySource("test-systemEnvironment", setting);

        application
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(source))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessage(
                                "dispatch.cluster.minimum-centers=2: is a setting of dispatch centers; rename it to "
                                        + MINIMUM));
    }

    @ParameterizedTest
    @CsvSource({"backups, 1", "minimum-instances, 2"})
    void isolatedTestIgnoresTheMinimumOfTheApplication(String inTest, int minimum) {
        assertMinimum(
                application.withInitializer(context -> {
                    MutablePropertySources sources = context.getEnvironment().getPropertySources();
                    sources.addLast(new MapPropertySource("file", Map.of(MINIMUM, "3")));
                    sources.addFirst(new MapPropertySource(
                            "Inlined Test Properties", Map.of("dispatch.cluster." + inTest, "2")));
                }),
                minimum);
    }

    private static void assertMinimum(ApplicationContextRunner application, int minimum) {
        application.run(context -> assertThat(
                        UnstartedApplication.properties(context).cluster().minimumInstances())
                .isEqualTo(minimum));
    }
}
