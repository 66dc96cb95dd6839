package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.Exchange.Answer;
import dev.dispatch.engine.model.value.Exchange.Request;
import dev.dispatch.engine.model.value.RosterEvents;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.grid.roster.NameIndex;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the due turns of a roster, the oldest deadline first. It skips a turn that is blocked, because the turn
 * waits for the store, for a terminated worker of the same name, or for another {@linkplain CrashSuspicion suspect}. A
 * request can also {@linkplain Request#skipsBacklog skip the backlog}, for the workers that callers wait for.
 */
final class DueTurns {

    /** The home asks again after this time for a blocked turn that no save will wake. */
    private static final long RECHECK_MILLIS = 50;

    /** Bounds the cost of an exchange, which ends its search after this many workers that wait for the store. */
    private static final int MAX_UNSAVED_SKIPPED = 1_000;

    /** The most messages that one attempt handles. */
    private static final int MAX_PIPELINE = 128;

    private final EntryColumns workers;
    private final WorkerLifecycle lifecycle;
    private final ChangeTracker changes;
    private final RunningAttempts attempts;
    private final RosterMail mail;
    private final RosterStatistics statistics;

    /** The workers that the last hand-out skipped because the store did not have a call yet. */
    private Set<String> blockedByCalls = Set.of();

    private long lastHandOutAt;

    DueTurns(
            EntryColumns workers,
            WorkerLifecycle lifecycle,
            ChangeTracker changes,
            RunningAttempts attempts,
            RosterMail mail,
            RosterStatistics statistics) {
        this.workers = workers;
        this.lifecycle = lifecycle;
        this.changes = changes;
        this.attempts = attempts;
        this.mail = mail;
        this.statistics = statistics;
    }

    /** Begins as many attempts as the request allows, and returns the answer to the exchange. */
    Answer handOut(Exchange exchange, Request request, long[] revoked, boolean offersPipelines) {
        long now = exchange.now();
        DeadlineIndex deadlines = workers.deadlines;
        if (!changes.isComparedIn(exchange.epoch())) {
            // This replica may be stale, so all turns wait until it is compared with the store
            long recheckAt = Math.max(deadlines.earliest(), now + TurnLoopNotifier.SAVE_RECHECK_MILLIS);
            return Answer.withoutTurns(revoked, recheckAt, Roster.NEVER);
        }
        if (request.onlyCalled() && workers.calledNames().isEmpty()) {
            // The next message asks for an exchange
            long dueSince = deadlines.earliest() == Roster.NEVER ? Roster.NEVER : workers.dueSince(deadlines.first());
            return Answer.withoutTurns(revoked, Roster.NEVER, dueSince);
        }
        blockedByCalls = new HashSet<>();
        lastHandOutAt = now;
        if (request.limit() > 0) {
            changes.onRequestForTurns(exchange.clusterTime(), request.recordsAttempts());
        }
        return new HandOut(exchange, request, offersPipelines && !request.onlyCalled()).run(revoked);
    }

    /** The search of one exchange. */
    private final class HandOut {
        private final Exchange exchange;
        private final Request request;
        private final boolean offersPipelines;
        private final long now;
        private final List<WorkerSnapshot> due = new ArrayList<>();
        private final Map<String, List<Envelope>> pipelines = new HashMap<>();
        private long waitingSince = Roster.NEVER;
        private long recordedAt;
        private int suspects;
        private boolean awaitsSave;

        HandOut(Exchange exchange, Request request, boolean offersPipelines) {
            this.exchange = exchange;
            this.request = request;
            this.offersPipelines = offersPipelines;
            this.now = exchange.now();
        }

        Answer run(long[] revoked) {
            if (request.skipsBacklog()) {
                beginCalled();
            }
            long nextTurnAt = beginOldest(request.skipsBacklog() ? 0 : request.limit());
            long nextCallAt = Roster.NEVER;
            for (String name : workers.calledNames()) {
                nextCallAt = Math.min(nextCallAt, callAt(workers.find(name)));
            }
            return new Answer(
                    due,
                    revoked,
                    nextTurnAt,
                    nextCallAt,
                    waitingSince,
                    suspects > 0,
                    awaitsSave,
                    recordedAt,
                    true,
                    RosterEvents.NONE,
                    pipelines);
        }

        /** Begins attempts by their deadlines, and returns when the next one is due. */
        private long beginOldest(int limit) {
            DeadlineIndex deadlines = workers.deadlines;
            long recheckAt = Roster.NEVER;
            int unsaved = 0;
            while (deadlines.earliest() <= now && unsaved < MAX_UNSAVED_SKIPPED) {
                int slot = deadlines.first();
                String name = workers.name[slot];
                WorkerEntry entry = workers.entry(slot);
                Envelope message = nextMessage(slot, request, now);
                boolean isUnsaved = checkUnsaved(name, message);
                boolean isBlocked = isUnsaved
                        || attempts.hasOrphan(name)
                        || (request.onlyCalled()
                                && (message == null || !workers.calledNames().contains(name)));
                if (!isBlocked && entry.isSuspect()) {
                    suspects++;
                    isBlocked = suspects > 1 || !request.takesSuspect();
                }
                if (!isBlocked && due.size() < limit) {
                    begin(slot, entry, message);
                    continue;
                }
                waitingSince = Math.min(waitingSince, workers.dueSince(slot));
                if (!isBlocked) {
                    break; // the home can take no more turns
                }
                boolean awaitsCall = request.awaitsCalls() && changes.isAwaited(name);
                if (awaitsCall) {
                    blockedByCalls.add(name);
                }
                recheckAt =
                        Math.min(recheckAt, now + (awaitsCall ? TurnLoopNotifier.SAVE_RECHECK_MILLIS : RECHECK_MILLIS));
                unsaved += isUnsaved ? 1 : 0;
                deadlines.skip(slot);
            }
            long nextTurnAt = unsaved < MAX_UNSAVED_SKIPPED ? Math.min(recheckAt, deadlines.earliest()) : recheckAt;
            deadlines.restoreSkipped();
            return nextTurnAt;
        }

        /**
         * Begins the next attempt of each called worker, the oldest message first. The slot breaks ties alike at all
         * replicas.
         */
        private void beginCalled() {
            List<Integer> slots = workers.calledNames().stream()
                    .map(workers::find)
                    .filter(slot -> callAt(slot) <= now)
                    .sorted(Comparator.<Integer>comparingLong(this::callAt).thenComparingInt(slot -> slot))
                    .limit(request.limit())
                    .toList();
            slots.forEach(slot -> begin(slot, workers.entry(slot), nextMessage(slot, request, now)));
        }

        /** When a called worker can skip the backlog. A suspect never does, because suspects run one at a time. */
        private long callAt(int slot) {
            if (slot == NameIndex.ABSENT
                    || workers.dueAt(slot) == Roster.NEVER
                    || workers.entry(slot).isSuspect()) {
                return Roster.NEVER;
            }
            String name = workers.name[slot];
            long messageAt = Objects.requireNonNull(workers.firstMessage(slot)).dueAt();
            boolean isBlocked = workers.dueAt(slot) > now
                    || attempts.hasOrphan(name)
                    || checkUnsaved(name, nextMessage(slot, request, now));
            return isBlocked && messageAt <= now ? now + RECHECK_MILLIS : messageAt;
        }

        /** Returns whether the next attempt of a worker waits for the store, and notes that for the answer. */
        private boolean checkUnsaved(String name, @Nullable Envelope message) {
            boolean isUnsaved = (message != null && mustWait(message, request))
                    || (request.awaitsCalls() && (changes.isAwaited(name) || changes.isBehindWith(name)))
                    || (request.awaitsStore() && changes.isUnsaved(name));
            awaitsSave |= isUnsaved;
            return isUnsaved;
        }

        private void begin(int slot, WorkerEntry entry, @Nullable Envelope message) {
            statistics.recordWait(slot, now);
            boolean isRepeat = message != null && mail.hasKey(message.message(), now);
            lifecycle.begin(slot, entry, exchange.firstToken() + due.size(), exchange, message, isRepeat);
            due.add(workers.asStored(slot));
            if (changes.recordsAttemptsOf(entry)) {
                changes.save(slot);
                recordedAt = changes.log().requiredNumber();
            } else if (offersPipelines && message != null && message.position() > attempts.lastPositionAtCrash()) {
                offerPipeline(slot, message.name());
            }
        }

        /**
         * Offers the messages that later exchanges would hand out next. This changes nothing in the roster, so backups
         * skip it. A pipeline ends before a repeated key, so that the store alone can check its keys.
         */
        private void offerPipeline(int slot, String name) {
            Set<String> keys = new HashSet<>();
            List<Envelope> messages = workers.mailboxes.of(name).stream()
                    .limit(MAX_PIPELINE)
                    .takeWhile(each -> each.status() == Envelope.Status.WAITING
                            && each.dueAt() <= Math.min(now, workers.nextTurnAt[slot])
                            && !mustWait(each, request)
                            && !mail.hasKey(each.message(), now)
                            && (each.message().key() == null
                                    || keys.add(each.message().key())))
                    .toList();
            if (messages.size() > 1) {
                pipelines.put(name, messages.subList(1, messages.size()));
            }
        }
    }

    /**
     * Chooses what a due worker does next: whatever has been due for longer, so neither starves. Null for the scheduled
     * turn.
     */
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
