package dev.dispatch.engine.turn;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The attempts that one roster has handed to this instance, and that have no result yet. Some run, and the others are still queued. Only the thread of
 * the {@link TurnLoop} calls the methods.
 *
 * <p>The methods that remove attempts without a result return whether they have removed any, because the roster must then be told.
 */
final class OpenAttempts {
    /**
     * The tokens of attempts that must not begin, because their workers were paused or terminated. The partition thread adds a token, perhaps
     * before the answer with that attempt arrives.
     */
    final Set<Long> withdrawn = ConcurrentHashMap.newKeySet();

    private final Map<Long, RunningTurn<?>> byToken = new LinkedHashMap<>();

    /** The tokens of attempts that have ended, but that the roster must still count as running. */
    private final Set<Long> parked = new HashSet<>();

    void add(RunningTurn<?> turn) {
        byToken.put(turn.token(), turn);
    }

    void remove(RunningTurn<?> turn) {
        byToken.remove(turn.token());
    }

    /** Keeps an ended attempt open until {@link #removeParked}. */
    void park(RunningTurn<?> turn) {
        parked.add(turn.token());
    }

    boolean removeParked() {
        boolean hasRemoved = byToken.keySet().removeAll(parked);
        parked.clear();
        return hasRemoved;
    }

    /** The number of attempts that have a thread, or need one. */
    int size() {
        return byToken.size() - parked.size();
    }

    boolean isEmpty() {
        return byToken.isEmpty();
    }

    long[] tokens() {
        return byToken.keySet().stream().mapToLong(Long::longValue).toArray();
    }

    boolean hasSuspect() {
        return byToken.values().stream().anyMatch(RunningTurn::isSuspect);
    }

    /** How late the oldest queued attempt is, in milliseconds. */
    long longestWait(long now) {
        return byToken.values().stream()
                .filter(turn -> !turn.control.hasBegun())
                .mapToLong(turn -> turn.lateness(now))
                .reduce(0, Math::max);
    }

    void interrupt(String reason) {
        byToken.values().forEach(turn -> turn.control.interrupt(reason));
    }

    void enforceTimeouts() {
        byToken.values().forEach(RunningTurn::enforceTimeout);
    }

    boolean removeAbandoned() {
        return byToken.values().removeIf(turn -> turn.control.isAbandoned() && !parked.contains(turn.token()));
    }

    boolean cancelQueued() {
        return byToken.values().removeIf(turn -> turn.control.cancel());
    }

    /** Cancels the queued attempts that are withdrawn. Keeps the tokens from {@code firstAwaited} on, whose attempts have not arrived yet. */
    boolean cancelWithdrawn(long firstAwaited) {
        boolean hasRemoved = false;
        for (long token : List.copyOf(withdrawn)) {
            if (token < firstAwaited) {
                hasRemoved |= cancel(token);
                withdrawn.remove(token);
            }
        }
        return hasRemoved;
    }

    /** Cancels or interrupts the attempts whose results the roster would refuse. */
    boolean revoke(long[] tokens) {
        boolean hasRemoved = false;
        for (long token : tokens) {
            hasRemoved |= cancel(token);
            RunningTurn<?> turn = byToken.get(token);
            if (turn != null) {
                turn.control.interrupt("Interrupted, as the worker was terminated, or goes on at another instance");
            }
        }
        return hasRemoved;
    }

    private boolean cancel(long token) {
        RunningTurn<?> turn = byToken.get(token);
        return turn != null && turn.control.cancel() && byToken.remove(token, turn);
    }
}
