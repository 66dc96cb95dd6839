package dev.dispatch.engine.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.Conventions;
import org.springframework.web.servlet.function.RouterFunction;

/** The settings that a released version offered to applications keep their names and their defaults. */
class ReleasedSettingsTests {
    private static final String KIND = "dispatch.workers.devices.";

    /** The changelog names each of these. */
    private static final Map<String, String> CHANGED_DEFAULTS = Map.of("dispatch.store.acknowledge", "prefer-stored");

    private final WebApplicationContextRunner application =
            new WebApplicationContextRunner().withUserConfiguration(UnstartedApplication.class);

    @ParameterizedTest
    @CsvFileSource(
            resources = {"/released/35a3e0a/settings.txt", "/released/732c7881/settings.txt"},
            delimiter = '|',
            numLinesToSkip = 1)
    void releasedSettingKeepsNameAndDefault(String name, @Nullable String byDefault, String other) {
        application.run(context -> assertValue(context, name, CHANGED_DEFAULTS.getOrDefault(name, byDefault)));
        application.withPropertyValues(name + "=" + other).run(context -> assertValue(context, name, other));
    }

    @Test
    void formerDefaultCanStillBeChosen() {
        application
                .withPropertyValues("dispatch.store.acknowledge=memory")
                .run(context -> assertValue(context, "dispatch.store.acknowledge", "memory"));
    }

    @Test
    void clusterHasTheNameOfTheApplication() {
        application
                .withPropertyValues("spring.application.name=shop")
                .run(context -> assertValue(context, "dispatch.cluster.name", "shop"));
    }

    private static void assertValue(ApplicationContext context, String name, @Nullable String expected) {
        if (name.equals("dispatch.web.enabled")) {
            assertThat(context.getBeanNamesForType(RouterFunction.class).length > 0)
                    .hasToString(expected);
            return;
        }
        DirectFieldAccessor settings = new DirectFieldAccessor(
                name.startsWith(KIND)
                        ? UnstartedApplication.settings(context, "devices")
                        : UnstartedApplication.properties(context));
        String field =
                Conventions.attributeNameToPropertyName(name.replace(KIND, "").replace("dispatch.", ""));
        assertThat(settings.getPropertyValue(field))
                .isEqualTo(ApplicationConversionService.getSharedInstance()
                        .convert(expected, Objects.requireNonNull(settings.getPropertyTypeDescriptor(field))));
    }
}
