package dev.dispatch.engine.model;

import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.LoadCause;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerEntry.Failure;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Finds a worker whose turn crashes its instance. Dispatch cannot tell which turn has caused a crash, so it counts the
 * crash for every worker that was running there.
 *
 * <ol>
 *   <li>After the first crash, the turn runs again at once.
 *   <li>After the second crash in a row, the worker is a suspect. It waits 10 s, so the lost instances have time to
 *       restart. Each instance then runs one suspect at a time.
 *   <li>After the third crash in a row, the worker is paused. If it was handling a message, that message becomes a dead
 *       letter instead.
 * </ol>
 *
 * <p>A crash can take all replicas of a roster. So while a crash is likely, the store gets each attempt before it
 * begins, and the next load counts it; see {@link ChangeTracker#recordsAttemptsOf}.
 *
 * <p>A kill during a graceful stop is no crash. A stopping instance tells its rosters by {@link Exchange#isStopping},
 * and the next load by its row in the store; see {@link LoadCause}.
 */
final class CrashSuspicion {

    private static final long RESTART_MILLIS = 10_000;

    /** The processes that have announced a graceful stop. Their loss is not a crash. */
    private final Set<UUID> stopping = new TreeSet<>();

    /** Adds the consequences of a crash to the next entry of a running worker. */
    static void countCrash(WorkerEntry entry, EntryBuilder next, long now) {
        next.crashes = entry.crashes() + 1;
        if (entry.isSuspect() && entry.isReceiving()) {
            clear(next);
        } else if (entry.isSuspect()) {
            next.paused = true;
            next.failure = Failure.ofRunningAttempt(entry, reasonOfPause(next.crashes), 0, now);
        } else if (next.crashes == WorkerEntry.CRASHES_OF_A_SUSPECT) {
            next.holds = entry.holds().forRestart(now + RESTART_MILLIS);
        }
    }

    static String reasonOfPause(int crashes) {
        return Failure.CRASHED + crashes + " times in a row";
    }

    static boolean hasPaused(WorkerEntry entry) {
        return entry.paused() && entry.crashes() > WorkerEntry.CRASHES_OF_A_SUSPECT;
    }

    static void clear(EntryBuilder next) {
        next.crashes = 0;
        next.holds = next.holds.forRestart(0);
    }

    void expectStop(UUID process) {
        stopping.add(process);
    }

    boolean hasCrashed(UUID lostProcess) {
        return !stopping.contains(lostProcess);
    }

    /** Forgets the processes that have left the cluster. Their attempts must have been ended before. */
    void retain(Set<UUID> processes) {
        stopping.retainAll(processes);
    }

    List<UUID> stopping() {
        return List.copyOf(stopping);
    }
}
