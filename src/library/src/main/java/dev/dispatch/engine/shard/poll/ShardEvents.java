package dev.dispatch.engine.shard.poll;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Reply;
import java.util.List;

/**
 * What has happened in a shard since its last answer, for the turn loop to act on. Best effort: events are not
 * replicated, and get lost with their answer.
 *
 * @param gaveUp the workers whose turns have used up their attempts, or have crashed too often
 * @param replies for waiting callers. With a store, the next save sends them too
 * @param hasFollowUps whether a shard without a store has follow-ups. An answer says so for new ones, and then once a
 *     second. With a store, whether messages wait for the check of their idempotency keys
 */
public record ShardEvents(List<Envelope> deadLetters, List<GaveUp> gaveUp, List<Reply> replies, boolean hasFollowUps) {

    public static final ShardEvents NONE = new ShardEvents(List.of(), List.of(), List.of(), false);

    /** {@code isPaused} is false for a job that only skips its run. */
    public record GaveUp(String name, int attempts, String failure, boolean isPaused) {}
}
