package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.ShardMail;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.KeyCheck;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.memory.AnswerCodec;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The further steps of a message on its way. Each answers whether it has taken effect. */
public sealed interface MessageCommand extends ShardCommand<Boolean> {
    @Override
    default AnswerCodec<Boolean> answers() {
        return AnswerCodec.FLAG;
    }

    /**
     * Sends a message that has no outbox to wait in, so it may exceed the limit of the mailbox; see
     * {@link ShardMail#forward}.
     */
    record Forward(Message message, @Nullable NewWorker initial, KeyCheck key) implements MessageCommand {
        @Override
        public Boolean run(Shard shard, long now) {
            return shard.processedCommands()
                    .once(
                            message.id(),
                            answers(),
                            () -> shard.mail().forward(message, initial, key, Integer.MAX_VALUE, now));
        }

        @Override
        public Predicate<String> affectedNames() {
            return message.name()::equals;
        }
    }

    /** Brings one check for each of these messages; see {@link ShardMail#settle}. */
    record Settle(List<UUID> messages, List<KeyCheck> keys) implements MessageCommand {
        @Override
        public Boolean run(Shard shard, long now) {
            for (int i = 0; i < messages.size(); i++) {
                shard.mail().settle(messages.get(i), keys.get(i), now);
            }
            return true;
        }
    }

    /**
     * Brings the check of a message that waits for the successor of its finished worker; see {@link ShardMail#passOn}.
     */
    record PassOn(Message checked, KeyCheck key, @Nullable NewWorker successor) implements MessageCommand {
        @Override
        public Boolean run(Shard shard, long now) {
            shard.mail().passOn(checked, key, successor, now);
            return true;
        }
    }

    /** See {@link ShardMail#claim}. */
    record ClaimReply(UUID command, String name, UUID message, long token) implements MessageCommand {

        @Override
        public Boolean run(Shard shard, long now) {
            return shard.processedCommands()
                    .once(command, answers(), () -> shard.mail().claim(message, token));
        }

        @Override
        public Predicate<String> affectedNames() {
            return name::equals;
        }
    }

    /**
     * If there is no reply and the message does not wait either, then the shard has lost track of the call.
     *
     * @param isPaused whether the worker is paused, and handles no message
     */
    record CallProgress(@Nullable Reply reply, boolean isWaiting, boolean isPaused) {}

    record FindReply(String name, UUID message) implements ShardQuery<CallProgress> {

        @Override
        public CallProgress run(Shard shard) {
            boolean isWaiting = Stream.concat(
                            shard.mailOperations().mailbox(name).stream().map(Envelope::message),
                            shard.mail().unchecked())
                    .anyMatch(each -> each.id().equals(message) && each.caller() != null);
            WorkerSnapshot worker = shard.find(name);
            boolean isPaused =
                    worker != null && worker.entry().paused() && !worker.entry().isReceiving();
            return new CallProgress(shard.mail().findReply(message), isWaiting, isPaused);
        }
    }
}
