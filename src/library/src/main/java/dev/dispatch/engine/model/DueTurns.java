package dev.dispatch.engine.model;

import dev.dispatch.engine.model.Exchange.Answer;
import dev.dispatch.engine.model.Exchange.Request;
import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the due turns of a roster, the oldest deadline first. It skips a turn that is blocked, because the turn waits for
 * the store, for a terminated worker of the same name, or for another {@linkplain CrashSuspicion suspect}.
 */
final class DueTurns {
    /** A save or a comparison wakes the home for the turns that wait for it. If none comes, the home asks again after this time. */
    static final long SAVE_RECHECK_MILLIS = 500;

    /** The home asks again after this time for any other blocked turn. */
    private static final long RECHECK_MILLIS = 50;

    /** Bounds the cost of an exchange, which ends its search after this many workers that wait for the store. */
    private static final int MAX_UNSAVED_SKIPPED = 1_000;

    private final EntryColumns workers;
    private final WorkerLifecycle lifecycle;
    private final ChangeTracker changes;
    private final RunningAttempts attempts;
    private final RepeatFilter repeats;
    private final RosterStatistics statistics;

    /** The workers that the last hand-out skipped because the store did not have a call yet. */
    private Set<String> blockedByCalls = Set.of();

    private long lastHandOutAt;

    DueTurns(
            EntryColumns workers,
            WorkerLifecycle lifecycle,
            ChangeTracker changes,
            RunningAttempts attempts,
            RepeatFilter repeats,
            RosterStatistics statistics) {
        this.workers = workers;
        this.lifecycle = lifecycle;
        this.changes = changes;
        this.attempts = attempts;
        this.repeats = repeats;
        this.statistics = statistics;
    }

    /** Begins as many attempts as the request allows, and returns the answer to the exchange. */
    Answer handOut(Exchange exchange, Request request, long[] revoked) {
        long now = exchange.now();
        DeadlineIndex deadlines = workers.deadlines;
        if (!changes.isComparedIn(exchange.epoch())) {
            // This replica may be stale, so all turns wait until it is compared with the store
            long recheckAt = Math.max(deadlines.earliest(), now + SAVE_RECHECK_MILLIS);
            return new Answer(List.of(), revoked, recheckAt, Roster.NEVER, false, false, 0, true, RosterNews.NONE);
        }
        Set<String> called = request.onlyCalled() ? workers.calledNames() : null;
        if (called != null && called.isEmpty()) {
            // The next message asks for an exchange
            long dueSince = deadlines.earliest() == Roster.NEVER ? Roster.NEVER : workers.dueSince(deadlines.first());
            return new Answer(List.of(), revoked, Roster.NEVER, dueSince, false, false, 0, true, RosterNews.NONE);
        }
        blockedByCalls = new HashSet<>();
        lastHandOutAt = now;
        if (request.limit() > 0) {
            changes.onRequestForTurns(exchange.clusterTime(), request.recordsAttempts());
        }
        List<WorkerSnapshot> due = new ArrayList<>();
        long recheckAt = Roster.NEVER;
        long waitingSince = Roster.NEVER;
        long recordedAt = 0;
        int suspects = 0;
        int unsaved = 0;
        while (deadlines.earliest() <= now && unsaved < MAX_UNSAVED_SKIPPED) {
            int slot = deadlines.first();
            String name = workers.name[slot];
            WorkerEntry entry = workers.entry(slot);
            Envelope message = nextMessage(slot, request, now);
            boolean awaitsSend = message != null && mustWait(message, request);
            boolean awaitsCall = request.awaitsCalls() && changes.isAwaited(name);
            boolean awaitsSave = awaitsCall
                    || awaitsSend
                    || (request.awaitsCalls() && changes.isBehindWith(name))
                    || (request.awaitsStore() && changes.isUnsaved(name));
            boolean isBlocked = awaitsSave
                    || attempts.hasOrphan(name)
                    || (called != null && (message == null || !called.contains(name)));
            if (!isBlocked && entry.isSuspect()) {
                suspects++;
                isBlocked = suspects > 1 || !request.takesSuspect();
            }
            if (!isBlocked && due.size() < request.limit()) {
                statistics.recordWait(slot, now);
                lifecycle.begin(
                        slot,
                        entry,
                        exchange.firstToken() + due.size(),
                        exchange,
                        message,
                        message != null && repeats.isRepeat(message, now));
                due.add(workers.asStored(slot));
                if (changes.recordsAttemptsOf(entry)) {
                    changes.save(slot);
                    recordedAt = changes.log().requiredNumber();
                }
                continue;
            }
            waitingSince = Math.min(waitingSince, workers.dueSince(slot));
            if (!isBlocked) {
                break; // the home can take no more turns
            }
            if (awaitsCall) {
                blockedByCalls.add(name);
            }
            recheckAt = Math.min(recheckAt, now + (awaitsCall ? SAVE_RECHECK_MILLIS : RECHECK_MILLIS));
            unsaved += awaitsSave ? 1 : 0;
            deadlines.skip(slot);
        }
        long nextTurnAt = unsaved < MAX_UNSAVED_SKIPPED ? Math.min(recheckAt, deadlines.earliest()) : recheckAt;
        deadlines.restoreSkipped();
        return new Answer(
                due, revoked, nextTurnAt, waitingSince, suspects > 0, unsaved > 0, recordedAt, true, RosterNews.NONE);
    }

    /** Chooses what a due worker does next: whatever has been due for longer, so neither starves. Null for the scheduled turn. */
    private @Nullable Envelope nextMessage(int slot, Request request, long now) {
        Envelope message = workers.firstMessage(slot);
        if (message == null) {
            return null;
        }
        if (request.onlyCalled()) {
            return message.dueAt() <= now ? message : null;
        }
        long turnAt = workers.scheduledAt(slot, message);
        return turnAt < message.dueAt() || (turnAt <= now && mustWait(message, request)) ? null : message;
    }

    /** Only the message's own arrival counts, so later sends hold nothing up. */
    private boolean mustWait(Envelope message, Request request) {
        UnsavedMail.Change arrival = changes.unsavedArrival(message);
        return arrival != null && (request.awaitsStore() || (request.awaitsCalls() && arrival.isAwaited()));
    }

    /** Whether the due turn of a worker has recently had to wait for the save of a call. */
    boolean wasBlockedByCall(String name, long now, long withinMillis) {
        return blockedByCalls.contains(name) && Math.abs(now - lastHandOutAt) < withinMillis;
    }

    Set<String> blockedByCalls() {
        return blockedByCalls;
    }

    long lastHandOutAt() {
        return lastHandOutAt;
    }

    void restore(WorkerRosterSnapshot snapshot) {
        blockedByCalls = snapshot.blockedByCalls();
        lastHandOutAt = snapshot.lastHandOutAt();
    }
}
