package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.memory.AnswerCodec;
import dev.dispatch.engine.shard.memory.ProcessedCommands;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/** A change of many workers. It answers how many it has changed. */
public sealed interface WorkerCommand extends ShardCommand<Integer> {
    @Override
    default AnswerCodec<Integer> answers() {
        return AnswerCodec.COUNT;
    }

    /**
     * Enlists workers, and answers how many had a free name.
     *
     * @param callerTime the time of the enlistment, by the clock that has also set the first deadlines
     */
    record EnlistWorkers(UUID command, NewWorkers workers, long callerTime) implements WorkerCommand {

        @Override
        public Integer run(Shard shard, long now) {
            return shard.commands().enlist(command, workers, callerTime);
        }

        @Override
        public Predicate<String> affectedNames() {
            Set<String> names = new HashSet<>();
            workers.forEach(worker -> names.add(worker.name()));
            return names::contains;
        }
    }

    /** Enlists the worker of a put. If its name is taken, it has no later effect, because the put tries again. */
    record EnlistForPut(UUID command, NewWorker worker, long callerTime) implements WorkerCommand {

        @Override
        public Integer run(Shard shard, long now) {
            return shard.commands().enlistIfFree(command, NewWorkers.of(List.of(worker)), callerTime);
        }

        @Override
        public Predicate<String> affectedNames() {
            return worker.name()::equals;
        }
    }

    /** Like {@link EnlistWorkers}, and pauses the workers of these names before they can take a turn. */
    record EnlistPaused(UUID command, NewWorkers workers, long callerTime) implements WorkerCommand {

        @Override
        public Integer run(Shard shard, long now) {
            int enlisted = shard.commands().enlist(command, workers, callerTime);
            workers.forEach(worker -> shard.commands()
                    .control(
                            ProcessedCommands.NO_ID,
                            Selection.of(worker.name()),
                            CommandHandler.Control.PAUSE,
                            callerTime));
            return enlisted;
        }

        @Override
        public Predicate<String> affectedNames() {
            return new EnlistWorkers(command, workers, callerTime).affectedNames();
        }
    }

    /** Sets the deadlines that a changed schedule gives after a deploy, and answers their number. */
    record RescheduleWorkers(List<CommandHandler.NewDeadline> deadlines) implements WorkerCommand {

        @Override
        public Integer run(Shard shard, long now) {
            return shard.commands().reschedule(deadlines);
        }
    }

    /** Runs, pauses or resumes the selected workers of a shard, and answers how many there were. */
    record ControlWorkers(UUID command, Selection selection, CommandHandler.Control steering) implements WorkerCommand {
        @Override
        public Integer run(Shard shard, long now) {
            return shard.commands().control(command, selection, steering, now);
        }

        @Override
        public Predicate<String> affectedNames() {
            return selection.names().matcher();
        }
    }

    /** Erases workers; see {@link Shard#erase}. */
    record EraseWorkers(UUID command, String kind, Selection listed, List<UUID> followUps) implements WorkerCommand {
        @Override
        public Integer run(Shard shard, long now) {
            return shard.erase(command, kind, listed, followUps, now);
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

    /** Terminates the selected workers of a shard, and answers how many there were. */
    record Terminate(UUID command, Selection selection) implements WorkerCommand {
        @Override
        public Integer run(Shard shard, long now) {
            return shard.terminate(command, selection, now);
        }

        @Override
        public Predicate<String> affectedNames() {
            return selection.names().matcher();
        }
    }
}
