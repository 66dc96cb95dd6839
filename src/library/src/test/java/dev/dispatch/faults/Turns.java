package dev.dispatch.faults;

import static dev.dispatch.faults.LedgerApplication.LEDGERS;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The turns that the instances of a cluster have reported. Thread-safe. */
final class Turns {
    /**
     * A turn that was granted before a cut may begin this long after it. Like a running turn, it may be repeated on the
     * other side.
     */
    static final long GRACE_MILLIS = 1_000;

    private final Map<String, List<Attempt>> attempts = new HashMap<>();
    private final Map<Attempt, Long> ends = new HashMap<>();

    /**
     * {@code number} counts the turns in the state from which the attempt began. No shard grants an attempt before
     * {@code dueAt}.
     */
    record Attempt(Instance instance, String worker, long number, long dueAt, long begin) {}

    /** A call that was acknowledged at {@code time} has returned a state with this number of turns. */
    record Stored(String worker, long number, long time) {}

    synchronized void begin(Instance instance, String worker, long number, long dueAt, long time) {
        of(worker).add(new Attempt(instance, worker, number, dueAt, time));
    }

    synchronized void end(Instance instance, String worker, long time) {
        of(worker).stream()
                .filter(attempt -> attempt.instance().equals(instance))
                .reduce((earlier, later) -> later)
                .ifPresent(attempt -> ends.putIfAbsent(attempt, time));
    }

    /**
     * Notes that an instance was frozen or cut off, so that the attempts which it had at that time may overlap later
     * ones.
     *
     * <p>The fault can hit an attempt between its grant and its first line, and the attempt then reports its begin
     * late. Such an attempt is the next one of its worker at that instance, and was due before the fault. It is dated
     * back to the fault, and all checks apply to it there.
     *
     * @return the attempts that were dated back, as they were reported
     */
    synchronized List<Attempt> isolate(Instance instance, long time) {
        List<Attempt> late = new ArrayList<>();
        for (String worker : LEDGERS) {
            between(worker, time, Long.MAX_VALUE).stream()
                    .filter(attempt -> attempt.instance().equals(instance))
                    .findFirst()
                    .filter(attempt -> attempt.dueAt() <= time)
                    .ifPresent(late::add);
        }
        remove(late);
        late.forEach(attempt -> of(attempt.worker())
                .add(0, new Attempt(instance, attempt.worker(), attempt.number(), attempt.dueAt(), time)));
        at(List.of(instance), 0, time + 1).forEach(attempt -> ends.merge(attempt, time, Math::min));
        return late;
    }

    synchronized void remove(List<Attempt> removed) {
        attempts.values().forEach(each -> each.removeAll(removed));
    }

    synchronized void clear() {
        attempts.clear();
        ends.clear();
    }

    boolean anyAt(Instance instance) {
        return !at(List.of(instance), 0, Long.MAX_VALUE).isEmpty();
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
    synchronized long longestSilence(long from, long to) {
        return LEDGERS.stream()
                .mapToLong(worker -> longestGap(from, of(worker).stream().map(Attempt::begin), to))
                .max()
                .orElseThrow();
    }

    /** Describes each pause of more than {@code millis} between two attempts of a worker, for the log. */
    synchronized List<String> pauses(long millis) {
        List<String> pauses = new ArrayList<>();
        for (String worker : LEDGERS) {
            List<Attempt> all = between(worker, 0, Long.MAX_VALUE);
            for (int i = 1; i < all.size(); i++) {
                Attempt before = all.get(i - 1);
                Attempt after = all.get(i);
                long pause = after.begin() - before.begin();
                if (pause > millis) {
                    pauses.add("%s for %d ms until %s, from %s to %s"
                            .formatted(
                                    worker,
                                    pause,
                                    Instant.ofEpochMilli(after.begin()),
                                    before.instance(),
                                    after.instance()));
                }
            }
        }
        return pauses;
    }

    static long longestGap(long from, Stream<Long> times, long to) {
        long longest = 0;
        long last = from;
        for (long time :
                times.filter(each -> each >= from && each < to).sorted().toList()) {
            longest = Math.max(longest, time - last);
            last = time;
        }
        return Math.max(longest, to - last);
    }

    /** The attempts that began on one side in a period. */
    synchronized List<Attempt> at(List<Instance> side, long from, long to) {
        return LEDGERS.stream()
                .flatMap(worker -> between(worker, from, to).stream())
                .filter(attempt -> side.contains(attempt.instance()))
                .toList();
    }

    /** How many committed turns were taken back: an attempt began from an older state than the attempt before it. */
    synchronized int takenBack(long until) {
        long count = 0;
        for (String worker : LEDGERS) {
            long last = 0;
            for (Attempt attempt : between(worker, 0, until)) {
                count += Math.max(0, last - attempt.number());
                last = attempt.number();
            }
        }
        return Math.toIntExact(count);
    }

    /** Attempts that began from an older state than a call had returned before. */
    synchronized List<Attempt> behind(List<Stored> states) {
        return states.stream()
                .flatMap(state -> between(state.worker(), state.time() + 1, Long.MAX_VALUE).stream()
                        .filter(attempt -> attempt.number() < state.number()))
                .distinct()
                .toList();
    }

    /** Attempts that began while another attempt of their worker ran. All reports up to that time must have arrived. */
    synchronized List<Attempt> overlapping(long until) {
        List<Attempt> found = new ArrayList<>();
        for (String worker : LEDGERS) {
            long lastEnd = 0;
            for (Attempt attempt : between(worker, 0, until)) {
                if (attempt.begin() < lastEnd) {
                    found.add(attempt);
                }
                lastEnd = Math.max(
                        lastEnd, ends.getOrDefault(attempt, attempt.instance().endedAt()));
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
