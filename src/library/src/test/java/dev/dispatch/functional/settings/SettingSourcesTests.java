package dev.dispatch.functional.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.spring.UnstartedApplication;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.DispatchProperties.StoreType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.support.TestPropertySourceUtils;
import org.springframework.web.servlet.function.RouterFunction;

/** The engine reads a setting as the application does. */
class SettingSourcesTests {
    private static final String NAME = "dispatch.cluster.name";

    /** Spring Boot's order: each source overrides the later ones. */
    private static final List<String> SOURCES = List.of("test", "argument", "json", "system", "variable", "file");

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @ParameterizedTest
    @FieldSource("SOURCES")
    void sourcesHaveTheOrderOfSpringBoot(String first, @TempDir Path folder) throws IOException {
        Map<String, Object> variables = new HashMap<>();
        ConfigurableEnvironment environment = UnstartedApplication.environment(variables);
        Path file = Files.writeString(folder.resolve("application.properties"), NAME + "=file");
        List<String> arguments = new ArrayList<>(List.of("--spring.config.location=file:" + file));
        List<String> sources = SOURCES.subList(SOURCES.indexOf(first), SOURCES.size());
        if (sources.contains("argument")) {
            arguments.add("--" + NAME + "=argument");
        }
        if (sources.contains("json")) {
            variables.put("SPRING_APPLICATION_JSON", "{\"" + NAME + "\": \"json\"}");
        }
        if (sources.contains("system")) {
            environment
                    .getPropertySources()
                    .replace("systemProperties", new MapPropertySource("systemProperties", Map.of(NAME, "system")));
        }
        if (sources.contains("variable")) {
            variables.put("DISPATCH_CLUSTER_NAME", "variable");
        }
        SpringApplicationBuilder application = UnstartedApplication.in(dispatch).environment(environment);
        if (sources.contains("test")) {
            application.initializers(
                    context -> TestPropertySourceUtils.addInlinedPropertiesToEnvironment(context, NAME + "=test"));
        }

        assertThat(properties(application, arguments.toArray(String[]::new))
                        .cluster()
                        .name())
                .isEqualTo(first);
    }

    @Test
    void environmentPrefixApplies() {
        SpringApplicationBuilder application = UnstartedApplication.in(
                        dispatch, Map.of("SHOP_DISPATCH_CLUSTER_NAME", "shop", "DISPATCH_CLUSTER_BACKUPS", "3"))
                .environmentPrefix("shop");

        assertThat(properties(application).cluster())
                .returns("shop", DispatchProperties.Cluster::name)
                .returns(1, DispatchProperties.Cluster::backups);
    }

    @Test
    void placeholdersFollowTheSameOrder() {
        SpringApplicationBuilder application = UnstartedApplication.in(
                        dispatch, Map.of("SHOP_STAGE", "prod", "REGION", "eu"))
                .properties(NAME + "=${shop.stage}-${REGION}");

        assertThat(properties(application, "--shop.stage=staging").cluster().name())
                .isEqualTo("staging-eu");
    }

    @Test
    void emptyNameOfTheApplicationCountsAsUnset() {
        assertThat(properties(UnstartedApplication.in(dispatch), "--spring.application.name=")
                        .cluster()
                        .name())
                .isEqualTo("dev.dispatch.engine.spring");
    }

    /** A file of properties keeps the blanks at the end of a line. */
    @ParameterizedTest
    @CsvSource({"'SQLite ', SQLITE", "'application ', NONE"})
    void storeTypeMayHaveBlanks(String value, StoreType type) {
        assertThat(properties(UnstartedApplication.in(dispatch), "--dispatch.store.type=" + value)
                        .store()
                        .type())
                .isEqualTo(type);
    }

    @ParameterizedTest
    @CsvSource({
        "--logging.level.dev.example=warn, OFF",
        "--logging.level.com.hazelcast=warn, WARN",
        "--logging.level[com.hazelcast]=warn, WARN",
        "--logging.level.grid=warn, WARN"
    })
    void hazelcastIsSilentUnlessItsLoggerHasALevel(String argument, LogLevel level) {
        LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
        var before = logging.getLoggerConfiguration("com.hazelcast");
        logging.setLogLevel("com.hazelcast", null);
        try {
            properties(UnstartedApplication.in(dispatch), "--logging.group.grid=com.hazelcast", argument);

            assertThat(Objects.requireNonNull(logging.getLoggerConfiguration("com.hazelcast"))
                            .getConfiguredLevel())
                    .isEqualTo(level);
        } finally {
            logging.setLogLevel("com.hazelcast", before == null ? null : before.getConfiguredLevel());
        }
    }

    @ParameterizedTest
    @CsvSource({"'false ', 0", "off, 0", "no, 0", "0, 0", "on, 1", "'', 1"})
    void consoleFollowsEachSpellingOfABoolean(String value, int routers) {
        new WebApplicationContextRunner()
                .withUserConfiguration(UnstartedApplication.class)
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource("test", Map.of("dispatch.web.enabled", value))))
                .run(context -> assertThat(context.getBeanNamesForType(RouterFunction.class))
                        .hasSize(routers));
    }

    private static DispatchProperties properties(SpringApplicationBuilder builder, String... arguments) {
        ConfigurableApplicationContext application = builder.run(arguments);
        return UnstartedApplication.properties(application);
    }
}
