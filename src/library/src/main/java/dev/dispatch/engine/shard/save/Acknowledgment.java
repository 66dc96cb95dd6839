package dev.dispatch.engine.shard.save;

import dev.dispatch.engine.shard.mailbox.Reply;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Tells a caller that the store has its change, or that its message is handled.
 *
 * @param caller the process of the caller
 * @param ticket identifies one copy of a command in that process
 * @param rejection why the store lacks a worker of the command after all; else empty
 * @param reply null unless the caller waits for the outcome of a message
 * @param isStored false for a reply that is only in memory, which the caller must fetch by {@code ShardMail.claim}
 */
public record Acknowledgment(
        UUID caller,
        long ticket,
        String rejection,
        @Nullable Reply reply,
        boolean isStored) {

    public Acknowledgment(UUID caller, long ticket, String rejection) {
        this(caller, ticket, rejection, null, true);
    }

    public static Acknowledgment of(Reply reply, boolean isStored) {
        return new Acknowledgment(reply.caller().process(), reply.caller().ticket(), "", reply, isStored);
    }
}
