package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.ShardMail;
import dev.dispatch.engine.shard.ShardMail.SendResult;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.memory.AnswerCodec;
import dev.dispatch.engine.shard.worker.NewWorker;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The message of a {@code send} or a {@code call}, and its replays. */
public sealed interface SendCommand extends ShardCommand<SendResult> {
    @Override
    default AnswerCodec<SendResult> answers() {
        return SendResult.CODEC;
    }

    /** See {@link ShardMail#send}. A refusal is remembered too, so a late copy cannot overturn it. */
    record Send(UUID command, Message message, @Nullable NewWorker initial, KeyCheck key, int limit)
            implements SendCommand {
        @Override
        public SendResult run(Shard shard, long now) {
            return shard.processedCommands()
                    .once(command, answers(), () -> shard.mail().send(message, initial, key, limit, now));
        }

        @Override
        public Predicate<String> affectedNames() {
            return message.name()::equals;
        }

        @Override
        public boolean awaitsStore() {
            return message.caller() == null;
        }

        @Override
        public boolean isConflict(SendResult answer) {
            return answer != SendResult.ACCEPTED;
        }

        @Override
        public ShardCommand<?> forBackups(SendResult answer) {
            return isConflict(answer) ? new Refuse(command, answer) : new Accept(command, message, initial, key);
        }
    }

    /**
     * Replays a {@link Send} that the owner has accepted. A backup that has missed a change might see a full mailbox or
     * no worker, and drop the message.
     */
    record Accept(UUID command, Message message, @Nullable NewWorker initial, KeyCheck key) implements SendCommand {

        @Override
        public SendResult run(Shard shard, long now) {
            return shard.processedCommands().once(command, answers(), () -> {
                shard.mail().forward(message, initial, key, Integer.MAX_VALUE, now);
                return SendResult.ACCEPTED;
            });
        }
    }

    /**
     * Replays a {@link Send} that the owner has refused. A backup that has missed a change might accept the message.
     */
    record Refuse(UUID command, SendResult answer) implements SendCommand {

        @Override
        public SendResult run(Shard shard, long now) {
            return shard.processedCommands().once(command, answers(), () -> answer);
        }
    }
}
