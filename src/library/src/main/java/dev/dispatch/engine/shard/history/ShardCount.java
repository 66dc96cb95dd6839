package dev.dispatch.engine.shard.history;

import dev.dispatch.engine.shard.mailbox.MailCount;

/**
 * The numbers of workers and of their messages, and the estimated heap for one replica of their shards.
 *
 * @param gaveUp the workers that Dispatch itself has paused, after failures or after crashes
 */
public record ShardCount(long workers, long failing, long paused, long gaveUp, MailCount mail, long bytes) {
    public static final ShardCount NONE = new ShardCount(0, 0, 0, 0, MailCount.NONE, 0);

    public ShardCount plus(ShardCount other) {
        return new ShardCount(
                workers + other.workers,
                failing + other.failing,
                paused + other.paused,
                gaveUp + other.gaveUp,
                mail.plus(other.mail),
                bytes + other.bytes);
    }
}
