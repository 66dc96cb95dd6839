package dev.dispatch.engine.shard.storeless;

import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Reply;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.worker.FollowUp;
import java.util.List;
import java.util.UUID;

/** A copy of a {@code ShardMail} for another replica. */
public record MailSnapshot(
        List<Envelope> messages,
        long lastPosition,
        List<Reply> replies,
        List<UsedKey> keys,
        List<FollowUp> followUps,
        List<UsedKey> receipts,
        List<UUID> unreported) {}
