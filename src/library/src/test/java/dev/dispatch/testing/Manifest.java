package dev.dispatch.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One YAML or JSON document, such as a Kubernetes object. */
public record Manifest(JsonNode content) {
    private static final JsonMapper JSON = new JsonMapper();

    public static List<Manifest> in(Path file) {
        try {
            return parse(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static List<Manifest> parse(String yaml) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        Iterable<Object> documents = new Yaml(new SafeConstructor(options)).loadAll(yaml);
        return StreamSupport.stream(documents.spliterator(), false)
                .map(document -> new Manifest(JSON.valueToTree(document)))
                .toList();
    }

    /** The value at a path such as {@code spec.ports.0.name}. */
    public JsonNode at(String path) {
        return content.at("/" + path.replace('.', '/'));
    }

    public String text(String path) {
        return at(path).asString();
    }

    /** The elements of a list, as objects that can be queried in turn. */
    public List<Manifest> each(String path) {
        return at(path).valueStream().map(Manifest::new).toList();
    }
}
