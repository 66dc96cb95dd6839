package dev.dispatch.engine.turn.pool;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The lanes of one kind at one gate. Calls have their own lane, so that they pass a backlog. So has each recurring job,
 * because the jobs share a kind but no code. Thread-safe.
 */
final class KindLanes {
    final PoolGate gate;
    private final String kind;
    private final Set<Thread> turns;

    /** Exists from the start, so that the gate keeps its reserve for a kind that has taken no turn yet. */
    private final PoolGate.Lane ordinary;

    private final Map<String, PoolGate.Lane> jobs = new ConcurrentHashMap<>();
    private PoolGate.@Nullable Lane calls;

    /** {@code turns} is a view of the threads that run turns of the kind. */
    KindLanes(PoolGate gate, String kind, Set<Thread> turns) {
        this.gate = gate;
        this.kind = kind;
        this.turns = turns;
        this.ordinary = gate.newLane(kind, turns, false);
    }

    /**
     * The lane of a turn. {@code job} is null unless the worker is a recurring job, and {@code isCall} says that a
     * caller waits.
     */
    PoolGate.Lane select(@Nullable String job, boolean isCall) {
        if (job != null) {
            return jobs.computeIfAbsent(job, name -> gate.newLane(kind, turns, false));
        }
        return isCall ? calls() : ordinary;
    }

    private synchronized PoolGate.Lane calls() {
        if (calls == null) {
            calls = gate.newLane(kind, turns, true);
        }
        return calls;
    }

    /** How many turns wait in all these lanes. */
    synchronized int waiting() {
        return ordinary.waiting() + (calls == null ? 0 : calls.waiting()) + waitingJobs();
    }

    int waitingJobs() {
        return jobs.values().stream().mapToInt(PoolGate.Lane::waiting).sum();
    }
}
