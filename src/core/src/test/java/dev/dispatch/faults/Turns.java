package dev.dispatch.faults;

import static dev.dispatch.faults.LedgerApplication.LEDGERS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The turns that the instances of a cluster have reported. Thread-safe. */
final class Turns {
    /** A turn that was granted before a cut may begin this long after it. Like a running turn, it may be repeated on the other side. */
    static final long GRACE_MILLIS = 1_000;

    private final Map<String, List<Attempt>> attempts = new HashMap<>();
    private final Map<Attempt, Long> ends = new HashMap<>();

    /** {@code number} counts the turns in the state from which the attempt began. */
    record Attempt(Instance instance, String worker, long number, long begin) {}

    synchronized void begin(Instance instance, String worker, long number, long time) {
        of(worker).add(new Attempt(instance, worker, number, time));
    }

    synchronized void end(Instance instance, String worker, long time) {
        of(worker).stream()
                .filter(attempt -> attempt.instance().equals(instance))
                .reduce((earlier, later) -> later)
                .ifPresent(attempt -> ends.put(attempt, time));
    }

    synchronized void clear() {
        attempts.clear();
        ends.clear();
    }

    synchronized boolean anyAt(Instance instance) {
        return attempts.values().stream()
                .flatMap(List::stream)
                .anyMatch(attempt -> attempt.instance().equals(instance));
    }

    /** When all workers had begun a turn on one side since some time; {@code Long.MAX_VALUE} if some have not. */
    synchronized long allBegunAt(List<Instance> side, long since) {
        return LEDGERS.stream()
                .mapToLong(worker -> between(worker, since, Long.MAX_VALUE).stream()
                        .filter(attempt -> side.contains(attempt.instance()))
                        .mapToLong(Attempt::begin)
                        .min()
                        .orElse(Long.MAX_VALUE))
                .max()
                .orElseThrow();
    }

    /** The longest time in which some worker began no turn. */
    synchronized long longestPause(long from, long to) {
        long longest = 0;
        for (String worker : LEDGERS) {
            long last = from;
            for (Attempt attempt : between(worker, from, to)) {
                longest = Math.max(longest, attempt.begin() - last);
                last = attempt.begin();
            }
            longest = Math.max(longest, to - last);
        }
        return longest;
    }

    /** For each worker that began turns on both sides of a cut, those on the side where it began fewer. */
    synchronized List<Attempt> onBothSides(Instance cutOff, long cutAt, long healedAt) {
        List<Attempt> found = new ArrayList<>();
        for (String worker : LEDGERS) {
            Map<Boolean, List<Attempt>> sides = between(worker, cutAt + GRACE_MILLIS, healedAt).stream()
                    .collect(Collectors.partitioningBy(
                            attempt -> attempt.instance().equals(cutOff)));
            found.addAll(Collections.min(sides.values(), Comparator.comparingInt(List::size)));
        }
        return found;
    }

    /** Attempts that began from an older state than an earlier attempt of their worker. */
    synchronized List<Attempt> stale(long until) {
        return exceeded(until, Attempt::number, Attempt::number);
    }

    /** Attempts that began while another attempt of their worker ran. All reports up to that time must have arrived. */
    synchronized List<Attempt> overlapping(long until) {
        return exceeded(
                until,
                Attempt::begin,
                attempt -> ends.getOrDefault(attempt, attempt.instance().endedAt()));
    }

    /** Attempts whose value is below the mark that an earlier attempt of their worker has set. */
    private List<Attempt> exceeded(long until, ToLongFunction<Attempt> value, ToLongFunction<Attempt> mark) {
        List<Attempt> found = new ArrayList<>();
        for (String worker : LEDGERS) {
            long highest = 0;
            for (Attempt attempt : between(worker, 0, until)) {
                if (value.applyAsLong(attempt) < highest) {
                    found.add(attempt);
                }
                highest = Math.max(highest, mark.applyAsLong(attempt));
            }
        }
        return found;
    }

    private List<Attempt> between(String worker, long from, long to) {
        return of(worker).stream()
                .filter(attempt -> attempt.begin() >= from && attempt.begin() < to)
                .sorted(Comparator.comparingLong(Attempt::begin))
                .toList();
    }

    private List<Attempt> of(String worker) {
        return attempts.computeIfAbsent(worker, any -> new ArrayList<>());
    }
}
