package dev.dispatch.engine.store.outbox;

import static dev.dispatch.engine.cluster.member.RecordCodec.recordType;

import dev.dispatch.engine.cluster.member.CompactType;
import java.util.List;

/** The Compact types of the commands that the outbox sends to shards. */
public final class OutboxTypes {
    private OutboxTypes() {}

    public static List<CompactType<?>> all() {
        return List.of(
                recordType("dispatch.apply-outbox", ApplyOutbox.class),
                recordType("dispatch.outbox-results", ApplyOutbox.Results.class),
                recordType("dispatch.outbox-change", ApplyOutbox.Change.class),
                recordType("dispatch.pending-row", PendingRow.class),
                recordType("dispatch.wake-relay", RelayNotifier.WakeUp.class));
    }
}
