package dev.dispatch.engine.cluster.member.transport;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import java.io.IOException;
import java.util.Objects;

/** Identifies an entry of a map. {@code partition} must be that of the key. */
public record EntryId(String map, int key, int partition) {
    void write(ObjectDataOutput out) throws IOException {
        out.writeString(map);
        out.writeInt(key);
        out.writeInt(partition);
    }

    static EntryId read(ObjectDataInput in) throws IOException {
        return new EntryId(Objects.requireNonNull(in.readString()), in.readInt(), in.readInt());
    }
}
