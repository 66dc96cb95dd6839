package dev.dispatch.center.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.Manifest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Compose files, without an engine. */
class ComposeTests {
    private final Manifest compose = Manifest.in(Path.of("docker-compose.yml")).get(0);

    @Test
    void composePassesOnEverySettingThatAContainerCanUse() {
        List<String> settings = new ArrayList<>(KubernetesTests.variables());

        // the image sets port and address, each center needs a city of its own, and the store is PostgreSQL
        settings.removeAll(List.of(
                "DISPATCH_INSTANCE_NAME",
                "DISPATCH_PORT",
                "DISPATCH_BIND_ADDRESS",
                "DISPATCH_STORE_TYPE",
                "DISPATCH_STORE_FILE"));
        // needs files in the container
        settings.remove("DISPATCH_CLUSTER_SSL_BUNDLE");
        // centers have their own name for it
        Collections.replaceAll(settings, "DISPATCH_CLUSTER_MINIMUM_INSTANCES", "DISPATCH_CLUSTER_MINIMUM_CENTERS");
        // only for applications
        settings.removeAll(List.of("DISPATCH_STORE_DATA_SOURCE", "DISPATCH_STORE_INITIALIZE_SCHEMA"));

        assertThat(compose.at("services.center.environment").propertyNames())
                .containsExactlyInAnyOrderElementsOf(settings);
    }

    @Test
    void composeNeedsBothPasswords() {
        assertThat(compose.text("services.center.environment.DISPATCH_PASSWORD"))
                .startsWith("${DISPATCH_PASSWORD:?");
        assertThat(compose.text("services.center.environment.DISPATCH_STORE_PASSWORD"))
                .startsWith("${DISPATCH_STORE_PASSWORD:?");
    }

    @ParameterizedTest
    @CsvSource({
        "docker-compose.yml, center, docs/center/operations.md",
        "examples/site-watch/compose.yaml, watch, docs/library/deploys.md"
    })
    void gracePeriodIsWhatTheManualAsksFor(Path file, String service, Path manual) {
        String period = Manifest.in(file).get(0).text("services." + service + ".stop_grace_period");

        assertThat(manual).content(UTF_8).contains("Allow " + period.replace("s", " s "));
    }

    @Test
    void portsArePublishedOnLoopbackOnly() {
        assertThat(compose.at("services.center.ports").valueStream())
                .hasSize(1)
                .allMatch(port -> port.asString().startsWith("127.0.0.1:"));
        assertThat(compose.at("services.postgres.ports").isMissingNode()).isTrue();
    }
}
