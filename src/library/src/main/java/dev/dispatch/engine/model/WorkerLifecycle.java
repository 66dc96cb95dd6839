package dev.dispatch.engine.model;

import static dev.dispatch.engine.model.WorkerLifecycle.Phase.ENDED;
import static dev.dispatch.engine.model.WorkerLifecycle.Phase.FAILING;
import static dev.dispatch.engine.model.WorkerLifecycle.Phase.PAUSED;
import static dev.dispatch.engine.model.WorkerLifecycle.Phase.PAUSING;
import static dev.dispatch.engine.model.WorkerLifecycle.Phase.RUNNING;
import static dev.dispatch.engine.model.WorkerLifecycle.Phase.WAITING;

import dev.dispatch.engine.model.history.History;
import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.TurnHolds;
import dev.dispatch.engine.model.value.TurnResult;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerEntry.Attempt;
import dev.dispatch.engine.model.value.WorkerEntry.Deadline;
import dev.dispatch.engine.model.value.WorkerEntry.Failure;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerSnapshot;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a worker. Each {@link Event} has one method here, and every change goes through one of these
 * methods. {@link #crash} and {@link #resume} let {@link CrashSuspicion} set some fields. Only a load and a merge
 * bypass this class, because they copy whole workers.
 *
 * <pre>{@code
 *                       begin               finish
 * enlist --> WAITING ----------> RUNNING ----------> ENDED <-- terminate, in any phase
 *             |  ^   <----------  |   ^
 *             |  |     complete   |   |
 *       pause |  | resume    fail |   | begin, after the backoff
 *             v  |                v   |
 *            PAUSED              FAILING
 * }</pre>
 *
 * <p>The diagram shows the common transitions, and {@link Event} lists all of them. A method that takes an entry
 * expects the present entry of that slot.
 */
final class WorkerLifecycle {

    /** Where a worker is in its life. The phase is derived from the entry, so the two cannot disagree. */
    enum Phase {
        /** The worker waits for its next turn. */
        WAITING,
        /** An instance has taken an attempt of the turn or of a message, and has not reported its result yet. */
        RUNNING,
        /** The last attempt has failed, and the worker waits for the retry. */
        FAILING,
        /** The worker was paused while it was running. The result of that attempt still counts. */
        PAUSING,
        /** No attempt begins until the worker is resumed. */
        PAUSED,
        /** The worker has finished or was terminated. It has a tombstone instead of an entry. */
        ENDED;

        static Phase of(WorkerEntry entry) {
            if (entry.attempt() != null) {
                return entry.paused() ? PAUSING : RUNNING;
            }
            if (entry.paused()) {
                return PAUSED;
            }
            return entry.isFailing() ? FAILING : WAITING;
        }
    }

    /** What can happen to a worker, with the phases before and after. An event without {@code to} keeps the phase. */
    @SuppressWarnings("ImmutableEnumChecker") // the sets are private, and never change
    enum Event {
        BEGIN(from(WAITING, FAILING), to(RUNNING)),
        COMPLETE(from(RUNNING, PAUSING), to(WAITING, PAUSED)),
        FAIL(from(RUNNING, PAUSING), to(FAILING, PAUSED)),
        GIVE_UP(from(RUNNING, PAUSING), to(PAUSED)),
        SKIP(from(RUNNING, PAUSING), to(WAITING, PAUSED)),
        RECEIVE(from(RUNNING, PAUSING), to(WAITING, FAILING, PAUSED)),
        CONTINUE(from(WAITING, FAILING, PAUSED), to(RUNNING, PAUSING)),
        FINISH(from(RUNNING, PAUSING), to(ENDED)),
        CRASH(from(RUNNING, PAUSING), to(WAITING, FAILING, PAUSED)),
        LOSE(from(RUNNING, PAUSING), to(WAITING, FAILING, PAUSED)),
        ABANDON(from(RUNNING, PAUSING), to(WAITING, FAILING, PAUSED)),
        UPDATE(from(WAITING, FAILING, PAUSED), to(WAITING, PAUSED)),
        RESCHEDULE(from(WAITING, FAILING, PAUSED)),
        RUN_NOW(from(WAITING, FAILING, RUNNING)),
        PAUSE(living(), to(PAUSED, PAUSING)),
        RESUME(living(), to(WAITING, FAILING, RUNNING)),
        HOLD(living()),
        TERMINATE(living(), to(ENDED));

        private final Set<Phase> from;
        private final Set<Phase> to;

        Event(Set<Phase> from) {
            this(from, Set.of());
        }

        Event(Set<Phase> from, Set<Phase> to) {
            this.from = from;
            this.to = to;
        }

        boolean isAllowedFor(WorkerEntry entry) {
            return from.contains(Phase.of(entry));
        }

        private void check(WorkerEntry entry, Phase after) {
            Phase before = Phase.of(entry);
            if (!from.contains(before) || !(to.isEmpty() ? after == before : to.contains(after))) {
                throw new IllegalStateException("%s cannot lead from %s to %s".formatted(this, before, after));
            }
        }

        private static Set<Phase> from(Phase first, Phase... others) {
            return EnumSet.of(first, others);
        }

        private static Set<Phase> to(Phase first, Phase... others) {
            return EnumSet.of(first, others);
        }

        private static Set<Phase> living() {
            return EnumSet.complementOf(EnumSet.of(ENDED));
        }
    }

    private final Roster roster;
    private final EntryColumns workers;
    private final ChangeTracker changes;
    private final VersionClock versions;
    private final CallerTraces traces;

    WorkerLifecycle(
            Roster roster, EntryColumns workers, ChangeTracker changes, VersionClock versions, CallerTraces traces) {
        this.roster = roster;
        this.workers = workers;
        this.changes = changes;
        this.versions = versions;
        this.traces = traces;
    }

    /** Creates a waiting worker, which the caller adds to the roster. */
    WorkerSnapshot enlist(NewWorker worker, long enlistedAt, long now) {
        traces.add(worker);
        WorkerEntry entry = new WorkerEntry(worker.state(), worker.next(), now);
        return new WorkerSnapshot(
                worker.name(), entry, enlistedAt, 0, worker.next().at(), 0, null);
    }

    /**
     * Gives an attempt to the sender of an exchange. The mark stays, unless {@link ExchangeHandler} saves the attempt.
     *
     * @param message null for the scheduled turn
     */
    void begin(
            int slot, WorkerEntry entry, long token, Exchange exchange, @Nullable Envelope message, boolean isRepeat) {
        long dueAt = workers.nextTurnAt[slot];
        long turnKey =
                Mark.mix(Mark.mix(workers.enlistedAt[slot], workers.turns[slot]), entry.checksumWith(entry.state()));
        String trace = traces.find(workers.name[slot]);
        if (message != null) {
            turnKey = Mark.mix(turnKey, message.id().getLeastSignificantBits() + (isRepeat ? 1 : 0));
            trace = message.message().trace();
        }
        EntryBuilder next = new EntryBuilder(entry);
        next.attempt = new Attempt(
                token, turnKey, exchange.process(), exchange.host(), dueAt, exchange.now(), trace, message, isRepeat);
        next.holds = TurnHolds.NONE; // all have expired
        transition(Event.BEGIN, slot, entry, next.build(), dueAt);
    }

    /** Commits a successful turn. For {@code mustSave}, see {@link ChangeTracker#attemptEnded}. */
    void complete(int slot, WorkerEntry entry, TurnResult result, long now, boolean mustSave) {
        long scheduledAt = result.next().at();
        long dueAt = entry.runs().addsTurn() ? Math.min(now, scheduledAt) : scheduledAt;
        commitTurn(slot, entry, result, dueAt, now);
        changes.attemptEnded(slot, entry, mustSave);
    }

    /** Commits the last turn, and removes the worker. */
    void finish(int slot, WorkerEntry entry, TurnResult result, long now) {
        Event.FINISH.check(entry, ENDED);
        commitTurn(slot, entry, result, Roster.NEVER, now);
        changes.saveLater(slot);
        remove(slot, Tombstone.Cause.FALLEN, now);
    }

    private void commitTurn(int slot, WorkerEntry entry, TurnResult result, long dueAt, long now) {
        EntryBuilder next = afterResult(entry, result, now);
        next.state = Objects.requireNonNullElse(result.state(), entry.state());
        next.lastDueAt = entry.isReceiving()
                ? entry.lastDueAt()
                : entry.turnDueAt(entry.runningAttempt().dueAt());
        next.runs = entry.runs().afterTurn();
        next.failure = Failure.resolved(entry.failure());
        next.setSchedule(result.next());
        transition(Event.COMPLETE, slot, entry, next.build(), dueAt);
        workers.turns[slot]++;
        traces.remove(result.name());
    }

    /**
     * Schedules the retry of a failed attempt. The retry is due at the time that {@code turn.RetryBackoff} has put in
     * the result, or now if {@code run} was called during the attempt.
     */
    void fail(int slot, WorkerEntry entry, TurnResult result, long now, boolean mustSave) {
        EntryBuilder next = afterResult(entry, result, now);
        next.failure = Failure.ofRunningAttempt(entry, result.failure(), result.cause(), now);
        next.runs = entry.runs().afterAttempt();
        long retryAt = result.next().at();
        if (entry.runs().retriesAtOnce()) {
            retryAt = Math.min(now, retryAt);
            next.runs = next.runs.withEarlyRetry();
        }
        transition(Event.FAIL, slot, entry, next.build(), retryAt);
        changes.attemptEnded(slot, entry, mustSave);
    }

    /**
     * Pauses a worker whose turn has used up its attempts. The turn stays due, so it runs again after {@link #resume}.
     */
    void giveUp(int slot, WorkerEntry entry, TurnResult result, long now) {
        EntryBuilder next = afterResult(entry, result, now);
        Failure failure = lastFailure(entry, result, now);
        next.failure = failure;
        next.paused = true;
        next.runs = entry.runs().afterAttempt().afterUpdate(true);
        transition(Event.GIVE_UP, slot, entry, next.build(), failure.dueAt());
        changes.save(slot);
    }

    /** Drops a turn that has used up its attempts. The next turn has another id. */
    void skip(int slot, WorkerEntry entry, TurnResult result, long now) {
        EntryBuilder next = afterResult(entry, result, now);
        Failure failure = lastFailure(entry, result, now);
        next.failure = Failure.resolved(failure);
        next.lastDueAt = failure.dueAt();
        next.runs = entry.runs().afterTurn();
        next.setSchedule(result.next());
        transition(
                Event.SKIP,
                slot,
                entry,
                next.build(),
                entry.runs().addsTurn() ? now : result.next().at());
        workers.turns[slot]++;
        changes.save(slot);
    }

    private static Failure lastFailure(WorkerEntry entry, TurnResult result, long now) {
        String reason = Failure.gaveUpAfter(entry.failedAttempts() + 1, result.failure());
        return Failure.ofRunningAttempt(entry, reason, result.cause(), now);
    }

    /**
     * Ends the attempt of a message, whether or not it has succeeded. The scheduled turn keeps its time, its id and its
     * backoff, unless the message has moved it. {@link RosterMail} changes the mailbox.
     */
    void receive(int slot, WorkerEntry entry, TurnResult result, long now) {
        EntryBuilder next = afterResult(entry, result, now);
        next.state = Objects.requireNonNullElse(result.state(), entry.state());
        long dueAt = workers.nextTurnAt[slot];
        long dueBefore = entry.runningAttempt().dueAt();
        if (result.outcome() == TurnResult.Outcome.COMPLETED && !result.next().equals(entry.deadline(dueBefore))) {
            dueAt = entry.runs().dueAt(dueAt, result.next().at(), now);
            next.edit = result.next().schedule() == entry.schedule() ? entry.edit() : entry.checksumWith(next.state);
            next.failure = Failure.resolved(entry.failure());
            next.runs = entry.runs().afterUpdate(result.next().at() <= now);
            next.setSchedule(result.next());
        }
        transition(Event.RECEIVE, slot, entry, next.build(), dueAt);
        changes.save(slot);
    }

    /**
     * Notes that an attempt has gone on with the next message, after the {@link #receive} of its last result. The
     * attempt has done so before any pause or hold that the worker has now.
     */
    void continueWith(int slot, WorkerEntry entry, Envelope next, Attempt last, TurnResult result) {
        transition(Event.CONTINUE, slot, entry, entry.continuedWith(next, last, result), workers.nextTurnAt[slot]);
    }

    private EntryBuilder afterResult(WorkerEntry entry, TurnResult result, long now) {
        EntryBuilder next = nextVersion(entry, now);
        next.attempt = null;
        next.tookMillis = result.tookMillis();
        next.crashes = 0;
        next.history = result.historyLine(entry.runningAttempt()).after(entry.history(), workers.historyDetail());
        return next;
    }

    /**
     * Ends an attempt whose process has crashed or run out of memory. {@link CrashSuspicion} may hold or pause the
     * worker.
     */
    void crash(int slot, WorkerEntry entry, long now) {
        EntryBuilder next = afterLoss(entry, now);
        CrashSuspicion.countCrash(entry, next, now);
        transition(Event.CRASH, slot, entry, next.build(), workers.nextTurnAt[slot]);
        changes.save(slot);
    }

    /**
     * Ends an attempt whose process was killed during its stop. Unlike {@link #abandon}, it raises the version of the
     * entry, so that a job can tell a lost run from a missed one.
     */
    void lose(int slot, WorkerEntry entry, long now) {
        transition(Event.LOSE, slot, entry, afterLoss(entry, now).build(), workers.nextTurnAt[slot]);
        changes.save(slot);
    }

    private EntryBuilder afterLoss(WorkerEntry entry, long now) {
        Attempt attempt = entry.runningAttempt();
        EntryBuilder next = nextVersion(entry, now);
        next.attempt = null;
        next.history = History.of(attempt.since(), 0, History.Outcome.LOST, attempt.host(), null, null)
                .after(entry.history(), workers.historyDetail());
        return next;
    }

    /** Forgets an attempt that will have no result, such as after a graceful stop. The turn is due again. */
    void abandon(int slot, WorkerEntry entry) {
        EntryBuilder next = new EntryBuilder(entry);
        next.attempt = null;
        transition(Event.ABANDON, slot, entry, next.build(), workers.nextTurnAt[slot]);
        if (changes.recordsAttemptsOf(entry)) {
            changes.save(slot);
        } else {
            changes.saveLater(slot);
        }
    }

    /**
     * Forgets an attempt that its instance has not run, and holds the turn, which keeps its deadline and its id. If
     * {@code next} comes from another schedule, it replaces the deadline instead.
     */
    void postpone(int slot, WorkerEntry entry, Deadline next) {
        abandon(slot, entry);
        if (next.schedule() == entry.schedule()) {
            hold(slot, workers.entry(slot), entry.holds().forRestart(next.at()));
        } else if (!entry.runs().addsTurn()) { // a call of run keeps the turn due
            reschedule(slot, workers.entry(slot), next);
        }
    }

    /** Replaces the state, and resets the backoff. Unless the new state is equal, the turn gets another id. */
    void update(int slot, WorkerEntry entry, byte[] state, boolean isEqual, Deadline deadline, long now) {
        EntryBuilder next = nextVersion(entry, now);
        next.state = state;
        next.edit = isEqual || Arrays.equals(entry.state(), state) ? entry.edit() : entry.checksumWith(state);
        next.holds = entry.holds().forUpdate(0);
        next.runs = entry.runs().afterUpdate(deadline.at() <= now);
        next.failure = Failure.resolved(entry.failure());
        next.setSchedule(deadline);
        long dueAt = entry.runs().dueAt(workers.nextTurnAt[slot], deadline.at(), now);
        transition(Event.UPDATE, slot, entry, next.build(), dueAt);
        changes.stateReplaced(slot);
    }

    /** Applies a schedule that a deploy has changed. Keeps the version, so that any other change wins a merge. */
    void reschedule(int slot, WorkerEntry entry, Deadline deadline) {
        EntryBuilder next = new EntryBuilder(entry);
        next.setSchedule(deadline);
        transition(Event.RESCHEDULE, slot, entry, next.build(), deadline.at());
        changes.save(slot);
    }

    /** Makes the next attempt due now. A running worker takes one more turn afterwards. */
    void runNow(int slot, WorkerEntry entry, long now) {
        EntryBuilder next = nextVersion(entry, now);
        long dueAt = workers.nextTurnAt[slot];
        if (Phase.of(entry) == RUNNING && !entry.isReceiving()) {
            next.runs = entry.runs().duringAttempt();
        } else {
            boolean isEarlyRetry = entry.isFailing() && now < dueAt;
            next.runs = (isEarlyRetry ? entry.runs().withEarlyRetry() : entry.runs()).betweenAttempts();
            dueAt = Math.min(now, dueAt);
        }
        transition(Event.RUN_NOW, slot, entry, next.build(), dueAt);
        changes.save(slot);
    }

    void pause(int slot, WorkerEntry entry, long now) {
        EntryBuilder next = nextVersion(entry, now);
        next.paused = true;
        transition(Event.PAUSE, slot, entry, next.build(), workers.nextTurnAt[slot]);
        changes.save(slot);
    }

    /**
     * Ends a pause. A worker that was paused is no longer suspected of crashes, and one that gave up gets all its
     * attempts again.
     */
    void resume(int slot, WorkerEntry entry, long now) {
        EntryBuilder next = nextVersion(entry, now);
        if (entry.paused()) {
            next.paused = false;
            next.failure = entry.hasGivenUp() ? Failure.resolved(entry.failure()) : entry.failure();
            CrashSuspicion.clear(next);
        }
        transition(Event.RESUME, slot, entry, next.build(), workers.nextTurnAt[slot]);
        changes.save(slot);
    }

    /** Sets the holds that delay the next attempt. The store keeps no holds, so the mark stays. */
    void hold(int slot, WorkerEntry entry, TurnHolds holds) {
        EntryBuilder next = new EntryBuilder(entry);
        next.holds = holds;
        transition(Event.HOLD, slot, entry, next.build(), workers.nextTurnAt[slot]);
    }

    void terminate(int slot, WorkerEntry entry, long now) {
        Event.TERMINATE.check(entry, ENDED);
        traces.remove(workers.name[slot]);
        remove(slot, Tombstone.Cause.TERMINATED, now);
    }

    private EntryBuilder nextVersion(WorkerEntry entry, long now) {
        EntryBuilder next = new EntryBuilder(entry);
        next.version = versions.after(entry.version(), now);
        return next;
    }

    private void transition(Event event, int slot, WorkerEntry before, WorkerEntry after, long dueAt) {
        event.check(before, Phase.of(after));
        workers.nextTurnAt[slot] = dueAt;
        workers.set(slot, after);
    }

    private void remove(int slot, Tombstone.Cause cause, long now) {
        roster.end(slot, cause, Math.max(now, workers.enlistedAt[slot]));
    }
}
