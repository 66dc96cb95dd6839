package dev.dispatch.bench.workers;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * Checks each attempt against the one before it of the same worker, and measures the attempts. Times are those of
 * {@link System#nanoTime()}. Thread-safe.
 */
public final class TurnChecker {
    private static final int EXAMPLES_PER_KIND = 2;

    private final long workers;
    private final Map<String, Call> lastCalls = new HashMap<>();
    private final Map<Long, Long> killedAt = new HashMap<>();
    private final Map<Violation, Long> violations = new EnumMap<>(Violation.class);
    private final List<String> examples = new ArrayList<>();
    private final Histogram lateness = new Histogram(3);
    private long lastToken;
    private long lost;
    private long recoveryNanos;
    private long requestNanos;

    /** An attempt that the server has received. */
    static final class Call {
        private final Attempt attempt;
        private final long beganAt;
        private boolean isRunning = true;

        /** Negative without an answer. */
        private long token = -1;

        private Call(Attempt attempt, long beganAt) {
            this.attempt = attempt;
            this.beganAt = beganAt;
        }
    }

    /**
     * The measurements of a period.
     *
     * @param lateMillis of the first attempt of each turn
     * @param lost turns of killed instances that have begun again
     * @param recoverySeconds the longest time from a kill until such a turn began again; NaN without one
     * @param requestSeconds the same until the server had its request
     */
    public record Figures(Histogram lateMillis, long lost, double recoverySeconds, double requestSeconds) {}

    /**
     * The violations of a period.
     *
     * @param examples describe the first ones of each kind
     */
    public record Findings(Map<Violation, Long> counts, List<String> examples) {}

    /** Expects turns of this many workers. */
    public TurnChecker(long workers) {
        this.workers = workers;
    }

    synchronized Call begin(Attempt attempt, long now) {
        Call call = new Call(attempt, now);
        Call last = lastCalls.get(attempt.worker());
        if (last == null) {
            if (attempt.counter() != 0) {
                report(Violation.COUNTER, 1, "the first attempt is " + attempt);
            }
            lateness.recordValue(Math.max(0, attempt.lateMillis()));
        } else if (isKilled(call) && !isKilled(last) && attempt.counter() == last.attempt.counter()) {
            // The server has read the last request of a killed instance after the retry of that turn
            check(call, last);
            return call;
        } else {
            check(last, call);
        }
        lastCalls.put(attempt.worker(), call);
        return call;
    }

    private void check(Call first, Call second) {
        Attempt before = first.attempt;
        Attempt after = second.attempt;
        require(!first.isRunning || isKilled(first), Violation.OVERLAP, first, second);
        if (after.counter() == before.counter()) {
            require(after.parent() == before.parent(), Violation.FORK, first, second);
            require(after.id().equals(before.id()), Violation.ID, first, second);
            require(isKilled(first), Violation.REPEAT, first, second);
            Long kill = killedAt.get(before.process());
            if (kill != null) {
                lost++;
                recoveryNanos = Math.max(recoveryNanos, after.beganAt() - kill);
                requestNanos = Math.max(requestNanos, second.beganAt - kill);
            }
        } else if (after.counter() == before.counter() + 1) {
            require(after.parent() == first.token, Violation.FORK, first, second);
            require(!after.id().equals(before.id()), Violation.ID, first, second);
            lateness.recordValue(Math.max(0, after.lateMillis()));
        } else {
            require(false, Violation.COUNTER, first, second);
        }
    }

    private boolean isKilled(Call call) {
        return killedAt.containsKey(call.attempt.process());
    }

    private void require(boolean holds, Violation kind, Call first, Call second) {
        if (!holds) {
            String answer = first.token < 0 ? "no answer" : "answer " + first.token;
            long millis = (second.beganAt - first.beganAt) / 1_000_000;
            report(kind, 1, "%s with %s, %d ms later %s".formatted(first.attempt, answer, millis, second.attempt));
        }
    }

    private void report(Violation kind, long count, String example) {
        if (violations.getOrDefault(kind, 0L) < EXAMPLES_PER_KIND) {
            examples.add(kind + ": " + example);
        }
        violations.merge(kind, count, Long::sum);
    }

    /** Ends an attempt, and returns a unique token for the state that it produces. */
    synchronized long answer(Call call) {
        abort(call);
        call.token = ++lastToken;
        return call.token;
    }

    /** Ends an attempt without an answer. */
    synchronized void abort(Call call) {
        call.isRunning = false;
    }

    /** Allows retries of the turns of an instance. Call it right before the kill. */
    public synchronized void killed(long process, long now) {
        killedAt.put(process, now);
    }

    /** The number of workers that wait for an answer. */
    public synchronized long running() {
        return lastCalls.values().stream().filter(call -> call.isRunning).count();
    }

    /** The number of workers that have begun no attempt since a time, except at killed instances. */
    public synchronized long idleSince(long time) {
        return workers
                - lastCalls.values().stream()
                        .filter(call -> call.beganAt - time >= 0 && !isKilled(call))
                        .count();
    }

    /** Reports a violation for each worker that is {@linkplain #idleSince idle since} a time. */
    public synchronized void checkProgress(long time) {
        long idle = idleSince(time);
        if (idle > 0) {
            report(Violation.STALL, idle, "%,d of %,d workers take no turns".formatted(idle, workers));
        }
    }

    /** Returns the measurements since the last call. */
    public synchronized Figures takeFigures() {
        Figures figures = new Figures(
                lateness.copy(),
                lost,
                lost == 0 ? Double.NaN : recoveryNanos / 1e9,
                lost == 0 ? Double.NaN : requestNanos / 1e9);
        lateness.reset();
        lost = 0;
        recoveryNanos = 0;
        requestNanos = 0;
        return figures;
    }

    /** Returns the violations since the last call. */
    public synchronized Findings takeFindings() {
        Findings findings = new Findings(Map.copyOf(violations), List.copyOf(examples));
        violations.clear();
        examples.clear();
        return findings;
    }
}
