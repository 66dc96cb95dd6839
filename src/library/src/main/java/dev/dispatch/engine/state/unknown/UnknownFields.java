package dev.dispatch.engine.state.unknown;

import dev.dispatch.engine.state.exact.JsonTrees;
import dev.dispatch.engine.state.exact.ReadReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Carries over to the next state what only another version of the application knows: its fields, and the values that
 * this version reads as a default. It walks three trees together: <i>stored</i> is the former JSON, <i>known</i> is the
 * former state as this version writes it, and <i>next</i> is the new state.
 */
public final class UnknownFields {
    private final JsonTrees trees;
    private final ReadReport report;
    private int restoredValues;
    private @Nullable String lost;

    public UnknownFields(ObjectWriter writer, ReadReport report) {
        this.trees = new JsonTrees(writer);
        this.report = report;
    }

    public byte[] carryOver(byte[] stored, Object before, Object after) {
        return trees.write(carryOver(JsonTrees.parse(stored), trees.of(before), trees.of(after)));
    }

    /** A field or constant that was dropped because its element could not be recognized; null if there is none. */
    public @Nullable String lost() {
        return lost;
    }

    /** Returns what to write in the place of {@code next}, which it may change. */
    private JsonNode carryOver(JsonNode stored, JsonNode known, JsonNode next) {
        if (stored.isObject() && known.isObject() && next instanceof ObjectNode target) {
            carryOverInObject(stored, known, target);
        } else if (stored.isArray() && known.isArray() && next instanceof ArrayNode target && !stored.equals(known)) {
            carryOverInArray(stored, known, target);
        } else if (report.isReadAsDefault(stored, known) && known.equals(next)) {
            restoredValues++;
            return stored;
        }
        return next;
    }

    private void carryOverInObject(JsonNode stored, JsonNode known, ObjectNode next) {
        // Another subtype may mean something else by a name
        boolean isSameType = Objects.equals(trees.typeOf(known), trees.typeOf(next));
        if (report.hasDefaults() && trees.isMap(known) && trees.isMap(next)) {
            carryOverInMap(stored, known, next);
            return;
        }
        Set<String> kept = new HashSet<>(); // of several names of a property, the first is the fresh one
        for (Map.Entry<String, JsonNode> field : stored.properties()) {
            List<String> names = knownNames(field.getKey(), known);
            if (names.isEmpty() && report.isUnknown(field.getKey()) && isSameType) {
                next.putIfAbsent(field.getKey(), field.getValue());
            }
            for (String name : names) {
                if (next.has(name)
                        && kept.add(name)
                        && (isSameType || field.getValue().isContainer())) {
                    next.set(name, carryOver(field.getValue(), known.get(name), next.get(name)));
                }
            }
        }
    }

    /**
     * Restores the keys that were read as a default. Of several such keys, the map has seen only the last one's value.
     */
    private void carryOverInMap(JsonNode stored, JsonNode known, ObjectNode next) {
        Map<String, List<String>> storedKeys = new HashMap<>();
        for (String key : stored.propertyNames()) {
            Stream.concat(Stream.of(key), report.defaultsOf(key).stream())
                    .filter(known::has)
                    .findFirst()
                    .ifPresent(read -> storedKeys
                            .computeIfAbsent(read, any -> new ArrayList<>())
                            .add(key));
        }
        Map<String, JsonNode> entries = new LinkedHashMap<>();
        next.forEachEntry((key, value) -> {
            List<String> keys = storedKeys.get(key);
            if (keys == null) {
                entries.put(key, value);
            } else {
                keys.forEach(each -> entries.put(each, stored.get(each)));
                String last = keys.get(keys.size() - 1);
                entries.put(last, carryOver(stored.get(last), known.get(key), value));
            }
        });
        next.removeAll().setAll(entries);
    }

    /** The field itself, and the property of which it is an alias. In another class, both names can be properties. */
    private List<String> knownNames(String field, JsonNode known) {
        return Stream.concat(Stream.of(field), report.namesOf(field).stream())
                .filter(name -> known.has(name)
                        && (!known.has(field) || known.get(field).equals(known.get(name))))
                .toList();
    }

    private void carryOverInArray(JsonNode stored, JsonNode known, ArrayNode next) {
        ElementOrigins allOrigins = new ElementOrigins(stored, known, trees, report);
        ElementSuccessors successors = new ElementSuccessors(known, next, trees);
        for (int former = 0; former < known.size(); former++) {
            List<JsonNode> origins = allOrigins.of(former);
            int index = successors.of(former);
            if (origins.isEmpty()) {
                continue;
            }
            if (index != ElementPairs.NONE) {
                List<JsonNode> elements = carryOverFromEach(origins, known.get(former), next.get(index));
                next.set(index, elements.get(0));
                next.addAll(elements.subList(1, elements.size()));
            } else if (lost == null && known.get(former).isContainer() && successors.isDoubtful(former)) {
                lost = findUnknown(origins.get(0), known.get(former));
            }
        }
    }

    /** A set merges elements whose constants are read as the same default. This method separates them again. */
    private List<JsonNode> carryOverFromEach(List<JsonNode> origins, JsonNode known, JsonNode next) {
        if (origins.size() == 1) {
            return List.of(carryOver(origins.get(0), known, next));
        }
        Map<String, JsonNode> parts = new LinkedHashMap<>();
        for (JsonNode origin : origins) {
            int restoredBefore = restoredValues;
            JsonNode part = carryOver(origin, known, trees.copy(next));
            parts.putIfAbsent(restoredValues > restoredBefore ? part.toString() : "", part);
        }
        return List.copyOf(parts.values());
    }

    private @Nullable String findUnknown(JsonNode stored, JsonNode known) {
        String found = report.isReadAsDefault(stored, known) ? JsonTrees.text(stored) : null;
        for (String name : stored.propertyNames()) {
            if (found == null) {
                found = report.isUnknown(name) && !known.has(name)
                        ? name
                        : findUnknown(stored.get(name), known.path(name));
            }
        }
        for (int index = 0; found == null && stored.has(index); index++) {
            found = findUnknown(stored.get(index), known.path(index));
        }
        return found;
    }
}
