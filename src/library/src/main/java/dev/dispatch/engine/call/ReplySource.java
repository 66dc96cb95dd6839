package dev.dispatch.engine.call;

import dev.dispatch.engine.model.mailbox.Message;
import dev.dispatch.engine.model.mailbox.Reply;
import dev.dispatch.engine.turn.pool.CallerLimit;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Waits for the outcomes of messages, either in the cluster or in a unit test. */
public interface ReplySource {

    /**
     * Sends a message, and returns its reply once that is as safe as an acknowledged call.
     *
     * @param send sends a message with this caller, and returns the message
     * @param wait ends the call early in a deadlock
     * @throws WorkersUnavailableException if the outcome is unknown
     */
    Reply await(Function<Message.Caller, Message> send, Duration timeout, CallerLimit.Wait wait);

    /** The exception for a message that was sent, but has no confirmed reply. */
    static WorkersUnavailableException noReply(Message message, String reason, @Nullable Throwable cause) {
        return new WorkersUnavailableException(
                "No reply of '%s' to %s: %s; the message may still be handled"
                        .formatted(message.name(), message.type(), reason),
                cause);
    }
}
