package dev.dispatch.grid.member.transport;

import com.hazelcast.cluster.Member;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.serialization.Data;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects what a {@link Lane} has for other members, until the run of the lane ends. Not thread-safe. */
final class SendBuffer {
    /** A larger batch saves nothing, and would keep its receiver waiting. */
    private static final int MAX_BYTES = 32 << 10;

    private record Destination(Member member, int lane) {}

    private final Node node;
    private final Invocations invocations;
    private final Map<Destination, Batch> batches = new HashMap<>();
    private long bytes;

    SendBuffer(Node node, Invocations invocations) {
        this.node = node;
        this.invocations = invocations;
    }

    /** Adds a frame for the thread that serves a partition at another member. {@code payload} is the large part of the frame. */
    void add(Member target, int partition, Frame frame, @Nullable Data payload) {
        Destination destination = new Destination(target, partition % Transport.laneCount(target));
        batches.computeIfAbsent(destination, to -> new Batch(to.lane())).frames.add(frame);
        bytes += payload == null ? 0 : payload.totalSize();
    }

    /** Adds a response, unless its caller has left. */
    void respond(@Nullable Member caller, int partition, Frame.Response response) {
        if (caller == null) {
            return;
        }
        if (caller.localMember()) {
            invocations.accept(response);
        } else {
            Data value = node.getSerializationService().toData(response.value());
            add(
                    caller,
                    partition,
                    new Frame.Response(response.id(), response.status(), response.backups(), value),
                    value);
        }
    }

    boolean isFull() {
        return bytes >= MAX_BYTES;
    }

    void flush() {
        try {
            batches.forEach(this::send);
        } finally {
            batches.clear();
            bytes = 0;
        }
    }

    private void send(Destination destination, Batch batch) {
        if (!batch.send(node, destination.member().getAddress())) {
            batch.requests().forEach(request -> invocations.accept(Frame.Response.refusal(request.id())));
        }
    }
}
