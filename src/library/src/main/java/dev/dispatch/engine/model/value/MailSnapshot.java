package dev.dispatch.engine.model.value;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.Reply;
import dev.dispatch.engine.model.mailbox.UsedKey;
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
