package dev.dispatch.center.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.dispatch.testing.Manifest;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;

/** Validates objects against the models of the Kubernetes client. */
final class KubernetesSchema {
    /** The stable API version of each kind. */
    private static final Map<String, String> VERSIONS = Map.of(
            "Deployment", "apps/v1",
            "StatefulSet", "apps/v1",
            "Service", "v1",
            "PodDisruptionBudget", "policy/v1",
            "NetworkPolicy", "networking.k8s.io/v1");

    private KubernetesSchema() {}

    /**
     * Checks that the object has only fields of its kind, and all required ones.
     *
     * @throws InvocationTargetException if it does not
     */
    static void check(Manifest object) throws ReflectiveOperationException {
        String kind = object.text("kind");
        assertThat(object.text("apiVersion")).as("version of %s", object).isEqualTo(VERSIONS.get(kind));
        // by reflection: javac would warn of annotations of these classes that are not on the classpath
        Method schema = Class.forName("io.kubernetes.client.openapi.models.V1" + kind)
                .getMethod("validateJsonElement", JsonElement.class);
        schema.invoke(null, JsonParser.parseString(object.content().toString()));
    }
}
