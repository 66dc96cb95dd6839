package dev.dispatch.engine.state.unknown;

import static dev.dispatch.engine.state.unknown.ElementPairs.NONE;

import dev.dispatch.engine.state.exact.JsonTrees;
import dev.dispatch.engine.state.exact.ReadReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Finds the stored elements from which each element of a collection was read, in linear time. A set or a constructor
 * may have reordered, merged or dropped them.
 *
 * <p>It compares <i>leaves</i>, which are single values with their paths. Only the leaves that both arrays have count.
 * So unknown fields, new fields and changed formats do not disturb it.
 */
final class ElementOrigins {
    private final JsonNode stored;
    private final JsonTrees trees;
    private final ReadReport report;
    private final ElementPairs pairs;

    /** The stored elements that a set has merged into each known one, because they were read as the same default. */
    private final Map<Integer, List<JsonNode>> merged = new HashMap<>();

    private final Set<String> pathsOfSets = new HashSet<>();
    private final Map<String, Integer> knownCounts = new HashMap<>();
    private final Map<String, Integer> storedCounts = new HashMap<>();

    ElementOrigins(JsonNode stored, JsonNode known, JsonTrees trees, ReadReport report) {
        this.stored = stored;
        this.trees = trees;
        this.report = report;
        this.pairs = new ElementPairs(known, stored);
        if (pairs.unpairedRight().length > 0) {
            pairByLeaves(known);
        }
    }

    /** Empty if a constructor has added the element. */
    List<JsonNode> of(int index) {
        List<JsonNode> origins = new ArrayList<>(merged.getOrDefault(index, List.of()));
        if (pairs.partnerOf(index) != NONE) {
            origins.add(0, stored.get(pairs.partnerOf(index)));
        }
        return origins;
    }

    /** The stored elements that may have become an element without an origin. */
    List<JsonNode> unrecognized() {
        return pairs.unpairedLeft().length == 0
                ? List.of()
                : IntStream.of(pairs.unpairedRight()).mapToObj(stored::get).toList();
    }

    private void pairByLeaves(JsonNode known) {
        List<List<String>> knownLeaves = leaves(known, knownCounts);
        List<List<String>> storedLeaves = leaves(stored, storedCounts);
        boolean keepsSize = known.size() == stored.size();
        IntFunction<String> ofKnown = index -> fingerprint(knownLeaves.get(index), keepsSize);
        IntFunction<String> ofStored = index -> fingerprint(storedLeaves.get(index), keepsSize);
        pairs.addEqual(ofKnown, ofStored);
        pairByUniqueLeaf(knownLeaves, storedLeaves);
        if (!keepsSize && trees.isSet(known) && report.hasDefaults()) {
            Map<String, Integer> indexes = new HashMap<>();
            IntStream.range(0, known.size()).forEach(index -> indexes.put(ofKnown.apply(index), index));
            for (int index : pairs.unpairedRight()) {
                merged.computeIfAbsent(indexes.getOrDefault(ofStored.apply(index), NONE), any -> new ArrayList<>())
                        .add(stored.get(index));
            }
        }
    }

    private void pairByUniqueLeaf(List<List<String>> knownLeaves, List<List<String>> storedLeaves) {
        Map<String, Integer> owners = new HashMap<>();
        for (int index : pairs.unpairedRight()) {
            storedLeaves.get(index).forEach(leaf -> owners.merge(leaf, index, (first, second) -> NONE));
        }
        for (int index : pairs.unpairedLeft()) {
            knownLeaves.get(index).stream()
                    .filter(leaf -> knownCounts.getOrDefault(leaf, 0) == 1)
                    .forEach(leaf -> pairs.add(index, owners.getOrDefault(leaf, NONE)));
        }
    }

    /**
     * Joins the leaves that both arrays have. With equal sizes, their counts must match too, because a getter may be
     * stale.
     */
    private String fingerprint(List<String> leaves, boolean keepsSize) {
        return leaves.stream()
                .filter(leaf -> keepsSize
                        ? Objects.equals(knownCounts.get(leaf), storedCounts.get(leaf))
                        : knownCounts.containsKey(leaf) && storedCounts.containsKey(leaf))
                .sorted()
                .collect(Collectors.joining("\0"));
    }

    private List<List<String>> leaves(JsonNode array, Map<String, Integer> counts) {
        List<List<String>> all = new ArrayList<>();
        for (JsonNode element : array) {
            List<String> leaves = new ArrayList<>();
            collect("", element, leaves);
            all.add(leaves);
        }
        all.forEach(leaves -> leaves.forEach(leaf -> counts.merge(leaf, 1, Integer::sum)));
        return all;
    }

    private void collect(String path, JsonNode node, List<String> leaves) {
        if (node.isObject()) {
            node.forEachEntry((name, value) -> collect(path + "/" + name, value, leaves));
        } else if (node.isArray() && !node.isEmpty()) {
            if (trees.isSet(node)) {
                pathsOfSets.add(path);
            }
            for (int index = 0; index < node.size(); index++) {
                collect(path + "/" + (pathsOfSets.contains(path) ? "" : index), node.get(index), leaves);
            }
        } else {
            String text = JsonTrees.text(node);
            String leaf = path + "=" + text;
            for (String written : report.defaultsOf(text)) {
                if (!knownCounts.containsKey(leaf) && knownCounts.containsKey(path + "=" + written)) {
                    leaf = path + "=" + written;
                }
            }
            leaves.add(leaf);
        }
    }
}
