package dev.dispatch.engine.model.state;

import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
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
import tools.jackson.databind.util.RawValue;

/** Trees that keep the text of each number, and remember the class that each object or array was written from. */
final class JsonTrees {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final ObjectWriter writer;
    private final IdentityHashMap<JsonNode, Class<?>> types = new IdentityHashMap<>();

    JsonTrees(ObjectWriter writer) {
        this.writer = writer;
    }

    JsonNode of(Object state) {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        Map<JsonPointer, Class<?>> written = new HashMap<>();
        try (JsonGenerator generator = new Recording(writer.createGenerator(json), written)) {
            writer.writeValue(generator, state);
        }
        JsonNode tree = parse(json.toByteArray());
        written.forEach((path, type) -> types.put(tree.at(path), type));
        return tree;
    }

    @Nullable
    Class<?> typeOf(JsonNode node) {
        return types.get(node);
    }

    boolean isSet(JsonNode node) {
        return Set.class.isAssignableFrom(types.getOrDefault(node, Object.class));
    }

    byte[] write(JsonNode tree) {
        return JsonMapper.shared().writeValueAsBytes(tree);
    }

    JsonNode parse(byte[] json) {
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
