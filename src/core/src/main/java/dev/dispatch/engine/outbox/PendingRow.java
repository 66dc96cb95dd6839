package dev.dispatch.engine.outbox;

import dev.dispatch.engine.roster.OutboxReceipt;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.application.NewWorker;

/**
 * A committed {@link OutboxRow} that waits for the relay.
 *
 * @param operation a text, because it may be an operation that only a newer version knows
 * @param worker has only a name, unless the operation is ENLIST or PUT
 * @param enlistAt when a new worker counts as enlisted. This is the time of the row, but always after the time of an ended
 *     worker with the same name
 * @param isFollowed whether the outbox has a later row for the same worker, also beyond this page
 */
public record PendingRow(
        RosterId roster,
        OutboxReceipt receipt,
        String operation,
        NewWorker worker,
        long enlistAt,
        boolean isFollowed) {}
