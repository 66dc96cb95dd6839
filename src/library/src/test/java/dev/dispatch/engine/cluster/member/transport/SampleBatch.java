package dev.dispatch.engine.cluster.member.transport;

import com.hazelcast.internal.serialization.Data;
import java.util.List;
import java.util.UUID;

/** Gives tests of other packages the hand-written format of the {@link Transport}. */
public final class SampleBatch {
    public static final Class<?> STATUS = Frame.Status.class;

    private SampleBatch() {}

    /** A batch with each type of frame, and with a different value in each field. */
    public static Object of(Data payload) {
        EntryId entry = new EntryId("map", 2, 3);
        Batch batch = new Batch(1);
        batch.frames.addAll(List.of(
                new Frame.Request(4, entry, payload),
                new Frame.Replay(5, new UUID(6, 7), entry, 8, new long[] {9, 10}, payload),
                new Frame.Response(11, Frame.Status.FAILED, 12, payload),
                Frame.Response.refusal(13),
                new Frame.Task(payload)));
        return batch;
    }
}
