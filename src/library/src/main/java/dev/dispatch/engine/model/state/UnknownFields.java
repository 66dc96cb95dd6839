package dev.dispatch.engine.model.state;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.node.ObjectNode;

/**
 * Carries the fields that only another version of the application knows over to the next state. It walks three trees together:
 * <i>stored</i> is the former JSON, <i>known</i> is the former state as this version writes it, and <i>next</i> is the new state.
 */
final class UnknownFields {
    private final JsonTrees trees;
    private final ReadReport report;

    UnknownFields(ObjectWriter writer, ReadReport report) {
        this.trees = new JsonTrees(writer);
        this.report = report;
    }

    byte[] carryOver(byte[] stored, Object before, Object after) {
        JsonNode next = trees.of(after);
        carryOver(trees.parse(stored), trees.of(before), next);
        return trees.write(next);
    }

    private void carryOver(JsonNode stored, JsonNode known, JsonNode next) {
        if (stored.isObject() && known.isObject() && next instanceof ObjectNode target) {
            carryOverInObject(stored, known, target);
        } else if (stored.isArray() && known.isArray() && next.isArray()) {
            List<@Nullable JsonNode> origins = origins(stored, known);
            successors(known, next).forEach((former, index) -> {
                JsonNode origin = origins.get(former);
                if (origin != null) {
                    carryOver(origin, known.get(former), next.get(index));
                }
            });
        }
    }

    private void carryOverInObject(JsonNode stored, JsonNode known, ObjectNode next) {
        Set<String> kept = new HashSet<>(); // of several names of a property, the first is the fresh one
        for (Map.Entry<String, JsonNode> field : stored.properties()) {
            List<String> names = knownNames(field.getKey(), known);
            // Another subtype may mean something else by that name
            if (names.isEmpty()
                    && report.isUnknown(field.getKey())
                    && Objects.equals(trees.typeOf(known), trees.typeOf(next))) {
                next.putIfAbsent(field.getKey(), field.getValue());
            }
            for (String name : names) {
                if (next.has(name) && kept.add(name)) {
                    carryOver(field.getValue(), known.get(name), next.get(name));
                }
            }
        }
    }

    /** The field itself, and the property of which it is an alias. In another class, both names can be properties. */
    private List<String> knownNames(String field, JsonNode known) {
        return Stream.concat(Stream.of(field), report.namesOf(field).stream())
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
            for (int index : free) {
                int differences = element.isContainer() ? differences(stored.get(index), element) : 0;
                if (differences < fewest) {
                    best = index;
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

    /** Counts the values that differ between the two trees, for example because a format has changed or a computed getter is stale. */
    private int differences(JsonNode stored, JsonNode known) {
        int differences = 0;
        if (stored.isObject() && known.isObject()) {
            for (Map.Entry<String, JsonNode> field : stored.properties()) {
                String name =
                        knownNames(field.getKey(), known).stream().findFirst().orElse(null);
                if (name != null) {
                    differences += differences(field.getValue(), known.get(name));
                } else if (!report.isUnknown(field.getKey())) {
                    differences++;
                }
            }
        } else if (stored.isArray() && known.isArray() && stored.size() == known.size()) {
            List<@Nullable JsonNode> origins = known.path(0).isContainer() ? origins(stored, known) : null;
            for (int index = 0; index < known.size(); index++) {
                JsonNode origin = origins == null ? stored.get(index) : origins.get(index);
                differences += origin == null ? 1 : differences(origin, known.get(index));
            }
        } else if (!stored.equals(known)) {
            differences++;
        }
        return differences;
    }

    /** Maps the index of each former element of an array to its index in the next state. The surest signs of a match come first. */
    private Map<Integer, Integer> successors(JsonNode known, JsonNode next) {
        Map<Integer, Integer> successors = new HashMap<>();
        boolean keepsSize = known.size() == next.size();
        if (keepsSize) {
            match(known, next, successors, (array, index) -> List.of(index, array.get(index)));
        }
        match(known, next, successors, JsonNode::get);
        keyOf(known, next)
                .ifPresent(key -> match(
                        known,
                        next,
                        successors,
                        (array, index) -> array.get(index).path(key)));
        if (keepsSize && !trees.isSet(known)) {
            match(known, next, successors, (array, index) -> index);
        } else if (keepsSize && successors.size() == known.size() - 1) {
            match(known, next, successors, (array, index) -> "the only change of a set");
        }
        return successors;
    }

    /** Pairs the elements that have no partner yet, if their signs are equal. */
    private static void match(
            JsonNode known,
            JsonNode next,
            Map<Integer, Integer> successors,
            BiFunction<JsonNode, Integer, Object> sign) {
        Set<Integer> taken = new HashSet<>(successors.values());
        Map<Object, Deque<Integer>> free = IntStream.range(0, known.size())
                .filter(index -> !successors.containsKey(index))
                .boxed()
                .collect(groupingBy(index -> sign.apply(known, index), toCollection(ArrayDeque::new)));
        for (int index = 0; index < next.size(); index++) {
            Deque<Integer> formers = taken.contains(index) ? null : free.get(sign.apply(next, index));
            if (formers != null && !formers.isEmpty()) {
                successors.put(formers.remove(), index);
            }
        }
    }

    /**
     * The field that identifies the elements. It is {@code id}, or else shows that no element has moved, or else is the first text or other
     * id. A count or an amount would not do, because one element often gets the former value of another.
     */
    private static Optional<String> keyOf(JsonNode known, JsonNode next) {
        JsonNode first = known.path(0);
        List<String> unique = first.propertyNames().stream()
                .filter(name -> Set.copyOf(values(known, name)).size() == known.size()
                        && Set.copyOf(values(next, name)).size() == next.size())
                .toList();
        return Stream.<Predicate<String>>of(
                        "id"::equals,
                        name -> values(known, name).equals(values(next, name)),
                        name -> first.get(name).isString() || name.endsWith("Id") || name.endsWith("_id"))
                .flatMap(isKey -> unique.stream().filter(isKey))
                .findFirst();
    }

    private static List<JsonNode> values(JsonNode array, String field) {
        return array.valueStream().map(element -> element.path(field)).toList();
    }
}
