package dev.dispatch.engine.shard.history;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The failing workers that have the same cause. A cause consists of two hashes. Its upper 32 bits identify the place of
 * the failure: the types and stack frames of the exceptions. Its lower 32 bits identify the pattern of the message, or
 * are zero for all messages of that place.
 *
 * @param worker the worker that failed last
 * @param message the failure of that worker
 * @param since when the first of the workers began to fail, in epoch milliseconds
 * @param lastAt the time of the last failure, in epoch milliseconds
 */
public record FailureGroup(long cause, long workers, String worker, String message, long since, long lastAt) {
    /** A place with more patterns becomes one group, because its messages probably differ only in their data. */
    private static final int MAX_PATTERNS = 5;

    private static final int MAX_GROUPS = 20;

    /** Matches the words that a pattern leaves out: numbers, addresses and paths, but not HTTP status codes. */
    private static final Pattern DATA = Pattern.compile("(?!\\W*[45]\\d\\d\\W*$).*[\\d@/].*");

    private static final Pattern PUNCTUATION = Pattern.compile("^\\p{Punct}+|\\p{Punct}+$");

    private static final Comparator<FailureGroup> LARGEST_FIRST =
            Comparator.comparingLong(FailureGroup::workers).reversed().thenComparingLong(FailureGroup::cause);

    /**
     * Computes the cause of a failure; {@code place} is 0 if it is unknown. The lower 32 bits of the result are never
     * zero.
     */
    public static long cause(int place, String message, String worker) {
        int pattern = 0;
        for (String word : message.split(" ", -1)) {
            boolean isData = DATA.matcher(word).matches()
                    || (!worker.isEmpty()
                            && word.contains(worker)
                            && PUNCTUATION.matcher(word).replaceAll("").equals(worker));
            pattern = isData ? pattern : 31 * pattern + word.hashCode();
        }
        return ((long) (place == 0 ? 1 : place) << Integer.SIZE) | Integer.toUnsignedLong(pattern == 0 ? 1 : pattern);
    }

    public static int place(long cause) {
        return (int) (cause >> Integer.SIZE);
    }

    /** Whether the group with a cause includes a failure. */
    public static boolean includes(long group, long failure) {
        return group == failure || group == allPatterns(failure);
    }

    private static long allPatterns(long cause) {
        return (long) place(cause) << Integer.SIZE;
    }

    /** Adds up groups of the same cause, and returns the largest ones first. */
    public static List<FailureGroup> join(Stream<FailureGroup> groups) {
        Map<Integer, Map<Long, FailureGroup>> places = new HashMap<>();
        groups.forEach(group -> {
            Map<Long, FailureGroup> patterns = places.computeIfAbsent(place(group.cause), place -> new HashMap<>());
            patterns.merge(group.cause, group, FailureGroup::plus);
            long all = allPatterns(group.cause);
            if (patterns.size() > (patterns.containsKey(all) ? 1 : MAX_PATTERNS)) {
                FailureGroup sum =
                        patterns.values().stream().reduce(FailureGroup::plus).orElseThrow();
                patterns.clear();
                patterns.put(all, new FailureGroup(all, sum.workers, sum.worker, sum.message, sum.since, sum.lastAt));
            }
        });
        return places.values().stream()
                .flatMap(patterns -> patterns.values().stream())
                .sorted(LARGEST_FIRST)
                .toList();
    }

    public static List<FailureGroup> largest(Stream<FailureGroup> groups) {
        return join(groups).stream().limit(MAX_GROUPS).toList();
    }

    private FailureGroup plus(FailureGroup other) {
        FailureGroup last = lastAt < other.lastAt ? other : this;
        return new FailureGroup(
                cause, workers + other.workers, last.worker, last.message, Math.min(since, other.since), last.lastAt);
    }
}
