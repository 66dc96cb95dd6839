package dev.dispatch.center.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.SettingNames;
import dev.dispatch.testing.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Static checks of the objects in {@code deploy/kubernetes}; no cluster is involved. */
class KubernetesTests {
    private static final Path FOLDER = Path.of("deploy", "kubernetes");

    private final Manifest centers = object("StatefulSet", "dispatch");
    private final Manifest center =
            centers.each("spec.template.spec.containers").get(0);

    static List<Manifest> objects() {
        return files().filter(file -> !file.endsWith("kustomization.yaml"))
                .flatMap(file -> Manifest.in(file).stream())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("objects")
    void objectsHaveOnlyFieldsOfTheirKind(Manifest object) throws ReflectiveOperationException {
        KubernetesSchema.check(object);
    }

    @Test
    void unknownFieldIsRejected() throws IOException {
        String good = Files.readString(FOLDER.resolve("centers.yaml"));

        Manifest bad = Manifest.parse(good.replace("topologyKey:", "key:")).get(0);

        assertThatThrownBy(() -> KubernetesSchema.check(bad)).hasRootCauseInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void kustomizationListsAllFiles() {
        Manifest kustomization =
                Manifest.in(FOLDER.resolve("kustomization.yaml")).get(0);

        assertThat(kustomization.content().propertyNames())
                .containsExactlyInAnyOrder("apiVersion", "kind", "resources");
        assertThat(kustomization.at("resources").valueStream().map(JsonNode::asString))
                .containsExactlyInAnyOrderElementsOf(
                        files().map(file -> file.getFileName().toString())
                                .filter(name -> !name.equals("kustomization.yaml"))
                                .toList());
    }

    @Test
    void selectorsMatchTheSamePods() {
        JsonNode label = new JsonMapper().valueToTree(Map.of("app.kubernetes.io/name", "dispatch"));

        assertThat(centers.at("spec.template.metadata.labels")).isEqualTo(label);
        assertThat(centers.at("spec.selector.matchLabels")).isEqualTo(label);
        assertThat(centers.at("spec.template.spec.topologySpreadConstraints.0.labelSelector.matchLabels"))
                .isEqualTo(label);
        assertThat(object("Service", "dispatch").at("spec.selector")).isEqualTo(label);
        assertThat(object("Service", "dispatch-cluster").at("spec.selector")).isEqualTo(label);
        assertThat(object("PodDisruptionBudget", "dispatch").at("spec.selector.matchLabels"))
                .isEqualTo(label);
        Manifest network = object("NetworkPolicy", "dispatch");
        assertThat(network.at("spec.podSelector.matchLabels")).isEqualTo(label);
        assertThat(network.at("spec.ingress.1.from.0.podSelector.matchLabels")).isEqualTo(label);
    }

    @Test
    void portsMatchTheImage() {
        assertThat(center.each("ports"))
                .extracting(port -> port.text("name") + " " + port.text("containerPort"))
                .containsExactly("http 4900", "cluster 5701");
        assertThat(object("Service", "dispatch").text("spec.ports.0.targetPort"))
                .isEqualTo("http");
        assertThat(object("Service", "dispatch-cluster").text("spec.ports.0.targetPort"))
                .isEqualTo("cluster");
        assertThat(object("NetworkPolicy", "dispatch").each("spec.ingress"))
                .extracting(rule -> rule.text("ports.0.port"))
                .containsExactly("http", "cluster");
    }

    @Test
    void headlessServicePublishesCentersThatAreNotReady() {
        Manifest service = object("Service", "dispatch-cluster");

        assertThat(service.text("spec.clusterIP")).isEqualTo("None");
        assertThat(service.at("spec.publishNotReadyAddresses").booleanValue()).isTrue();
        assertThat(centers.text("spec.serviceName")).isEqualTo("dispatch-cluster");
        assertThat(value("DISPATCH_CLUSTER_MEMBERS")).isEqualTo("dispatch-cluster");
        assertThat(value("DISPATCH_CLUSTER_DISCOVERY").toUpperCase(Locale.ROOT))
                .isEqualTo(DispatchProperties.Discovery.KUBERNETES.name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"startupProbe", "livenessProbe", "readinessProbe"})
    void probesUseAnAllowedHost(String probe) {
        assertThat(center.text(probe + ".httpGet.port")).isEqualTo("http");
        assertThat(center.at(probe + ".httpGet.httpHeaders"))
                .hasToString("[{\"name\":\"Host\",\"value\":\"localhost\"}]");
    }

    @Test
    void gracePeriodCoversGracefulShutdown() {
        int pause = Integer.parseInt(center.text("lifecycle.preStop.sleep.seconds"));

        assertThat(Integer.parseInt(centers.text("spec.template.spec.terminationGracePeriodSeconds")))
                .isGreaterThan(30 + pause);
    }

    /** Readiness tells when the backups are safe again, so the next center may stop. */
    @Test
    void rolloutsAndEvictionsTakeOneCenterAtATime() {
        Manifest budget = object("PodDisruptionBudget", "dispatch");

        assertThat(center.text("readinessProbe.httpGet.path")).isEqualTo("/readyz");
        assertThat(centers.at("spec.updateStrategy")).hasToString("{\"type\":\"RollingUpdate\"}");
        assertThat(budget.text("spec.maxUnavailable")).isEqualTo("1");
        assertThat(budget.text("spec.unhealthyPodEvictionPolicy")).isEqualTo("IfHealthyBudget");
    }

    /** A center that waits for backups is not ready, and must not be killed for that. */
    @ParameterizedTest
    @ValueSource(strings = {"startupProbe", "livenessProbe"})
    void probesThatKillDoNotWaitForReadiness(String probe) {
        assertThat(center.text(probe + ".httpGet.path")).isEqualTo("/livez");
    }

    @Test
    void podsRunWithLeastPrivileges() {
        assertThat(centers.at("spec.template.spec.automountServiceAccountToken"))
                .hasToString("false");
        assertThat(centers.at("spec.template.spec.securityContext.runAsNonRoot"))
                .hasToString("true");
        assertThat(center.at("securityContext"))
                .hasToString("{\"allowPrivilegeEscalation\":false,\"readOnlyRootFilesystem\":true,"
                        + "\"capabilities\":{\"drop\":[\"ALL\"]}}");
    }

    @Test
    void secretsHaveNoValueInTheFile() {
        assertThat(center.each("env"))
                .filteredOn(variable -> variable.at("valueFrom.secretKeyRef").isObject()
                        && variable.at("value").isMissingNode())
                .extracting(variable -> variable.text("name"))
                .contains("DISPATCH_PASSWORD", "DISPATCH_STORE_URL", "DISPATCH_STORE_USERNAME")
                .contains("DISPATCH_STORE_PASSWORD", "DISPATCH_MONITORING_TOKEN");
    }

    /** Kubernetes would add variables such as DISPATCH_PORT for the service. */
    @Test
    void onlyExistingSettingsAreUsed() {
        List<String> settings = new ArrayList<>(variables());
        // centers have their own name for it
        Collections.replaceAll(settings, "DISPATCH_STORE_TYPE", "DISPATCH_STORE");

        assertThat(centers.at("spec.template.spec.enableServiceLinks").booleanValue())
                .isFalse();
        assertThat(center.each("env"))
                .extracting(variable -> variable.text("name"))
                .isNotEmpty()
                .isSubsetOf(settings);
    }

    /** Names of all settings as environment variables. */
    static List<String> variables() {
        return Stream.of(DispatchProperties.class, CenterProperties.class)
                .flatMap(settings -> SettingNames.of(settings).stream())
                .map(name -> "dispatch." + name)
                .map(name -> name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"))
                .toList();
    }

    private String value(String variable) {
        return center.each("env").stream()
                .filter(each -> each.text("name").equals(variable))
                .map(each -> each.text("value"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No variable " + variable));
    }

    private static Manifest object(String kind, String name) {
        return objects().stream()
                .filter(object -> object.text("kind").equals(kind)
                        && object.text("metadata.name").equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No " + kind + " " + name));
    }

    private static Stream<Path> files() {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.toList().stream();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
