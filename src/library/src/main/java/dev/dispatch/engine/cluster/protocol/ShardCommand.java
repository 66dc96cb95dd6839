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
public sealed interface ShardCommand<R> extends ShardOperation<R>
        permits WorkerCommand,
                UpdateCommand,
                SendCommand,
                MessageCommand,
                MailCommand,
                FollowUpCommand,
                ShardCommand.Timed,
                ShardCommand.Awaited {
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
     * This command with the wall clock of the owner. A command that makes something due needs that, because the
     * caller's clock may differ.
     */
    default ShardCommand<R> at(long ownerTime) {
        return this;
    }

    /** A command with the times at which its owner has run it; see {@link Shard#setTime}. */
    record Timed<R>(ShardCommand<R> command, long wallTime, long clusterTime) implements ShardCommand<R> {
        @Override
        public AnswerCodec<R> answers() {
            return command.answers();
        }

        @Override
        public R run(Shard shard) {
            shard.setTime(wallTime, clusterTime);
            return command.run(shard);
        }

        @Override
        public ShardCommand<?> forBackups(R answer) {
            return new Timed<>(command.forBackups(answer), wallTime, clusterTime);
        }
    }

    /** A command whose caller waits for the store, so that the turns of its workers wait for that save too. */
    record Awaited<R>(ShardCommand<R> command) implements ShardCommand<R> {
        @Override
        public AnswerCodec<R> answers() {
            return command.answers();
        }

        @Override
        public R run(Shard shard) {
            return shard.commands().runAwaited(() -> command.run(shard));
        }

        @Override
        public ShardCommand<?> forBackups(R answer) {
            return new Awaited<>(command.forBackups(answer));
        }
    }
}
