package dev.dispatch.engine.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.node.ObjectNode;

/**
 * Carries the fields that a read did not consume over to the next state. It walks three trees: the <i>stored</i> JSON, what this version
 * has <i>known</i> of it, and the <i>next</i> state.
 */
final class UnknownFields {
    private final JsonTrees trees;
    private final Findings findings;

    UnknownFields(ObjectWriter writer, Findings findings) {
        this.trees = new JsonTrees(writer);
        this.findings = findings;
    }

    byte[] keep(byte[] stored, Object before, Object after) {
        JsonNode next = trees.of(after);
        keep(trees.parse(stored), trees.of(before), next);
        return trees.write(next);
    }

    private void keep(JsonNode stored, JsonNode known, JsonNode next) {
        if (stored.isObject() && known.isObject() && next instanceof ObjectNode target) {
            keepInObject(stored, known, target);
        } else if (stored.isArray() && known.isArray() && next.isArray()) {
            List<@Nullable JsonNode> origins = origins(stored, known);
            successors(known, next).forEach((former, place) -> {
                JsonNode origin = origins.get(former);
                if (origin != null) {
                    keep(origin, known.get(former), next.get(place));
                }
            });
        }
    }

    private void keepInObject(JsonNode stored, JsonNode known, ObjectNode next) {
        Set<String> kept = new HashSet<>(); // of several names of a property, the first is the fresh one
        for (Map.Entry<String, JsonNode> field : stored.properties()) {
            List<String> names = knownNames(field.getKey(), known);
            // Another subtype may mean something else by that name
            if (names.isEmpty()
                    && findings.isUnknown(field.getKey())
                    && Objects.equals(trees.typeOf(known), trees.typeOf(next))) {
                next.putIfAbsent(field.getKey(), field.getValue());
            }
            for (String name : names) {
                if (next.has(name) && kept.add(name)) {
                    keep(field.getValue(), known.get(name), next.get(name));
                }
            }
        }
    }

    /** The field itself, and the property of which it is an alias. In another class, both names can be properties. */
    private List<String> knownNames(String field, JsonNode known) {
        return Stream.concat(Stream.of(field), findings.namesOf(field).stream())
                .filter(name -> known.has(name)
                        && (!known.has(field) || known.get(field).equals(known.get(name))))
                .toList();
    }

    /** The stored element from which each known one was read. A set or a constructor may have changed their order. */
    private List<@Nullable JsonNode> origins(JsonNode stored, JsonNode known) {
        List<@Nullable JsonNode> origins = new ArrayList<>();
        TreeSet<Integer> free =
                new TreeSet<>(IntStream.range(0, stored.size()).boxed().toList());
        for (JsonNode element : known) {
            Integer best = null;
            int fewest = stored.size() == known.size() ? Integer.MAX_VALUE : 1;
            for (int place : free) {
                int differences = element.isContainer() ? differences(stored.get(place), element) : 0;
                if (differences < fewest) {
                    best = place;
                    fewest = differences;
                }
                if (fewest == 0) {
                    break;
                }
            }
            origins.add(best != null && free.remove(best) ? stored.get(best) : null);
        }
        return origins;
    }

    /** Counts the values that both trees have, but not alike. A changed format or a stale computed getter is such a value. */
    private int differences(JsonNode stored, JsonNode known) {
        int differences = 0;
        if (stored.isObject() && known.isObject()) {
            for (Map.Entry<String, JsonNode> field : stored.properties()) {
                String name =
                        knownNames(field.getKey(), known).stream().findFirst().orElse(null);
                if (name != null) {
                    differences += differences(field.getValue(), known.get(name));
                } else if (!findings.isUnknown(field.getKey())) {
                    differences++;
                }
            }
        } else if (stored.isArray() && known.isArray() && stored.size() == known.size()) {
            List<@Nullable JsonNode> origins = known.path(0).isContainer() ? origins(stored, known) : null;
            for (int place = 0; place < known.size(); place++) {
                JsonNode origin = origins == null ? stored.get(place) : origins.get(place);
                differences += origin == null ? 1 : differences(origin, known.get(place));
            }
        } else if (!stored.equals(known)) {
            differences++;
        }
        return differences;
    }

    /**
     * The next place of each former element. An element follows an equal one wherever that was. If the length is the same, a changed one
     * follows the element of its place, or in a set the only element that is gone.
     */
    private Map<Integer, Integer> successors(JsonNode known, JsonNode next) {
        Map<Integer, Integer> successors = new HashMap<>();
        Map<JsonNode, Deque<Integer>> places = new HashMap<>();
        List<Integer> moved = new ArrayList<>();
        for (int place = 0; place < Math.max(known.size(), next.size()); place++) {
            if (known.size() == next.size() && known.get(place).equals(next.get(place))) {
                successors.put(place, place);
                continue;
            }
            if (place < known.size()) {
                places.computeIfAbsent(known.get(place), element -> new ArrayDeque<>())
                        .add(place);
            }
            if (place < next.size()) {
                moved.add(place);
            }
        }
        List<Integer> changed = new ArrayList<>();
        for (int place : moved) {
            Integer former =
                    places.getOrDefault(next.get(place), new ArrayDeque<>()).poll();
            if (former != null) {
                successors.put(former, place);
            } else if (known.size() == next.size()) {
                changed.add(place);
            }
        }
        if (!trees.isSet(known)) {
            changed.forEach(place -> successors.putIfAbsent(place, place));
        } else if (changed.size() == 1) {
            places.values().forEach(gone -> gone.forEach(former -> successors.put(former, changed.get(0))));
        }
        return successors;
    }
}
