package dev.dispatch.center.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One YAML document, such as a Kubernetes object. */
record Manifest(JsonNode content) {
    private static final JsonMapper JSON = new JsonMapper();

    /** The stable API version of each kind. */
    private static final Map<String, String> VERSIONS = Map.of(
            "StatefulSet", "apps/v1",
            "Service", "v1",
            "PodDisruptionBudget", "policy/v1",
            "NetworkPolicy", "networking.k8s.io/v1");

    static List<Manifest> in(Path file) {
        try {
            return parse(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Manifest> parse(String yaml) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        Iterable<Object> documents = new Yaml(new SafeConstructor(options)).loadAll(yaml);
        return StreamSupport.stream(documents.spliterator(), false)
                .map(document -> new Manifest(JSON.valueToTree(document)))
                .toList();
    }

    /**
     * Checks that the object has only fields of its kind, and all required ones.
     *
     * @throws InvocationTargetException if it does not
     */
    void check() throws ReflectiveOperationException {
        assertThat(text("apiVersion")).as("version of %s", this).isEqualTo(VERSIONS.get(text("kind")));
        // by reflection: javac would warn of annotations of these classes that are not on the classpath
        Method schema = Class.forName("io.kubernetes.client.openapi.models.V1" + text("kind"))
                .getMethod("validateJsonElement", JsonElement.class);
        schema.invoke(null, JsonParser.parseString(content.toString()));
    }

    /** The value at a path such as {@code spec.ports.0.name}. */
    JsonNode at(String path) {
        return content.at("/" + path.replace('.', '/'));
    }

    String text(String path) {
        return at(path).asString();
    }

    /** The elements of a list, as objects that can be queried in turn. */
    List<Manifest> each(String path) {
        return at(path).valueStream().map(Manifest::new).toList();
    }
}
