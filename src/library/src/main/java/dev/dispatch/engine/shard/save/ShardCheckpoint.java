package dev.dispatch.engine.shard.save;

import dev.dispatch.engine.shard.common.ShardVersion;
import dev.dispatch.engine.shard.mailbox.Envelope;
import dev.dispatch.engine.shard.mailbox.Erasure;
import dev.dispatch.engine.shard.mailbox.MailChange;
import dev.dispatch.engine.shard.mailbox.RemovedMessage;
import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.shard.worker.FollowUp;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.util.List;

/**
 * All that one transaction must write to move the store from one version of a shard to a later one.
 *
 * @param workers those that have changed or ended in between, one of each name
 * @param isFull whether {@code workers} and {@code skipped} have all living workers. The save then ends all other
 *     living rows of the shard
 * @param skipped if it is full, the names of the workers that the store rejects; their rows stay as they are
 * @param receipts the rows of the outbox whose effects the workers have; the save deletes them
 * @param acknowledgments what the waiting callers are told after the commit
 */
public record ShardCheckpoint(
        ShardVersion from,
        ShardVersion to,
        List<WorkerSnapshot> workers,
        boolean isFull,
        List<String> skipped,
        List<OutboxReceipt> receipts,
        Mail mail,
        List<Acknowledgment> acknowledgments) {

    /**
     * What a checkpoint writes besides workers. If the store rejects any part, it must reject the worker of that
     * {@link MailChange#name}. The next checkpoint then leaves out the worker together with all its parts.
     *
     * @param messages new or changed. In a full checkpoint, they replace all stored messages of the shard, except those
     *     of skipped workers
     * @param followUps in the order in which they must become rows of the outbox
     * @param erasures come before all else, because the checkpoint may have a new worker of the same name
     */
    public record Mail(
            List<Envelope> messages,
            List<RemovedMessage> removed,
            List<UsedKey> keys,
            List<FollowUp> followUps,
            List<Erasure> erasures) {}
}
