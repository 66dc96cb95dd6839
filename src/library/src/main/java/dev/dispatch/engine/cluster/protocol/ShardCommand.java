package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.memory.AnswerCodec;
import java.util.function.Predicate;

/**
 * A change that a caller sends to a shard. It travels in a {@link DurableCommand} or a {@link MemoryCommand}. The
 * families of commands differ in their topics, and in the types of their answers.
 *
 * @param <R> the answer
 */
public sealed interface ShardCommand<R>
        permits WorkerCommand, UpdateCommand, SendCommand, MessageCommand, MailCommand, FollowUpCommand {
    /**
     * Changes a shard, by the rules of {@link ShardOperation}.
     *
     * @param now the wall clock of the owner, in epoch milliseconds. A command that makes something due needs that
     *     clock, because the caller's may differ
     */
    R run(Shard shard, long now);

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
    default ShardCommand<?> forBackups(R answer) {
        return this;
    }

    /**
     * A command with the times at which its owner has run it; see {@link Shard#setTime}. The backups replay it.
     *
     * @param isAwaited whether the caller waits for the store, so that the turns of its workers wait for that save too
     */
    record Timed<R>(ShardCommand<R> command, long wallTime, long clusterTime, boolean isAwaited)
            implements ShardOperation<R> {
        @Override
        public R run(Shard shard) {
            return isAwaited ? shard.commands().runAwaited(() -> runAtItsTime(shard)) : runAtItsTime(shard);
        }

        private R runAtItsTime(Shard shard) {
            shard.setTime(wallTime, clusterTime);
            return command.run(shard, wallTime);
        }

        Timed<R> awaited() {
            return new Timed<>(command, wallTime, clusterTime, true);
        }

        Timed<?> forBackups(R answer) {
            return new Timed<>(command.forBackups(answer), wallTime, clusterTime, isAwaited);
        }
    }
}
