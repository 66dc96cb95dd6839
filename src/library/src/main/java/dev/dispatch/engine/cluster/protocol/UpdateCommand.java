package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.CommandHandler.UpdateResult;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.memory.AnswerCodec;
import dev.dispatch.engine.shard.worker.Deadline;
import dev.dispatch.engine.shard.worker.StateChange;
import java.util.UUID;
import java.util.function.Predicate;

/** The compare-and-set of a state, and its replay. */
public sealed interface UpdateCommand extends ShardCommand<UpdateResult> {
    @Override
    default AnswerCodec<UpdateResult> answers() {
        return UpdateResult.CODEC;
    }

    /** Replaces the state of a worker; see {@link CommandHandler#update}. */
    @SuppressWarnings("ArrayRecordComponent") // sent, never compared
    record UpdateWorker(
            UUID command, String name, long enlistedAt, long revision, byte[] state, StateChange change, Deadline next)
            implements UpdateCommand {
        @Override
        public UpdateResult run(Shard shard, long now) {
            return shard.commands().update(command, name, enlistedAt, revision, state, change, next, now);
        }

        @Override
        public Predicate<String> affectedNames() {
            return name::equals;
        }

        @Override
        public boolean isConflict(UpdateResult answer) {
            return answer != UpdateResult.MADE;
        }

        @Override
        public ShardCommand<?> forBackups(UpdateResult answer) {
            return isConflict(answer) ? new RefuseUpdate(command, name, enlistedAt, revision) : this;
        }
    }

    /**
     * Replays an {@link UpdateWorker} that the owner has refused. A backup that has missed a change may see no
     * conflict. It must not make the update, because the caller retries with a new command, and a failover would then
     * apply the change twice.
     */
    record RefuseUpdate(UUID command, String name, long enlistedAt, long revision) implements UpdateCommand {
        @Override
        public UpdateResult run(Shard shard, long now) {
            return shard.commands().refuseUpdate(command, name, enlistedAt, revision, now);
        }
    }
}
