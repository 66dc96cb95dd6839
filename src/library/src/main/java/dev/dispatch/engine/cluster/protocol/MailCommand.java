package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.mailbox.Message;
import dev.dispatch.engine.shard.memory.AnswerCodec;
import dev.dispatch.engine.shard.query.MessageSelection;
import dev.dispatch.engine.shard.worker.NewWorker;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;

/** An operator's change of messages. It answers how many it has changed, and is idempotent for each command id. */
public sealed interface MailCommand extends ShardCommand<Integer> {
    @Override
    default AnswerCodec<Integer> answers() {
        return AnswerCodec.COUNT;
    }

    record Retry(UUID command, List<Message> messages, List<NewWorker> initial, int limit) implements MailCommand {
        @Override
        public Integer run(Shard shard, long now) {
            return shard.processedCommands()
                    .once(command, () -> shard.mailOperations().retry(messages, initial, limit, now));
        }

        @Override
        public Predicate<String> affectedNames() {
            return name -> messages.stream().anyMatch(message -> message.name().equals(name));
        }
    }

    record Discard(UUID command, MessageSelection selection) implements MailCommand {
        @Override
        public Integer run(Shard shard, long now) {
            return shard.processedCommands()
                    .once(command, () -> shard.mailOperations().discard(selection, now));
        }

        @Override
        public Predicate<String> affectedNames() {
            return selection.workers().matcher();
        }
    }
}
