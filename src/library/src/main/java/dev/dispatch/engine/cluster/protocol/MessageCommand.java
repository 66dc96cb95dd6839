package dev.dispatch.engine.cluster.protocol;

import dev.dispatch.engine.model.RosterMail;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.KeyCheck;
import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.mailbox.Reply;
import dev.dispatch.engine.model.roster.AnswerCodec;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.WorkerSnapshot;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The further steps of a message on its way. Each answers whether it has taken effect. */
public sealed interface MessageCommand extends RosterCommand<Boolean> {
    @Override
    default AnswerCodec<Boolean> answers() {
        return AnswerCodec.FLAG;
    }

    /**
     * Sends a message that has no outbox to wait in, so it may exceed the limit of the mailbox; see
     * {@link RosterMail#forward}.
     */
    record Forward(Message message, @Nullable NewWorker initial, KeyCheck key, long now) implements MessageCommand {
        @Override
        public Forward at(long ownerTime) {
            return new Forward(message, initial, key, ownerTime);
        }

        @Override
        public Boolean run(WorkerRoster roster) {
            return roster.processedCommands()
                    .once(
                            message.id(),
                            answers(),
                            () -> roster.mail().forward(message, initial, key, Integer.MAX_VALUE, now));
        }

        @Override
        public Predicate<String> affectedNames() {
            return message.name()::equals;
        }
    }

    /** Brings one check for each of these messages; see {@link RosterMail#settle}. */
    record Settle(List<UUID> messages, List<KeyCheck> keys, long now) implements MessageCommand {
        @Override
        public Settle at(long ownerTime) {
            return new Settle(messages, keys, ownerTime);
        }

        @Override
        public Boolean run(WorkerRoster roster) {
            for (int i = 0; i < messages.size(); i++) {
                roster.mail().settle(messages.get(i), keys.get(i), now);
            }
            return true;
        }
    }

    /**
     * Brings the check of a message that waits for the successor of its finished worker; see {@link RosterMail#passOn}.
     */
    record PassOn(Message checked, KeyCheck key, @Nullable NewWorker successor, long now) implements MessageCommand {
        @Override
        public PassOn at(long ownerTime) {
            return new PassOn(checked, key, successor, ownerTime);
        }

        @Override
        public Boolean run(WorkerRoster roster) {
            roster.mail().passOn(checked, key, successor, now);
            return true;
        }
    }

    /** See {@link RosterMail#claim}. */
    record ClaimReply(UUID command, String name, UUID message, long token, long now) implements MessageCommand {

        @Override
        public Boolean run(WorkerRoster roster) {
            return roster.processedCommands()
                    .once(command, answers(), () -> roster.mail().claim(message, token));
        }

        @Override
        public Predicate<String> affectedNames() {
            return name::equals;
        }
    }

    /**
     * If there is no reply and the message does not wait either, then the roster has lost track of the call.
     *
     * @param isPaused whether the worker is paused, and handles no message
     */
    record CallProgress(@Nullable Reply reply, boolean isWaiting, boolean isPaused) {}

    record FindReply(String name, UUID message) implements RosterQuery<CallProgress> {

        @Override
        public CallProgress run(WorkerRoster roster) {
            boolean isWaiting = Stream.concat(
                            roster.mailOperations().mailbox(name).stream().map(Envelope::message),
                            roster.mail().unchecked())
                    .anyMatch(each -> each.id().equals(message) && each.caller() != null);
            WorkerSnapshot worker = roster.find(name);
            boolean isPaused =
                    worker != null && worker.entry().paused() && !worker.entry().isReceiving();
            return new CallProgress(roster.mail().findReply(message), isWaiting, isPaused);
        }
    }
}
