package dev.dispatch.engine.state;

import dev.dispatch.engine.state.KeptFields.Kept;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.ObjectMapper;

/**
 * Compares a state with the copy that was read from its JSON, field by field. It trusts {@code equals} only for values that Jackson writes
 * as a whole, because a class may have none, or one that compares only ids.
 */
final class Comparison {
    private final KeptFields fields;
    private final ObjectMapper mapper;

    Comparison(KeptFields fields, ObjectMapper mapper) {
        this.fields = fields;
        this.mapper = mapper;
    }

    /** Returns the first difference that {@link Tolerance} does not allow, or null. */
    @Nullable
    Difference between(@Nullable Object state, @Nullable Object copy) {
        return new Walk().compare(state, copy, Set.of());
    }

    private final class Walk {
        /** Objects with their copies, which are equal or being compared. {@code @JsonIdentityInfo} allows cycles. */
        private @Nullable IdentityHashMap<Object, Object> visited;

        @Nullable
        Difference compare(@Nullable Object value, @Nullable Object copy, Set<String> excluded) {
            if (value == copy || ((value instanceof String || value instanceof Number) && value.equals(copy))) {
                return null;
            }
            if (value == null || copy == null) {
                return differenceUnless(false, value, copy);
            }
            if (value instanceof Collection<?> elements && copy instanceof Collection<?> others) {
                return compareCollections(elements, others, excluded);
            }
            if (value instanceof Map<?, ?> map && copy instanceof Map<?, ?> other) {
                return compareMaps(map, other, excluded);
            }
            if (value instanceof Object[] elements && copy instanceof Object[] others) {
                return compareCollections(Arrays.asList(elements), Arrays.asList(others), excluded);
            }
            if (value instanceof Map.Entry<?, ?> entry && copy instanceof Map.Entry<?, ?> other) {
                Difference key = compare(entry.getKey(), other.getKey(), excluded);
                return key != null ? key : compare(entry.getValue(), other.getValue(), excluded);
            }
            if (value instanceof Optional<?> optional && copy instanceof Optional<?> other) {
                return compare(optional.orElse(null), other.orElse(null), excluded);
            }
            if (value instanceof AtomicReference<?> reference && copy instanceof AtomicReference<?> other) {
                return compare(reference.get(), other.get(), excluded);
            }
            List<Kept> kept = isSameClass(value, copy) ? fields.of(copy.getClass()) : null;
            if (kept != null) {
                return compareFields(value, copy, kept, excluded);
            }
            return differenceUnless(Objects.deepEquals(value, copy) || isWrittenAlike(value, copy), value, copy);
        }

        private static boolean isSameClass(Object value, Object copy) {
            Class<?> type = value.getClass();
            return type == copy.getClass() || (type.isAnonymousClass() && type.getSuperclass() == copy.getClass());
        }

        private static @Nullable Difference differenceUnless(
                boolean isSame, @Nullable Object value, @Nullable Object copy) {
            return isSame || Tolerance.allows(value, copy) ? null : new Difference(value, copy);
        }

        /** For values whose fields are hidden and that have no {@code equals}, such as {@code AtomicLong} and {@code Pattern}. */
        private boolean isWrittenAlike(Object value, Object copy) {
            Class<?> type = value.getClass();
            if (type != copy.getClass() || type.isArray() || KeptFields.hasEquals(type)) {
                return false;
            }
            String json = mapper.writeValueAsString(value);
            return (type == Object.class || !json.equals("{}")) && json.equals(mapper.writeValueAsString(copy));
        }

        private @Nullable Difference compareFields(Object value, Object copy, List<Kept> kept, Set<String> excluded) {
            if (!(value instanceof Record)) {
                visited = visited == null ? new IdentityHashMap<>() : visited;
                if (visited.put(value, copy) == copy) {
                    return null;
                }
            }
            for (Kept field : kept) {
                Difference difference = excluded.contains(field.letters()) ? null : compareField(field, value, copy);
                if (difference != null) {
                    if (visited != null) {
                        visited.remove(value);
                    }
                    return difference.inField(value.getClass(), field.field().getName());
                }
            }
            return null;
        }

        private @Nullable Difference compareField(Kept field, Object owner, Object ownersCopy) {
            Object value = ReflectionUtils.getField(field.field(), owner);
            Object copy = ReflectionUtils.getField(field.field(), ownersCopy);
            if ((value == null) != (copy == null) && field.accessor() != null) {
                // The getter may fill the field on demand, or have a default
                value = field.accessor().getValue(owner);
                copy = field.accessor().getValue(ownersCopy);
            }
            return compare(value, copy, field.excludedInside());
        }

        private @Nullable Difference compareCollections(
                Collection<?> elements, Collection<?> others, Set<String> excluded) {
            if (elements.size() != others.size()) {
                return new Difference(elements, others);
            }
            boolean isSorted = elements instanceof SortedSet && others instanceof SortedSet;
            boolean isOrdered = (elements instanceof List || elements instanceof Deque) && !(others instanceof Set);
            Iterator<?> copies = isOrdered || isSorted
                    ? others.iterator()
                    : counterparts(elements, others, excluded).iterator();
            int place = 0;
            for (Object element : elements) {
                Difference difference = compare(element, copies.next(), excluded);
                if (difference != null) {
                    return isSorted ? new Difference(elements, others) : difference.at(place);
                }
                place++;
            }
            return null;
        }

        private @Nullable Difference compareMaps(Map<?, ?> map, Map<?, ?> other, Set<String> excluded) {
            if (map.size() != other.size()) {
                return new Difference(map, other);
            }
            boolean isSorted = map instanceof SortedMap && other instanceof SortedMap;
            Iterator<?> keys =
                    (isSorted ? other.keySet() : counterparts(map.keySet(), other.keySet(), excluded)).iterator();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                Object key = keys.next();
                Difference difference = compare(entry.getKey(), key, excluded);
                if (difference != null && isSorted) {
                    return new Difference(map, other);
                }
                difference = difference != null ? difference : compare(entry.getValue(), other.get(key), excluded);
                if (difference != null) {
                    return difference.at(entry.getKey());
                }
            }
            return null;
        }

        /** The copies in the order of the elements. An element without a like copy gets one that is left over. */
        private List<@Nullable Object> counterparts(
                Collection<?> elements, Collection<?> others, Set<String> excluded) {
            List<@Nullable Object> copies = new ArrayList<>(others);
            Map<@Nullable Object, Integer> places = new HashMap<>();
            for (int place = 0; place < copies.size(); place++) {
                places.put(copies.get(place), place);
            }
            BitSet taken = new BitSet();
            List<Integer> matches = new ArrayList<>(copies.size());
            for (Object element : elements) {
                int match = places.getOrDefault(element, -1);
                if (match < 0 || taken.get(match)) {
                    match = search(element, copies, taken, excluded);
                }
                if (match >= 0) {
                    taken.set(match);
                }
                matches.add(match);
            }
            List<@Nullable Object> counterparts = new ArrayList<>(copies.size());
            for (int match : matches) {
                int place = match >= 0 ? match : taken.nextClearBit(0);
                taken.set(place);
                counterparts.add(copies.get(place));
            }
            return counterparts;
        }

        private int search(
                @Nullable Object element, List<@Nullable Object> copies, BitSet taken, Set<String> excluded) {
            for (int place = taken.nextClearBit(0); place < copies.size(); place = taken.nextClearBit(place + 1)) {
                if (compare(element, copies.get(place), excluded) == null) {
                    return place;
                }
            }
            return -1;
        }
    }
}
