package dev.dispatch.engine.store.outbox;

import static dev.dispatch.grid.member.RecordCodec.recordType;

import dev.dispatch.engine.cluster.protocol.CommitterQuery.WakeRelay;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.grid.member.CompactType;
import java.util.List;

/** The Compact types of the commands that the outbox sends to rosters. */
public final class OutboxTypes {
    private OutboxTypes() {}

    public static List<CompactType<?>> all() {
        return List.of(
                recordType("dispatch.apply-outbox", ApplyOutbox.class),
                recordType("dispatch.outbox-change", ApplyOutbox.Change.class),
                recordType("dispatch.pending-row", PendingRow.class),
                recordType("dispatch.worker-id", WorkerId.class),
                new CompactType<>(
                        "dispatch.wake-store",
                        new WakeRelay(List.of()),
                        in -> new WakeRelay(List.of(in.readArrayOfCompact("workers", WorkerId.class))),
                        (out, wake) -> out.writeArrayOfCompact(
                                "workers", wake.workers().toArray(WorkerId[]::new))));
    }
}
