package dev.dispatch.engine.cluster.member.transport;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.nio.Packet;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.spi.exception.CallerNotMemberException;
import com.hazelcast.spi.exception.RetryableException;
import com.hazelcast.spi.impl.AllowedDuringPassiveState;
import com.hazelcast.spi.impl.operationservice.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The frames that one partition thread sends to one partition thread of another member. The operation belongs to no
 * partition, because Hazelcast would drop it while that partition migrates. Only its packet names a partition, which
 * selects the thread.
 */
final class Batch extends Operation implements IdentifiedDataSerializable, AllowedDuringPassiveState {
    static final int FACTORY_ID = 4_900;

    private static final Logger log = LoggerFactory.getLogger(Batch.class);

    final List<Frame> frames = new ArrayList<>();

    /** Any partition of the receiving thread. */
    private int lane;

    Batch(int lane) {
        this.lane = lane;
    }

    /** Best effort, like a backup operation of Hazelcast. Returns false if the batch was certainly not sent. */
    boolean send(Node node, Address target) {
        Packet packet =
                new Packet(node.getSerializationService().toBytes(this), lane).setPacketType(Packet.Type.OPERATION);
        return node.getServer().getConnectionManager(EndpointQualifier.MEMBER).transmit(packet, target, lane);
    }

    @Override
    public void run() {
        Transport.of(getNodeEngine().getNode()).lane(lane).receive(getCallerAddress(), frames);
    }

    @Override
    public boolean returnsResponse() {
        return false;
    }

    /** This member may not know a new sender yet. The sender must learn that its requests have not run. */
    @Override
    public void onExecutionFailure(Throwable failure) {
        if (failure instanceof CallerNotMemberException) {
            for (Frame.Request request : requests()) {
                Batch reply = new Batch(request.entry().partition());
                reply.frames.add(Frame.Response.refusal(request.id()));
                reply.send(getNodeEngine().getNode(), getCallerAddress());
            }
        }
    }

    List<Frame.Request> requests() {
        return frames.stream()
                .filter(Frame.Request.class::isInstance)
                .map(Frame.Request.class::cast)
                .toList();
    }

    @Override
    public void logError(Throwable failure) {
        if (failure instanceof RetryableException || failure instanceof HazelcastInstanceNotActiveException) {
            log.debug(
                    "Dropped a batch from {}, because one of the members is joining or has left",
                    getCallerAddress(),
                    failure);
        } else {
            super.logError(failure);
        }
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        out.writeInt(lane);
        out.writeInt(frames.size());
        for (Frame frame : frames) {
            frame.write(out);
        }
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        lane = in.readInt();
        for (int left = in.readInt(); left > 0; left--) {
            frames.add(Frame.read(in));
        }
    }

    @Override
    public int getFactoryId() {
        return FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return 0;
    }
}
