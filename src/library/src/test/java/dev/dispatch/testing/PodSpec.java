package dev.dispatch.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Translates the pod template of a Deployment or StatefulSet into options of {@code docker run}. */
public final class PodSpec {
    final Manifest pod;
    final Manifest container;
    final String image;
    private final Map<String, Map<String, String>> secrets;

    /**
     * Fails if the template has a field that this class would ignore by mistake.
     *
     * @param image replaces the image of the template
     * @param secrets the keys and values of each secret, by its name
     */
    public PodSpec(Manifest workload, String image, Map<String, Map<String, String>> secrets) {
        this.pod = new Manifest(workload.at("spec.template.spec"));
        this.container = pod.each("containers").get(0);
        this.image = image;
        this.secrets = secrets;

        assertThat(pod.each("containers")).hasSize(1);
        assertThat(pod.content().propertyNames())
                .isSubsetOf(
                        "containers",
                        "volumes",
                        "securityContext",
                        "terminationGracePeriodSeconds",
                        "automountServiceAccountToken",
                        "enableServiceLinks",
                        "topologySpreadConstraints");
        assertThat(pod.at("securityContext").propertyNames()).isSubsetOf("runAsNonRoot", "seccompProfile");
        assertThat(container.content().propertyNames())
                .isSubsetOf(
                        "name",
                        "image",
                        "imagePullPolicy",
                        "terminationMessagePolicy",
                        "ports",
                        "env",
                        "resources",
                        "startupProbe",
                        "livenessProbe",
                        "readinessProbe",
                        "lifecycle",
                        "securityContext",
                        "volumeMounts");
        assertThat(container.at("securityContext").propertyNames())
                .isSubsetOf("allowPrivilegeEscalation", "readOnlyRootFilesystem", "capabilities");
    }

    List<String> options() {
        // Kubernetes ignores the health check of an image, and allows no swap
        String memory = container.text("resources.limits.memory") + "B";
        List<String> options =
                new ArrayList<>(List.of("--no-healthcheck", "--memory=" + memory, "--memory-swap=" + memory));
        variables().forEach((name, value) -> options.add("--env=" + name + "=" + value));

        Manifest security = new Manifest(container.at("securityContext"));
        options.add("--read-only=" + security.at("readOnlyRootFilesystem").asBoolean(false));
        options.add("--security-opt=no-new-privileges:"
                + !security.at("allowPrivilegeEscalation").asBoolean(true));
        security.at("capabilities.drop").forEach(capability -> options.add("--cap-drop=" + capability.asString()));

        for (Manifest mount : container.each("volumeMounts")) {
            String size = named(pod.each("volumes"), mount.text("name")).text("emptyDir.sizeLimit");
            options.add("--tmpfs=%s:exec,size=%s".formatted(mount.text("mountPath"), size.replace("i", "")));
        }
        return options;
    }

    /** The number of a named port. */
    String port(String name) {
        return named(container.each("ports"), name).text("containerPort");
    }

    private Map<String, String> variables() {
        // Each pod gets these two, and Spring Boot changes defaults when it sees them
        Map<String, String> variables =
                new HashMap<>(Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "443"));
        container.each("env").forEach(variable -> variables.put(variable.text("name"), value(variable)));
        return variables;
    }

    /** Also demands optional secrets, so that a misspelled name or key fails. */
    private String value(Manifest variable) {
        if (variable.content().has("value")) {
            return variable.text("value");
        }
        String key = variable.text("valueFrom.secretKeyRef.key");
        return Objects.requireNonNull(
                secret(variable.text("valueFrom.secretKeyRef.name")).get(key), "No key " + key);
    }

    private Map<String, String> secret(String name) {
        return Objects.requireNonNull(secrets.get(name), "No secret " + name);
    }

    private static Manifest named(List<Manifest> list, String name) {
        return list.stream()
                .filter(each -> each.text("name").equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No " + name + " in " + list));
    }
}
