package dev.dispatch.engine.cluster.protocol;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.member.MemberConfig;
import dev.dispatch.engine.model.CommandHandler;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.history.RosterOverview;
import dev.dispatch.engine.model.query.Search.Result;
import dev.dispatch.engine.model.query.Selection;
import dev.dispatch.engine.model.roster.ProcessedCommands;
import dev.dispatch.engine.model.value.Deadline;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.engine.model.value.Mark;
import dev.dispatch.engine.model.value.NewWorkers;
import dev.dispatch.engine.model.value.RosterCount;
import dev.dispatch.engine.model.value.StateChange;
import dev.dispatch.engine.model.value.WorkerLookupResult;
import java.util.HashSet;
import java.util.List;
import java.util.Map.Entry;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The commands and queries about the workers of a {@link WorkerRoster}. */
public interface WorkerCommand {
    /** A command whose caller waits for the store, so that the turns of its workers wait for that save too. */
    record Awaited(RosterCommand<Integer> command) implements RosterCommand<Integer> {
        @Override
        public Integer run(WorkerRoster roster) {
            return roster.commands().runAwaited(() -> command.run(roster));
        }

        @Override
        public RosterCommand<Integer> forBackups(Integer answer) {
            return new Awaited(command.forBackups(answer));
        }
    }

    /** A command with the times at which its owner has run it; see {@link WorkerRoster#setTime}. */
    record Timed(RosterCommand<Integer> command, long wallTime, long clusterTime) implements RosterCommand<Integer> {
        @Override
        public Integer run(WorkerRoster roster) {
            roster.setTime(wallTime, clusterTime);
            return command.run(roster);
        }

        @Override
        public RosterCommand<Integer> forBackups(Integer answer) {
            return new Timed(command.forBackups(answer), wallTime, clusterTime);
        }
    }

    /** A query that has no answer until the roster {@linkplain WorkerRoster#isComparedIn is compared} in an epoch. */
    record IfCompared<R>(long epoch, RosterQuery<R> query) implements RosterQuery<R> {
        @Override
        public @Nullable R process(Entry<Integer, @Nullable WorkerRoster> entry) {
            WorkerRoster roster = entry.getValue();
            return roster != null && roster.isComparedIn(epoch) ? run(roster) : null;
        }

        @Override
        public R run(WorkerRoster roster) {
            return query.run(roster);
        }
    }

    /** Enlists workers, and answers how many had a free name. */
    record EnlistWorkers(UUID command, NewWorkers workers, long now) implements RosterCommand<Integer> {

        @Override
        public Integer run(WorkerRoster roster) {
            return roster.commands().enlist(command, workers, now);
        }

        @Override
        public Predicate<String> affectedNames() {
            Set<String> names = new HashSet<>();
            workers.forEach(worker -> names.add(worker.name()));
            return names::contains;
        }
    }

    /** Like {@link EnlistWorkers}, and pauses the workers of these names before they can take a turn. */
    record EnlistPaused(UUID command, NewWorkers workers, long now) implements RosterCommand<Integer> {

        @Override
        public Integer run(WorkerRoster roster) {
            int enlisted = roster.commands().enlist(command, workers, now);
            workers.forEach(worker -> roster.commands()
                    .control(ProcessedCommands.NO_ID, Selection.of(worker.name()), CommandHandler.Control.PAUSE, now));
            return enlisted;
        }

        @Override
        public Predicate<String> affectedNames() {
            return new EnlistWorkers(command, workers, now).affectedNames();
        }
    }

    /** Replaces the state of a worker; see {@link CommandHandler#update}. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    record UpdateWorker(
            UUID command,
            String name,
            long enlistedAt,
            long revision,
            byte[] state,
            StateChange change,
            Deadline next,
            long now)
            implements RosterCommand<Integer> {
        @Override
        public UpdateWorker at(long ownerTime) {
            return new UpdateWorker(command, name, enlistedAt, revision, state, change, next, ownerTime);
        }

        /** Answers the ordinal of the {@link CommandHandler.UpdateResult}. */
        @Override
        public Integer run(WorkerRoster roster) {
            return roster.commands()
                    .update(command, name, enlistedAt, revision, state, change, next, now)
                    .ordinal();
        }

        @Override
        public Predicate<String> affectedNames() {
            return name::equals;
        }

        @Override
        public boolean isConflict(Integer answer) {
            return answer != CommandHandler.UpdateResult.MADE.ordinal();
        }

        @Override
        public RosterCommand<Integer> forBackups(Integer answer) {
            return isConflict(answer) ? new RefuseUpdate(command, name, enlistedAt, revision, now) : this;
        }
    }

    /**
     * Replays an {@link UpdateWorker} that the owner has refused. A backup that has missed a change may see no
     * conflict. It must not make the update, because the caller retries with a new command, and a failover would then
     * apply the change twice.
     */
    record RefuseUpdate(UUID command, String name, long enlistedAt, long revision, long now)
            implements RosterCommand<Integer> {
        @Override
        public Integer run(WorkerRoster roster) {
            return roster.commands()
                    .refuseUpdate(command, name, enlistedAt, revision, now)
                    .ordinal();
        }
    }

    /** Sets the deadlines that a changed schedule gives after a deploy, and answers their number. */
    record RescheduleWorkers(List<CommandHandler.NewDeadline> deadlines) implements RosterCommand<Integer> {

        @Override
        public Integer run(WorkerRoster roster) {
            return roster.commands().reschedule(deadlines);
        }
    }

    record FindStoredMark() implements RosterQuery<Mark> {
        @Override
        public Mark run(WorkerRoster roster) {
            return roster.saveLog().storedMark();
        }
    }

    record CountWorkers() implements RosterQuery<RosterCount> {
        @Override
        public RosterCount run(WorkerRoster roster) {
            return roster.count();
        }
    }

    record FindOverview(long now) implements RosterQuery<RosterOverview> {
        @Override
        public RosterOverview run(WorkerRoster roster) {
            return roster.overview(now);
        }
    }

    /** Finds the selected ones among the workers that ended last. */
    record FindRecentlyEnded(Selection selection) implements RosterQuery<Result> {
        @Override
        public Result run(WorkerRoster roster) {
            return Result.of(roster.recentlyEnded().stream()
                    .filter(selection.endedMatcher())
                    .toList());
        }
    }

    /** Finds the latest end of a name that the roster still has. */
    record FindLastEnd(String name) implements RosterQuery<WorkerLookupResult> {
        @Override
        public WorkerLookupResult run(WorkerRoster roster) {
            return new WorkerLookupResult(roster.lastEnd(name));
        }
    }

    /** Runs, pauses or resumes the selected workers of a roster, and answers how many there were. */
    record ControlWorkers(UUID command, Selection selection, CommandHandler.Control steering, long now)
            implements RosterCommand<Integer> {
        @Override
        public ControlWorkers at(long ownerTime) {
            return new ControlWorkers(command, selection, steering, ownerTime);
        }

        @Override
        public Integer run(WorkerRoster roster) {
            return roster.commands().control(command, selection, steering, now);
        }

        @Override
        public Predicate<String> affectedNames() {
            return selection.names().matcher();
        }
    }

    /** Erases workers; see {@link WorkerRoster#erase}. */
    record EraseWorkers(UUID command, String kind, Selection listed, List<UUID> followUps, long now)
            implements RosterCommand<Integer> {
        @Override
        public EraseWorkers at(long ownerTime) {
            return new EraseWorkers(command, kind, listed, followUps, ownerTime);
        }

        @Override
        public Integer run(WorkerRoster roster) {
            return roster.erase(command, kind, listed, followUps, now);
        }

        @Override
        public Predicate<String> affectedNames() {
            return listed.names().matcher();
        }

        @Override
        public boolean requiresStore() {
            return true;
        }
    }

    /**
     * Ends and begins attempts, and answers which of the running ones are revoked.
     *
     * @param creates whether it creates rosters that do not exist yet; false if they are loaded from a store
     */
    record ExchangeTurns(Exchange exchange, boolean creates) implements RosterCommand<long[]> {
        @Override
        public long @Nullable [] process(Entry<Integer, @Nullable WorkerRoster> entry) {
            if (creates && entry.getValue() == null) {
                entry.setValue(new WorkerRoster());
            }
            return RosterCommand.super.process(entry);
        }

        @Override
        public long[] run(WorkerRoster roster) {
            return roster.exchange(exchange).revoked();
        }
    }

    /**
     * The operation that carries an exchange to the owner of a roster. It hands out turns only if it runs in the
     * sender's process, so the due workers are never serialized. Backups replay it as {@link ExchangeTurns}.
     */
    final class ExchangeOperation
            implements EntryProcessor<Integer, WorkerRoster, long @Nullable []>, HazelcastInstanceAware {
        private static final long serialVersionUID = 1;

        private final transient Exchange.@Nullable Watcher watcher;
        private transient volatile ExchangeTurns command;
        private transient volatile Exchange.@Nullable Answer answer;

        public ExchangeOperation(ExchangeTurns command, Exchange.@Nullable Watcher watcher) {
            this.command = command;
            this.watcher = watcher;
        }

        public ExchangeTurns command() {
            return command;
        }

        @Override
        public void setHazelcastInstance(HazelcastInstance hazelcast) {
            String process = hazelcast.getCluster().getLocalMember().getAttribute(MemberConfig.PROCESS);
            if (!command.exchange().process().toString().equals(process)) {
                command = new ExchangeTurns(command.exchange().withoutRequest(), command.creates());
            }
        }

        @Override
        public long @Nullable [] process(Entry<Integer, @Nullable WorkerRoster> entry) {
            WorkerRoster roster = entry.getValue();
            if (roster == null || !roster.isLoaded() || command.exchange().request() == null) {
                return command.process(entry);
            }
            Exchange.Answer given = roster.exchange(command.exchange(), watcher);
            answer = given;
            return given.revoked();
        }

        @Override
        public EntryProcessor<Integer, WorkerRoster, long @Nullable []> getBackupProcessor() {
            return command;
        }

        /**
         * The answer to the exchange. If the operation ran in another process, the answer has only the {@code revoked}
         * tokens that it returned.
         */
        public Exchange.Answer answer(long @Nullable [] revoked) {
            Exchange.Answer given = answer;
            return given != null ? given : new Exchange.Answer(revoked == null ? new long[0] : revoked);
        }
    }
}
