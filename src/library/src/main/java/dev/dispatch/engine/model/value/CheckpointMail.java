package dev.dispatch.engine.model.value;

import dev.dispatch.engine.model.mailbox.Envelope;
import dev.dispatch.engine.model.mailbox.MailChange;
import dev.dispatch.engine.model.mailbox.RemovedMessage;
import dev.dispatch.engine.model.mailbox.UsedKey;
import java.util.List;

/**
 * What a {@link RosterCheckpoint} writes besides workers. If the store rejects any part, it must reject the worker of
 * that {@link MailChange#name}. The next checkpoint then leaves out the worker together with all its parts.
 *
 * @param messages new or changed. In a full checkpoint, they replace all stored messages of the roster, except those of
 *     skipped workers
 * @param followUps in the order in which they must become rows of the outbox
 */
public record CheckpointMail(
        List<Envelope> messages, List<RemovedMessage> removed, List<UsedKey> keys, List<FollowUp> followUps) {}
