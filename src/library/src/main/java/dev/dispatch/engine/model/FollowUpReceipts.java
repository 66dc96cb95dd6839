package dev.dispatch.engine.model;

import dev.dispatch.engine.model.mailbox.UsedKey;
import dev.dispatch.engine.model.mailbox.UsedKeys;
import dev.dispatch.engine.model.value.FollowUp;
import java.time.Duration;
import java.util.UUID;

/**
 * The follow-ups that a roster without a store has applied, and that their sources may still have. A source can be
 * unable to act for longer than a roster remembers commands. So a receipt stays until its source has removed the
 * follow-up.
 */
public final class FollowUpReceipts {

    /** Only a crash or an outage just after the removal leaves a receipt behind for this long. */
    private static final long RETENTION_MILLIS = Duration.ofDays(30).toMillis();

    final UsedKeys receipts = new UsedKeys();

    FollowUpReceipts() {}

    public void add(FollowUp followUp, long now) {

        receipts.add(new UsedKey(followUp.row().name(), followUp.id().toString(), now + RETENTION_MILLIS));
    }

    public boolean contains(FollowUp followUp) {
        return receipts.find(followUp.row().name(), followUp.id().toString()) != null;
    }

    public void remove(String target, UUID followUp) {
        receipts.remove(target, followUp.toString());
    }
}
