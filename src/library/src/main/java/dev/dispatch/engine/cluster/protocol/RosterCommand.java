package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.roster.AnswerCodec;
import java.util.function.Predicate;

/**
 * A change that a caller sends to a roster. It travels in a {@link DurableCommand} or a {@link MemoryCommand}. The
 * families of commands differ in their topics, and in the types of their answers.
 *
 * @param <R> the answer
 */
public sealed interface RosterCommand<R> extends RosterOperation<R>
        permits WorkerCommand,
                UpdateCommand,
                SendCommand,
                MessageCommand,
                MailCommand,
                FollowUpCommand,
                RosterCommand.Timed,
                RosterCommand.Awaited {
    AnswerCodec<R> answers();

    /** The names that a call with this command is about. The call fails if the store rejects one of these workers. */
    default Predicate<String> affectedNames() {
        return name -> false;
    }

    /** False if the caller goes on to wait for a later change, whose save covers this one. */
    default boolean awaitsStore() {
        return true;
    }

    /** Whether the caller waits for the store, even if {@code dispatch.store.acknowledge} lets other callers go on. */
    default boolean requiresStore() {
        return false;
    }

    /** Whether this answer only asks the caller to try again, so that the store need not confirm it. */
    default boolean isConflict(R answer) {
        return false;
    }

    /** What the backups run after the owner has given this answer. */
    default RosterCommand<?> forBackups(R answer) {
        return this;
    }

    /**
     * This command with the wall clock of the owner. A command that makes something due needs that, because the
     * caller's clock may differ.
     */
    default RosterCommand<R> at(long ownerTime) {
        return this;
    }

    /** A command with the times at which its owner has run it; see {@link WorkerRoster#setTime}. */
    record Timed<R>(RosterCommand<R> command, long wallTime, long clusterTime) implements RosterCommand<R> {
        @Override
        public AnswerCodec<R> answers() {
            return command.answers();
        }

        @Override
        public R run(WorkerRoster roster) {
            roster.setTime(wallTime, clusterTime);
            return command.run(roster);
        }

        @Override
        public RosterCommand<?> forBackups(R answer) {
            return new Timed<>(command.forBackups(answer), wallTime, clusterTime);
        }
    }

    /** A command whose caller waits for the store, so that the turns of its workers wait for that save too. */
    record Awaited<R>(RosterCommand<R> command) implements RosterCommand<R> {
        @Override
        public AnswerCodec<R> answers() {
            return command.answers();
        }

        @Override
        public R run(WorkerRoster roster) {
            return roster.commands().runAwaited(() -> command.run(roster));
        }

        @Override
        public RosterCommand<?> forBackups(R answer) {
            return new Awaited<>(command.forBackups(answer));
        }
    }
}
