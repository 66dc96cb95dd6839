package dev.dispatch.faults;

import static dev.dispatch.faults.LedgerApplication.LEDGERS;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Updates, enlists and terminates workers at all instances, and remembers what was acknowledged. Thread-safe. */
final class Clients {
    /** So many idle workers stay, so that the loss of an enlistment shows. */
    private static final int GUESTS = 30;

    /**
     * For each instance. Updates precede turns, so an unbounded backlog of them would stop all turns on a busy machine.
     */
    private static final int OPEN_CALLS = 8;

    /** The other ledgers are saved only seldom, so that the loss of their turns shows. */
    private static final int UPDATED_LEDGERS = 12;

    private final RandomGenerator random = new Random();
    private final Map<String, Change> expected = new HashMap<>();
    private final Deque<String> guests = new ArrayDeque<>();
    private final List<Change> acknowledged = new ArrayList<>();
    private final List<Change> lost = new ArrayList<>();
    private final Set<String> doubled = new HashSet<>();
    private final List<String> failures = new ArrayList<>();
    private final List<Turns.Stored> stored = new ArrayList<>();
    private long last;
    private long oldest;
    private long lastChecked;
    private boolean isPaused;
    private boolean sendsMessages;

    /**
     * An acknowledged change.
     *
     * @param fact the entry of an update, or the name of a worker
     * @param isPresent false if the change has removed the fact
     */
    record Change(Instance instance, String fact, boolean isPresent, long sentAt, long acknowledgedAt) {}

    /** From now on, a message makes half of the updates. */
    synchronized void sendMessagesToo() {
        sendsMessages = true;
    }

    /** Sends one change, and does not wait. A change that fails may or may not have happened. */
    synchronized void change(Instance instance) {
        if (isPaused || instance.openCalls() >= OPEN_CALLS) {
            return;
        }
        long now = System.currentTimeMillis();
        int kind = random.nextInt(5);
        if (kind == 0) {
            String guest = "guest-" + ++last;
            var _ = send(instance, "enlist " + guest, answer -> {
                expect(new Change(instance, guest, true, now, answer.time()));
                guests.add(guest);
                // Only an earlier copy of this call can have taken the name
                if (!Boolean.parseBoolean(answer.text())) {
                    doubled.add(guest);
                }
            });
        } else if (kind == 1 && guests.size() > GUESTS) {
            String guest = guests.remove();
            Change enlistment = expected.remove(guest);
            var _ = send(instance, "terminate " + guest, answer -> {
                if (Boolean.parseBoolean(answer.text())) {
                    expect(new Change(instance, guest, false, now, answer.time()));
                } else {
                    lose(enlistment);
                }
            });
        } else {
            var _ = update(instance, 1);
        }
    }

    /**
     * Adds a new entry to a ledger. Any number of copies but one is a planted fault. Completes with whether the call
     * was acknowledged.
     */
    synchronized CompletableFuture<Boolean> update(Instance instance, int copies) {
        long entry = ++last;
        long now = System.currentTimeMillis();
        String ledger = LEDGERS.get(random.nextInt(UPDATED_LEDGERS));
        String call = sendsMessages && random.nextBoolean() ? "append" : "update";
        return send(instance, "%s %s %d %d %d".formatted(call, ledger, entry, copies, oldest), answer -> {
            expect(new Change(instance, "" + entry, true, now, answer.time()));
            stored.add(new Turns.Stored(ledger, Long.parseLong(answer.text()), answer.time()));
        });
    }

    private CompletableFuture<Boolean> send(Instance instance, String call, Consumer<Instance.Answer> onAnswer) {
        return instance.send(call).handle((answer, failure) -> {
            synchronized (this) {
                if (failure == null) {
                    onAnswer.accept(answer);
                } else if (!instance.hasEnded()) {
                    failures.add(Instant.now() + " " + call + ": " + failure.getMessage());
                }
            }
            return failure == null;
        });
    }

    private synchronized void expect(Change change) {
        acknowledged.add(change);
        expected.put(change.fact(), change);
    }

    synchronized void lose(Change change) {
        lost.add(change);
        expected.remove(change.fact());
        guests.remove(change.fact());
    }

    /**
     * When one side first acknowledged a change that was sent since some time; {@code Long.MAX_VALUE} if it has not.
     */
    synchronized long acknowledgedAt(List<Instance> side, long since) {
        return acknowledged.stream()
                .filter(change -> side.contains(change.instance()) && change.sentAt() >= since)
                .mapToLong(Change::acknowledgedAt)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** The longest time in which no instance acknowledged a change. */
    synchronized long longestSilence(long from, long to) {
        return Turns.longestGap(from, acknowledged.stream().map(Change::acknowledgedAt), to);
    }

    /** Remembers the entries that a list has twice, also those of calls that have failed. */
    synchronized void findDoubles(String facts) {
        Set<String> seen = new HashSet<>();
        Stream.of(facts.split(" ")).filter(fact -> !seen.add(fact)).forEach(doubled::add);
    }

    /** Sends no more changes until {@link #resume}, and returns the changes that must show. */
    synchronized List<Change> pause() {
        isPaused = true;
        expected.keySet().removeIf(fact -> !fact.startsWith("guest-") && Long.parseLong(fact) < oldest);
        return List.copyOf(expected.values());
    }

    /** The changes that a list of names and entries does not show. */
    static List<Change> missing(List<Change> changes, String facts) {
        Set<String> present = Set.copyOf(List.of(facts.split(" ")));
        return changes.stream()
                .filter(change -> present.contains(change.fact()) != change.isPresent())
                .toList();
    }

    record Tally(
            int acknowledged,
            List<Change> lost,
            Set<String> doubled,
            List<String> failures,
            List<Turns.Stored> stored) {}

    /**
     * Begins a new count, and returns the last one. States stay small, as updates drop the entries that were checked
     * twice.
     */
    synchronized Tally resume() {
        Tally tally = new Tally(
                acknowledged.size(),
                List.copyOf(lost),
                Set.copyOf(doubled),
                List.copyOf(failures),
                List.copyOf(stored));
        Stream.of(acknowledged, lost, doubled, failures, stored).forEach(Collection::clear);
        oldest = lastChecked;
        lastChecked = last;
        isPaused = false;
        return tally;
    }
}
