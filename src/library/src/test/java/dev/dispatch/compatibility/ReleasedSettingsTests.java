package dev.dispatch.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.console.Authorities;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.engine.spring.UnstartedApplication;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Recurring;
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

/** The settings that the last release has documented for applications keep their names and their defaults. */
@Slow
class ReleasedSettingsTests {
    private static final String KIND = "dispatch.workers.devices.";
    private static final String ALL_JOBS = "dispatch.workers.recurring.";
    private static final String ONE_JOB = "dispatch.recurring.report.";

    static class Jobs {
        @Recurring(name = "report", every = "24h")
        void report() {}
    }

    private final WebApplicationContextRunner application =
            new WebApplicationContextRunner().withUserConfiguration(UnstartedApplication.class, Jobs.class);

    @ParameterizedTest
    @CsvFileSource(resources = Baseline.FOLDER + "settings.txt", delimiter = '|', numLinesToSkip = 1)
    void releasedSettingKeepsNameAndDefault(String name, @Nullable String byDefault, String other) {
        application.run(context -> assertValue(context, name, byDefault));
        application.withPropertyValues(name + "=" + other).run(context -> assertValue(context, name, other));
    }

    @Test
    void clusterHasTheNameOfTheApplication() {
        application
                .withPropertyValues("spring.application.name=shop")
                .run(context -> assertValue(context, "dispatch.cluster.name", "shop"));
    }

    private static void assertValue(ApplicationContext context, String name, @Nullable String expected) {
        switch (name) {
            case "dispatch.enabled" ->
                assertThat(EngineInternals.hasEngine(context)).hasToString(expected);
            case "dispatch.caller-only" ->
                assertThat(EngineInternals.isCallerOnly(context)).hasToString(expected);
            case "dispatch.web.enabled" ->
                assertThat(hasBean(context, RouterFunction.class)).hasToString(expected);
            case "dispatch.web.path" ->
                assertThat(EngineInternals.consoleSetting("path", context.getEnvironment()))
                        .isEqualTo(expected);
            case "dispatch.web.trace-url" ->
                assertThat(EngineInternals.consoleSetting("traceUrl", context.getEnvironment()))
                        .isEqualTo(expected);
            case "dispatch.web.role", "dispatch.web.read-only-role", "dispatch.web.authority", "dispatch.web.local" ->
                assertField(
                        Objects.requireNonNull(EngineInternals.consoleSetting(
                                "access", context.getEnvironment(), new Authorities(context))),
                        name.replace("dispatch.web.", ""),
                        expected);
            case "dispatch.recurring-kind" -> assertThat(jobs(context).name()).isEqualTo(expected);
            default -> assertBoundValue(context, name, expected);
        }
    }

    private static void assertBoundValue(ApplicationContext context, String name, @Nullable String expected) {
        if (name.startsWith(KIND)) {
            assertField(UnstartedApplication.settings(context, "devices"), name.replace(KIND, ""), expected);
        } else if (name.startsWith(ALL_JOBS) || name.startsWith(ONE_JOB)) {
            assertField(jobs(context).settingsOf("report"), name.substring(name.lastIndexOf('.') + 1), expected);
        } else {
            assertField(UnstartedApplication.properties(context), name.replace("dispatch.", ""), expected);
        }
    }

    private static boolean hasBean(ApplicationContext context, Class<?> type) {
        return context.getBeanNamesForType(type).length > 0;
    }

    private static WorkerKind<?> jobs(ApplicationContext context) {
        return EngineInternals.kinds(context).values().stream()
                .filter(client -> client.kind().isRecurring())
                .findAny()
                .orElseThrow()
                .kind();
    }

    private static void assertField(Object bound, String name, @Nullable String expected) {
        DirectFieldAccessor settings = new DirectFieldAccessor(bound);
        String field = Conventions.attributeNameToPropertyName(name);
        assertThat(settings.getPropertyValue(field))
                .isEqualTo(ApplicationConversionService.getSharedInstance()
                        .convert(expected, Objects.requireNonNull(settings.getPropertyTypeDescriptor(field))));
    }
}
