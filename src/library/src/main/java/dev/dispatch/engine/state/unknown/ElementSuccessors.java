package dev.dispatch.engine.state.unknown;

import static dev.dispatch.engine.state.unknown.ElementPairs.NONE;

import dev.dispatch.engine.state.exact.JsonTrees;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds what has become of each element of a collection in the next state, in linear time. The surest signs come first:
 *
 * <ol>
 *   <li>The same {@code id}. No later sign pairs different ids, unless the former one was a placeholder.
 *   <li>The element is unchanged, or nothing in its list has changed but the field {@code status}.
 *   <li>The same key, which is a unique field such as {@code sku}, {@code orderId} or {@code code}; see
 *       {@link #findKey}.
 *   <li>The same position, if a list keeps its size and no paired element has moved.
 *   <li>Otherwise the same unique text. That is weak, because a status can pass from one element to another. Counts and
 *       amounts do so even more often, and never show a move.
 *   <li>The only change of a set.
 * </ol>
 *
 * <p>An element has no successor if its key may have passed to a new element; see {@link #pairByKey}.
 *
 * <p><b>These rules are frozen.</b> A list without a key stays a guess, because different edits give the same JSON. For
 * example, two elements that swap a text look like two elements that swap places and change their other fields. A rule
 * that mends one such edit breaks the other, so the remedy is an {@code id}.
 */
final class ElementSuccessors {
    private static final String STATUS = "status";
    private static final Pattern KEY = Pattern.compile(".*Id|(?i:name|title|email|url|uuid|key|.*[-_.]id)");
    private static final Pattern STATUS_NAME =
            Pattern.compile(".*(Status|State|Stage|Phase)|(?i:(.*[-_.])?(status|state|stage|phase))");
    private static final Pattern STATUS_VALUE =
            Pattern.compile("(?i)new|open|pending|waiting|active|running|done|completed|failed");

    /** Bounds the time for elements with very many fields, such as maps. */
    private static final int MAX_TEXTS = 8;

    /** A field whose values are unique in both arrays, with the former and the next index of each value that stays. */
    private record UniqueField(String name, boolean isText, boolean isStatus, Map<Integer, Integer> indexes) {
        boolean hasKeyName() {
            return KEY.matcher(name).matches();
        }

        boolean isSku() {
            return name.equalsIgnoreCase("sku");
        }
    }

    private final JsonNode known;
    private final JsonNode next;
    private final boolean isSet;
    private final ElementPairs pairs;

    /** The former elements whose partner may be another element. They stay paired, so that no weaker sign applies. */
    private final BitSet disputed = new BitSet();

    /** The ids of the next elements without a partner, with null for those that have none. */
    private final Set<@Nullable String> unpairedIds = new HashSet<>();

    ElementSuccessors(JsonNode known, JsonNode next, JsonTrees trees) {
        this.known = known;
        this.next = next;
        this.isSet = trees.isSet(known);
        this.pairs = new ElementPairs(known, next);
        if (known.size() == next.size()) {
            boolean keepsOrder = !isSet && IntStream.range(0, known.size()).allMatch(this::isEqualExceptForStatus);
            // Of several equal elements, each stays in its place
            IntStream.of(pairs.unpairedLeft())
                    .filter(index -> keepsOrder || known.get(index).equals(next.get(index)))
                    .forEach(index -> pairs.add(index, index));
        }
        pairs.addEqual(index -> trees.fingerprint(known.get(index)), index -> trees.fingerprint(next.get(index)));
        if (pairs.unpairedLeft().length > 0 && pairs.unpairedRight().length > 0) {
            pairChanged();
        }
        IntStream.of(pairs.unpairedRight()).forEach(index -> unpairedIds.add(ElementPairs.idOf(next.get(index))));
    }

    /** The next index of a former element, or {@link ElementPairs#NONE}. */
    int of(int former) {
        return disputed.get(former) ? NONE : pairs.partnerOf(former);
    }

    /** Whether an element without a successor may have been changed instead of removed. */
    boolean isDoubtful(int former) {
        String id = ElementPairs.idOf(known.get(former));
        return disputed.get(former)
                || ((id == null || ElementPairs.isPlaceholder(id)) ? !unpairedIds.isEmpty() : unpairedIds.contains(id));
    }

    /** If a status passes to the next step, that step can look like the former one in a new position. */
    private boolean isEqualExceptForStatus(int index) {
        JsonNode before = known.get(index);
        JsonNode after = next.get(index);
        return before.has(STATUS) && after.has(STATUS) && isEqualExcept(STATUS::equals, before, after);
    }

    private static boolean isEqualExcept(Predicate<String> isIgnored, JsonNode before, JsonNode after) {
        return before.size() == after.size()
                && before.propertyNames().stream()
                        .allMatch(
                                name -> isIgnored.test(name) || before.get(name).equals(after.path(name)));
    }

    private void pairChanged() {
        List<UniqueField> fields = uniqueFields();
        UniqueField firstKey = findKey(fields);
        boolean isSure = firstKey != null && (firstKey.isSku() || staysInPlace(firstKey));
        UniqueField key = isSure ? firstKey : findBetterText(fields, firstKey);
        if (key != null) {
            pairByKey(key, firstKey == null ? key : firstKey);
        }
        boolean keepsSize = known.size() == next.size();
        if (keepsSize
                && !isSet
                && IntStream.range(0, known.size())
                        .allMatch(index -> pairs.partnerOf(index) == NONE || pairs.partnerOf(index) == index)) {
            IntStream.of(pairs.unpairedLeft()).forEach(index -> pair(index, index, false));
            return;
        }
        pairByTexts(fields, key);
        if (keepsSize && isSet && pairs.unpairedLeft().length == 1) {
            pair(pairs.unpairedLeft()[0], pairs.unpairedRight()[0], false);
        } else if (keepsSize && isSet && pairs.unpairedLeft().length == 0 && disputed.cardinality() == 1) {
            disputed.clear(); // also the only change of a set
        }
    }

    /**
     * A text such as an owner can pass to a new element. So a pair is disputed if it contradicts the named key, or if
     * the element moves and gives up an id 0 that may be real.
     */
    private void pairByKey(UniqueField key, UniqueField namedKey) {
        // A status or a single count is often equal by chance
        boolean isReliable = !key.isStatus() && (key.isText() || key.hasKeyName() || known.size() > 1);
        // If 0 repeats, it is no real id
        boolean mayZeroBeReal =
                !isSet && known.valueStream().filter(ElementPairs::hasIdZero).count() == 1;
        Map<Integer, Integer> rivals = new HashMap<>();
        namedKey.indexes().forEach((former, index) -> rivals.put(index, former));
        int[] changed = pairs.unpairedLeft();
        key.indexes().forEach((former, index) -> pair(former, index, isReliable));
        for (int former : changed) {
            int index = of(former);
            if (index != NONE) {
                boolean losesZero = mayZeroBeReal && index != former && ElementPairs.hasIdZero(known.get(former));
                disputed.set(
                        former, losesZero || contradicts(namedKey, former, index, rivals.getOrDefault(index, NONE)));
            }
        }
    }

    /**
     * The rival is the former element that had the named key of the next one. It loses only if it keeps fewer values.
     */
    private boolean contradicts(UniqueField namedKey, int former, int index, int rival) {
        return rival != former
                && has(known.get(former), namedKey)
                && has(next.get(index), namedKey)
                && (rival == NONE || keptValues(rival, index) >= keptValues(former, index));
    }

    /**
     * Prefers {@code sku}, then a text that shows that no element has moved, and then the first field that may be a
     * key. So the shifts of a week are known by their days, even if they swap their {@code nurseId}.
     */
    private @Nullable UniqueField findKey(List<UniqueField> fields) {
        return Stream.<Predicate<UniqueField>>of(
                        UniqueField::isSku, field -> field.isText() && isUnchanged(field), this::mayBeKey)
                .flatMap(rule -> fields.stream().filter(rule))
                .findFirst()
                .orElse(null);
    }

    /**
     * Finds a key with any name: the text whose pairs keep the most values. It replaces a named key only if it stands
     * before that key, because a class usually begins with what identifies it.
     */
    private @Nullable UniqueField findBetterText(List<UniqueField> fields, @Nullable UniqueField namedKey) {
        Stream<UniqueField> texts = fields.stream()
                .takeWhile(field -> !field.equals(namedKey))
                .filter(field ->
                        field.isText() && !field.isStatus() && !field.indexes().isEmpty())
                .limit(MAX_TEXTS)
                .filter(this::keepsMoreThanPositions);
        return Stream.concat(Stream.ofNullable(namedKey), texts)
                .reduce((best, text) -> keptValues(text) > keptValues(best) ? text : best)
                .orElse(null);
    }

    /** If the other values stay behind, the text has passed to another element, and no element has moved. */
    private boolean keepsMoreThanPositions(UniqueField text) {
        return isSet
                || known.size() != next.size()
                || keptValues(text)
                        > text.indexes().values().stream()
                                .mapToLong(index -> keptValues(index, index))
                                .sum();
    }

    private long keptValues(UniqueField key) {
        return key.indexes().entrySet().stream()
                .mapToLong(pair -> keptValues(pair.getKey(), pair.getValue()))
                .sum();
    }

    private long keptValues(int former, int index) {
        JsonNode after = ElementPairs.fieldsOf(next.get(index));
        return ElementPairs.fieldsOf(known.get(former))
                .propertyStream()
                .filter(field -> field.getValue().equals(after.path(field.getKey())))
                .count();
    }

    private boolean mayBeKey(UniqueField field) {
        return (field.hasKeyName() && !field.indexes().isEmpty())
                || isUnchanged(field)
                // A single text proves nothing, because a new first element often has the status of the former one
                || (field.isText() && known.size() > 1 && staysInPlace(field));
    }

    private boolean isUnchanged(UniqueField field) {
        return known.size() == next.size() && staysInPlace(field);
    }

    private boolean staysInPlace(UniqueField field) {
        return IntStream.range(0, known.size())
                .allMatch(index -> field.indexes().getOrDefault(index, NONE) == index);
    }

    /** Texts count only if they agree with each other and with the key. */
    private void pairByTexts(List<UniqueField> fields, @Nullable UniqueField key) {
        Map<Integer, Integer> forward = new HashMap<>();
        Map<Integer, Integer> backward = new HashMap<>();
        for (UniqueField field : fields) {
            // A set has no positions, but a number that stays in each place also shows that nothing has moved
            if (field.isText() || isUnchanged(field)) {
                field.indexes().forEach((former, index) -> {
                    forward.merge(former, index, ElementSuccessors::agreed);
                    backward.merge(index, former, ElementSuccessors::agreed);
                });
            }
        }
        for (int former = 0; former < known.size(); former++) {
            int index = forward.getOrDefault(former, NONE);
            if (backward.getOrDefault(index, NONE) == former
                    && !(key != null && has(known.get(former), key) && has(next.get(index), key))) {
                pair(former, index, false);
            }
        }
    }

    private static int agreed(int index, int other) {
        return index == other ? index : NONE;
    }

    private static boolean has(JsonNode element, UniqueField field) {
        return ElementPairs.fieldsOf(element).hasNonNull(field.name());
    }

    /** An element may get its id late, but it does not give it up. */
    private void pair(int former, int index, boolean hasSameKey) {
        String formerId = ElementPairs.idOf(known.get(former));
        if (formerId == null
                || formerId.equals(ElementPairs.idOf(next.get(index)))
                // A placeholder such as 0 can also be a real id, so the position alone is not enough
                || (ElementPairs.isPlaceholder(formerId) && (hasSameKey || changesOnlyIdAndStatus(former, index)))) {
            pairs.add(former, index);
        }
    }

    private boolean changesOnlyIdAndStatus(int former, int index) {
        return (isSet || former == index)
                && isEqualExcept(
                        STATUS_NAME.asMatchPredicate().or("id"::equalsIgnoreCase),
                        ElementPairs.fieldsOf(known.get(former)),
                        ElementPairs.fieldsOf(next.get(index)));
    }

    private List<UniqueField> uniqueFields() {
        List<UniqueField> fields = new ArrayList<>();
        Map<String, Map<String, Integer>> nextFields = indexesByUniqueValue(next);
        indexesByUniqueValue(known).forEach((name, formers) -> {
            Map<String, Integer> successors = nextFields.get(name);
            if (successors != null) {
                Map<Integer, Integer> indexes = new HashMap<>();
                formers.forEach((value, former) -> indexes.computeIfAbsent(former, any -> successors.get(value)));
                JsonNode example = ElementPairs.fieldsOf(known.get(Collections.min(formers.values())));
                boolean isStatus = STATUS_NAME.matcher(name).matches()
                        || areStatuses(formers.keySet())
                        || areStatuses(successors.keySet());
                fields.add(new UniqueField(name, example.get(name).isString(), isStatus, indexes));
            }
        });
        return fields;
    }

    /** A third of the values must be common statuses, because one of many keys can be such a word too. */
    private static boolean areStatuses(Set<String> values) {
        return 3 * values.stream().filter(STATUS_VALUE.asMatchPredicate()).count() >= values.size();
    }

    /** For each field in which no value repeats, the index of each value. Null is no value. */
    private static Map<String, Map<String, Integer>> indexesByUniqueValue(JsonNode array) {
        Map<String, Map<String, Integer>> fields = new LinkedHashMap<>();
        Set<String> repeating = new HashSet<>();
        for (int index = 0; index < array.size(); index++) {
            for (Map.Entry<String, JsonNode> field :
                    ElementPairs.fieldsOf(array.get(index)).properties()) {
                if (field.getValue().isNull() || repeating.contains(field.getKey())) {
                    continue;
                }
                Map<String, Integer> indexes = fields.computeIfAbsent(field.getKey(), any -> new HashMap<>());
                if (indexes.put(JsonTrees.text(field.getValue()), index) != null) {
                    repeating.add(field.getKey());
                }
            }
        }
        fields.keySet().removeAll(repeating);
        return fields;
    }
}
