package dev.dispatch.engine.cluster.member.transport;

import com.hazelcast.cluster.Member;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.serialization.Data;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Collects what a {@link Lane} has for other members and for local callers, until the run of the lane ends. Not
 * thread-safe.
 */
final class SendBuffer {
    /** A larger batch saves nothing, and would keep its receiver waiting. */
    private static final int MAX_BYTES = 32 << 10;

    private record Destination(Member member, int lane) {}

    private final Node node;
    private final Invocations invocations;
    private final Map<Destination, Batch> batches = new HashMap<>();
    private final Queue<Frame.Response> localResponses = new ArrayDeque<>();
    private long bytes;

    SendBuffer(Node node, Invocations invocations) {
        this.node = node;
        this.invocations = invocations;
    }

    /**
     * Adds a frame for the thread that serves a partition at another member. {@code payload} is the large part of the
     * frame.
     */
    void add(Member target, int partition, Frame frame, @Nullable Data payload) {
        Destination destination = new Destination(target, partition % Transport.laneCount(target));
        batches.computeIfAbsent(destination, to -> new Batch(to.lane())).frames.add(frame);
        bytes += payload == null ? 0 : payload.totalSize();
    }

    /** Adds a response, unless its caller has left or wants none. */
    void respond(@Nullable Member caller, int partition, Frame.Response response) {
        if (caller == null || response.id() == Frame.UNCONFIRMED) {
            return;
        }
        if (caller.localMember()) {
            deliverLocally(response);
        } else {
            Data value = node.getSerializationService().toData(response.value());
            add(
                    caller,
                    partition,
                    new Frame.Response(response.id(), response.status(), response.backups(), value),
                    value);
        }
    }

    /**
     * Keeps a response for a local caller until the flush. A caller that wakes earlier would compete with this lane for
     * a processor.
     */
    void deliverLocally(Frame.Response response) {
        localResponses.add(response);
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
            while (!localResponses.isEmpty()) {
                invocations.accept(localResponses.remove());
            }
        }
    }

    private void send(Destination destination, Batch batch) {
        if (!batch.send(node, destination.member().getAddress())) {
            batch.requests().forEach(request -> deliverLocally(Frame.Response.refusal(request.id())));
        }
    }
}
