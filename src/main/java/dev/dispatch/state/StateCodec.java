package dev.dispatch.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes the states of a kind as JSON. Fields that only another version of the application knows stay as they are. */
public final class StateCodec<S> {
    /**
     * A decoded state.
     *
     * @param hasUnknown whether the JSON has fields that the type lacks
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Decoded<S>(S state, byte[] json, boolean hasUnknown) {}

    private final ObjectMapper mapper;
    private final ObjectReader reader;
    private final ObjectWriter writer;

    public StateCodec(ObjectMapper mapper, JavaType type) {
        this.mapper = mapper;
        this.reader = mapper.readerFor(type)
                .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                // A field that only this version knows begins as null, 0 or false
                .without(
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
        this.writer = mapper.writerFor(type);
    }

    public byte[] write(S state) {
        return writer.writeValueAsBytes(state);
    }

    /** Throws an {@link IllegalStateException} if the JSON does not fit the type, such as with a new constant of an enum. */
    public Decoded<S> read(byte[] json) {
        try {
            try {
                return new Decoded<>(reader.readValue(json), json, false);
            } catch (UnrecognizedPropertyException e) {
                return new Decoded<>(
                        reader.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                                .readValue(json),
                        json,
                        true);
            }
        } catch (JacksonException e) {
            throw new IllegalStateException(
                    "Cannot read the state as %s: %s"
                            .formatted(reader.getValueType().getRawClass().getSimpleName(), e.getOriginalMessage()),
                    e);
        }
    }

    /** Returns why the JSON is a state in another spelling, or null if it is not. */
    public @Nullable String misspelling(byte[] json) {
        return null;
    }

    /** Writes the state that follows another one. */
    public byte[] write(S state, Decoded<S> before) {
        byte[] json = write(state);
        if (!before.hasUnknown()) {
            return json;
        }
        JsonNode next = mapper.readTree(json);
        keepUnknown(mapper.readTree(before.json()), mapper.readTree(write(before.state())), next);
        return mapper.writeValueAsBytes(next);
    }

    /** Copies the fields that are in {@code stored}, but not in {@code known}. */
    private static void keepUnknown(JsonNode stored, JsonNode known, JsonNode next) {
        if (known.isObject() && next instanceof ObjectNode target) {
            for (Map.Entry<String, JsonNode> field : stored.properties()) {
                JsonNode same = known.get(field.getKey());
                if (same == null) {
                    target.set(field.getKey(), field.getValue());
                } else if (target.has(field.getKey())) {
                    keepUnknown(field.getValue(), same, target.get(field.getKey()));
                }
            }
        } else if (known.isArray() && known.size() == stored.size() && next instanceof ArrayNode target) {
            keepInElements(stored, known, target);
        }
    }

    /** An element follows an equal one wherever that was. A changed one follows the element of its place, if the length is the same. */
    private static void keepInElements(JsonNode stored, JsonNode known, ArrayNode next) {
        Map<JsonNode, Queue<Integer>> places = new HashMap<>();
        for (int place = 0; place < known.size(); place++) {
            places.computeIfAbsent(known.get(place), element -> new ArrayDeque<>())
                    .add(place);
        }
        List<Integer> changed = new ArrayList<>();
        for (int place = 0; place < next.size(); place++) {
            Integer former =
                    places.getOrDefault(next.get(place), new ArrayDeque<>()).poll();
            if (former != null) {
                next.set(place, stored.get(former));
            } else if (next.size() == known.size()) {
                changed.add(place);
            }
        }
        changed.stream()
                .filter(place -> places.getOrDefault(known.get(place), new ArrayDeque<>())
                        .contains(place))
                .forEach(place -> keepUnknown(stored.get(place), known.get(place), next.get(place)));
    }
}
