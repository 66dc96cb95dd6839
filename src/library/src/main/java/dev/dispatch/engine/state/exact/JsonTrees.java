package dev.dispatch.engine.state.exact;

import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.util.RawValue;

/** Trees that keep the text of each number, and remember the class that each object or array was written from. */
public final class JsonTrees {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final ObjectWriter writer;
    private final IdentityHashMap<JsonNode, Class<?>> types = new IdentityHashMap<>();

    public JsonTrees(ObjectWriter writer) {
        this.writer = writer;
    }

    public JsonNode of(Object state) {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        Map<JsonPointer, Class<?>> written = new HashMap<>();
        try (JsonGenerator generator = new Recording(writer.createGenerator(json), written)) {
            writer.writeValue(generator, state);
        }
        JsonNode tree = parse(json.toByteArray());
        written.forEach((path, type) -> types.put(tree.at(path), type));
        return tree;
    }

    public @Nullable Class<?> typeOf(JsonNode node) {
        return types.get(node);
    }

    public boolean isSet(JsonNode node) {
        return Set.class.isAssignableFrom(types.getOrDefault(node, Object.class));
    }

    public boolean isMap(JsonNode node) {
        return Map.class.isAssignableFrom(types.getOrDefault(node, Object.class));
    }

    /** The JSON of a value, but a string has no quotes. */
    public static String text(JsonNode node) {
        if (node instanceof POJONode holder && holder.getPojo() instanceof RawValue raw) {
            return raw.rawValue().toString();
        }
        return node.isString() ? node.stringValue() : node.isNull() ? "null" : node.toString();
    }

    /** Whether a tree has this text as a value or as a name, at any depth. */
    public static boolean mentions(JsonNode tree, String text) {
        return tree.isContainer()
                ? tree.has(text) || tree.valueStream().anyMatch(inner -> mentions(inner, text))
                : text(tree).equals(text);
    }

    /** A text that is equal for equal values, whatever the order of their maps and sets. */
    public String fingerprint(JsonNode node) {
        if (node.isObject()) {
            return node.propertyStream()
                    .map(field -> field.getKey() + ":" + fingerprint(field.getValue()))
                    .sorted()
                    .collect(Collectors.joining(",", "{", "}"));
        }
        if (node.isArray()) {
            Stream<String> elements = node.valueStream().map(this::fingerprint);
            return (isSet(node) ? elements.sorted() : elements).collect(Collectors.joining(",", "[", "]"));
        }
        return node.isString() ? text(node).length() + "'" + text(node) : text(node);
    }

    public JsonNode copy(JsonNode node) {
        JsonNode copy = node;
        if (node.isObject()) {
            ObjectNode object = NODES.objectNode();
            node.forEachEntry((name, value) -> object.set(name, copy(value)));
            copy = object;
        } else if (node.isArray()) {
            copy = NODES.arrayNode().addAll(node.valueStream().map(this::copy).toList());
        }
        types.computeIfAbsent(copy, any -> types.get(node));
        return copy;
    }

    public byte[] write(JsonNode tree) {
        return JsonMapper.shared().writeValueAsBytes(tree);
    }

    public static JsonNode parse(byte[] json) {
        try (JsonParser parser = JsonMapper.shared().createParser(json)) {
            parser.nextToken();
            return parse(parser);
        }
    }

    private static JsonNode parse(JsonParser json) {
        if (json.hasToken(JsonToken.START_OBJECT)) {
            ObjectNode object = NODES.objectNode();
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                json.nextToken();
                object.set(name, parse(json));
            }
            return object;
        }
        if (json.hasToken(JsonToken.START_ARRAY)) {
            ArrayNode array = NODES.arrayNode();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                array.add(parse(json));
            }
            return array;
        }
        if (json.hasToken(JsonToken.VALUE_NULL)) {
            return NODES.nullNode();
        }
        return json.hasToken(JsonToken.VALUE_STRING)
                ? NODES.stringNode(json.getString())
                : NODES.rawValueNode(new RawValue(json.getString()));
    }

    private static final class Recording extends JsonGeneratorDelegate {
        private final Map<JsonPointer, Class<?>> written;

        Recording(JsonGenerator json, Map<JsonPointer, Class<?>> written) {
            super(json, false);
            this.written = written;
        }

        @Override
        public JsonGenerator writeEndObject() {
            note();
            return super.writeEndObject();
        }

        @Override
        public JsonGenerator writeEndArray() {
            note();
            return super.writeEndArray();
        }

        private void note() {
            Object value = currentValue();
            if (value != null) {
                written.put(streamWriteContext().getParent().pathAsPointer(), value.getClass());
            }
        }
    }
}
