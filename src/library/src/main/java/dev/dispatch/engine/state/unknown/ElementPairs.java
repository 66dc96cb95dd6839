package dev.dispatch.engine.state.unknown;

import dev.dispatch.engine.state.exact.JsonTrees;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Pairs the elements of two arrays by their indexes. An element has at most one partner, and keeps its first one. */
final class ElementPairs {
    static final int NONE = -1;

    /** The name {@code id}, as the naming strategies spell it. */
    private static final List<String> ID = List.of("id", "Id", "ID");

    /** Can mean "no id yet": an empty text, 0, the nil UUID or a small negative number. */
    private static final Pattern PLACEHOLDER = Pattern.compile("[-0]*|-\\d{1,3}");

    private final JsonNode left;
    private final JsonNode right;
    private final int[] partners;
    private final BitSet taken = new BitSet();
    private final Map<String, Integer> leftIds;
    private final Map<String, Integer> rightIds;

    /** Begins with the pairs that have the same unique {@code id}. */
    ElementPairs(JsonNode left, JsonNode right) {
        this.left = left;
        this.right = right;
        this.partners = new int[left.size()];
        Arrays.fill(partners, NONE);
        this.rightIds = indexesById(right);
        this.leftIds = indexesById(left);
        leftIds.forEach((id, index) -> add(index, rightIds.getOrDefault(id, NONE)));
    }

    private static Map<String, Integer> indexesById(JsonNode array) {
        Map<String, Integer> indexes = new HashMap<>();
        for (int index = 0; index < array.size(); index++) {
            String id = idOf(array.get(index));
            if (id != null) {
                indexes.merge(id, index, (first, second) -> NONE);
            }
        }
        return indexes;
    }

    /**
     * Returns null if the element has no id, or only a placeholder. An own id never equals a wrapped one, because an
     * element with a single field only looks like a wrapper.
     */
    static @Nullable String idOf(JsonNode element) {
        JsonNode fields = fieldsOf(element);
        for (String name : ID) {
            if (fields.hasNonNull(name)) {
                String id = JsonTrees.text(fields.get(name));
                return PLACEHOLDER.matcher(id).matches() ? null : (element.has(name) ? "own:" : "wrapped:") + id;
            }
        }
        return null;
    }

    /** Looks through a wrapper, such as one that names the subtype. */
    static JsonNode fieldsOf(JsonNode element) {
        JsonNode inner = element;
        if (element.isObject() && element.size() == 1 && ID.stream().noneMatch(element::has)) {
            inner = element.iterator().next();
        } else if (element.size() == 2 && element.path(0).isString()) {
            inner = element.get(1);
        }
        return inner.isObject() ? inner : element;
    }

    /** Whether a left element has an {@code id} that no other left element has, and no right element. */
    boolean isGoneById(int index) {
        String id = idOf(left.get(index));
        return leftIds.getOrDefault(id, NONE) == index && !rightIds.containsKey(id);
    }

    /** The right partner of a left element, or {@link #NONE}. */
    int partnerOf(int index) {
        return partners[index];
    }

    int[] unpairedLeft() {
        return IntStream.range(0, left.size())
                .filter(index -> partners[index] == NONE)
                .toArray();
    }

    int[] unpairedRight() {
        return IntStream.range(0, right.size())
                .filter(index -> !taken.get(index))
                .toArray();
    }

    /** Does nothing if an index is {@link #NONE} or has a partner. */
    void add(int leftIndex, int rightIndex) {
        if (leftIndex != NONE && rightIndex != NONE && partners[leftIndex] == NONE && !taken.get(rightIndex)) {
            partners[leftIndex] = rightIndex;
            taken.set(rightIndex);
        }
    }

    /** Pairs elements with equal fingerprints, in their order. */
    void addEqual(IntFunction<String> leftFingerprint, IntFunction<String> rightFingerprint) {
        Map<String, Deque<Integer>> free = new HashMap<>();
        for (int index : unpairedLeft()) {
            free.computeIfAbsent(leftFingerprint.apply(index), any -> new ArrayDeque<>(1))
                    .add(index);
        }
        for (int index : unpairedRight()) {
            Deque<Integer> equal = free.get(rightFingerprint.apply(index));
            if (equal != null && !equal.isEmpty()) {
                add(equal.remove(), index);
            }
        }
    }
}
