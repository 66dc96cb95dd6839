package dev.dispatch.center.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.Manifest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Static checks of the Kubernetes objects of the example; no cluster is involved. */
class ExampleManifestsTests {
    private final List<Manifest> objects = Manifest.in(Path.of("examples/site-watch/kubernetes.yaml"));
    private final Manifest deployment = objects.get(0);
    private final Manifest service = objects.get(1);
    private final Manifest budget = objects.get(2);
    private final Manifest container =
            deployment.each("spec.template.spec.containers").get(0);

    @Test
    void objectsHaveOnlyFieldsOfTheirKind() throws ReflectiveOperationException {
        for (Manifest object : objects) {
            KubernetesSchema.check(object);
        }
    }

    @Test
    void selectorsMatchTheSamePods() {
        assertThat(List.of(
                        deployment.at("spec.selector.matchLabels"),
                        service.at("spec.selector"),
                        budget.at("spec.selector.matchLabels")))
                .containsOnly(deployment.at("spec.template.metadata.labels"));
    }

    /** An instance that waits for the others is not ready, and must not be killed for that. */
    @Test
    void onlyTheProbeThatDoesNotKillAsksForReadiness() {
        assertThat(List.of("startupProbe", "livenessProbe", "readinessProbe"))
                .map(probe -> container.text(probe + ".httpGet.path"))
                .containsExactly(
                        "/actuator/health/liveness", "/actuator/health/liveness", "/actuator/health/readiness");
    }

    @Test
    void podsAreNeitherThrottledNorRoot() {
        assertThat(container.at("resources.limits").propertyNames()).containsExactly("memory");
        assertThat(deployment.at("spec.template.spec.securityContext.runAsNonRoot"))
                .hasToString("true");
    }
}
