package dev.dispatch.engine.model;

import dev.dispatch.engine.model.WorkerLifecycle.Event;
import dev.dispatch.engine.model.value.NewDeadline;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.NewWorkers;
import dev.dispatch.engine.model.value.WorkerEntry;
import dev.dispatch.engine.model.value.WorkerEntry.Deadline;
import dev.dispatch.grid.roster.NameIndex;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSelection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the calls of an application on a roster. It deduplicates repeated commands, and decides whether a call or a
 * turn comes first.
 */
public final class CommandHandler {
    /**
     * The answer to an update. After a conflict, the next attempt waits for a second, so that the caller can retry
     * first.
     */
    public enum UpdateResult {
        /** The worker is gone, has changed since it was read, or is about to take a turn. */
        OUTDATED,
        /** The worker is running. */
        BUSY,
        /** The state is replaced. This constant comes last, because a merge keeps the highest answer to a command. */
        MADE
    }

    /** A call that controls when a worker takes turns. */
    public enum Control {
        /** Makes the next attempt due now, or adds a turn if the worker is running. Skips paused workers. */
        RUN,
        PAUSE,
        RESUME
    }

    /** When an update and a turn compete for a worker, one gives way to the other for this time. */
    private static final long YIELD_MILLIS = 1_000;

    private final Roster roster;
    private final EntryColumns workers;
    private final WorkerLifecycle lifecycle;
    private final ChangeTracker changes;
    private final ExchangeHandler exchanges;
    private final RosterMail mail;
    private final RosterStatistics statistics;
    private final TurnLoopNotifier turnLoop;

    CommandHandler(
            Roster roster,
            EntryColumns workers,
            WorkerLifecycle lifecycle,
            ChangeTracker changes,
            ExchangeHandler exchanges,
            RosterMail mail,
            RosterStatistics statistics,
            TurnLoopNotifier turnLoop) {
        this.roster = roster;
        this.workers = workers;
        this.lifecycle = lifecycle;
        this.changes = changes;
        this.exchanges = exchanges;
        this.mail = mail;
        this.statistics = statistics;
        this.turnLoop = turnLoop;
    }

    /** Runs a command whose caller waits for the store. A turn that would see a state from this command waits too. */
    public int runAwaited(IntSupplier command) {
        try {
            return changes.runAwaited(command);
        } finally {
            turnLoop.stopDeferring();
        }
    }

    /** Enlists the workers whose names are free, and returns their number. Idempotent for each command id. */
    public int enlist(UUID command, NewWorkers batch, long now) {
        Map<String, NewWorker> byName = new LinkedHashMap<>();
        batch.forEach(worker -> byName.putIfAbsent(worker.name(), worker));
        deferWakeUp(now);
        int enlisted = roster.enlistAbsent(
                command,
                byName.keySet(),
                now,
                (name, enlistedAt) -> lifecycle.enlist(Objects.requireNonNull(byName.get(name)), enlistedAt, now));
        byName.keySet().forEach(mail::keepWorker);
        return enlisted;
    }

    /**
     * Replaces the state of a worker between two turns, by compare-and-set. Idempotent for each command id.
     *
     * @param enlistedAt identifies the worker that the caller has read, among workers of the same name
     * @param revision the {@link WorkerEntry#revision} that the caller has read
     * @param isEqual whether the new state equals the present one, even if their bytes differ; the turn then keeps its
     *     id
     */
    public UpdateResult update(
            UUID command,
            String name,
            long enlistedAt,
            long revision,
            byte[] state,
            boolean isEqual,
            Deadline next,
            long now) {
        UpdateResult answer = checkUpdate(command, name, enlistedAt, revision, now);
        if (answer != null) {
            return answer;
        }
        int slot = workers.find(name);
        WorkerEntry entry = workers.entry(slot);
        deferWakeUp(now);
        statistics.recordWaitIfOverdue(slot, now);
        lifecycle.update(slot, entry, state, isEqual, next, now);
        mail.keepWorker(name);
        return remember(command, UpdateResult.MADE);
    }

    /** Has the effects of an {@link #update} that meets a conflict, even if this copy sees none. */
    public UpdateResult refuseUpdate(UUID command, String name, long enlistedAt, long revision, long now) {
        UpdateResult answer = checkUpdate(command, name, enlistedAt, revision, now);
        return answer != null ? answer : remember(command, UpdateResult.OUTDATED);
    }

    /** Answers an update that is a duplicate or has a conflict. Returns null if the update can be made. */
    private @Nullable UpdateResult checkUpdate(UUID command, String name, long enlistedAt, long revision, long now) {
        Integer earlierAnswer = roster.processedCommands().answerTo(command);
        if (earlierAnswer != null) {
            return UpdateResult.values()[earlierAnswer];
        }
        int slot = workers.find(name);
        if (slot == NameIndex.ABSENT || workers.enlistedAt[slot] != enlistedAt) {
            return UpdateResult.OUTDATED;
        }
        WorkerEntry entry = workers.entry(slot);
        if (!Event.UPDATE.isAllowedFor(entry)) {
            holdForUpdate(slot, entry, now);
            // The refusal is remembered, because an abandoned attempt keeps the revision. A duplicate of this
            // command would then succeed, while its caller retries with a new command
            return remember(command, UpdateResult.BUSY);
        }
        if (entry.revision() != revision) {
            // A flood of conflicting updates must not starve a turn or a message that is overdue
            if (workers.turnOrMessageAt(slot) >= now - YIELD_MILLIS) {
                holdForUpdate(slot, entry, now);
            }
            return UpdateResult.OUTDATED;
        }
        if (exchanges.wasBlockedByCommand(name, now, YIELD_MILLIS)) {
            // The turn comes first, or it would wait for one save after the other
            return remember(command, UpdateResult.OUTDATED);
        }
        return null;
    }

    /**
     * Sets new deadlines, and returns their number. Skips workers that are running, or have another revision.
     * Idempotent.
     */
    public int reschedule(List<NewDeadline> deadlines) {
        int rescheduled = 0;
        for (NewDeadline deadline : deadlines) {
            int slot = workers.find(deadline.name());
            WorkerEntry entry = slot == NameIndex.ABSENT ? null : workers.entry(slot);
            if (entry != null && Event.RESCHEDULE.isAllowedFor(entry) && entry.revision() == deadline.revision()) {
                lifecycle.reschedule(slot, entry, deadline.next());
                rescheduled++;
            }
        }
        return rescheduled;
    }

    /** Runs, pauses or resumes the selected workers, and returns their number. Idempotent for each command id. */
    public int control(UUID command, WorkerSelection selection, Control action, long now) {
        Integer earlierAnswer = roster.processedCommands().answerTo(command);
        if (earlierAnswer != null) {
            return earlierAnswer;
        }
        int changed = 0;
        for (int slot : selection.slots(workers)) {
            WorkerEntry entry = workers.entry(slot);
            if (action == Control.RUN && !Event.RUN_NOW.isAllowedFor(entry)) {
                continue;
            }
            statistics.recordWaitIfOverdue(slot, now);
            switch (action) {
                case RUN -> lifecycle.runNow(slot, entry, now);
                case RESUME -> {
                    lifecycle.resume(slot, entry, now);
                    if (workers.firstMessage(slot) != null) {
                        turnLoop.askForExchange(); // whose answer tells the home if a caller waits
                    }
                }
                case PAUSE -> {
                    lifecycle.pause(slot, entry, now);
                    turnLoop.withdraw(entry.attempt());
                }
            }
            changed++;
        }
        return roster.processedCommands().record(command, changed);
    }

    /** Delays the next attempt, so that the caller of a refused update can retry before it. */
    private void holdForUpdate(int slot, WorkerEntry entry, long now) {
        lifecycle.hold(slot, entry, entry.holds().forUpdate(now + YIELD_MILLIS));
        turnLoop.endPipeline(entry);
    }

    /** Spares the home a useless exchange. If the caller waits for the store, the turn cannot begin before the save. */
    private void deferWakeUp(long now) {
        if (changes.isCallerWaiting()) {
            turnLoop.deferUntil(now + TurnLoopNotifier.SAVE_RECHECK_MILLIS);
        }
    }

    private UpdateResult remember(UUID command, UpdateResult answer) {
        roster.processedCommands().record(command, answer.ordinal());
        return answer;
    }
}
