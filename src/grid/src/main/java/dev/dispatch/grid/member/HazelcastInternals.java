package dev.dispatch.grid.member;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.util.HashUtil;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.springframework.util.ReflectionUtils;

/** Reaches behind the public interface of Hazelcast. Check its callers with each upgrade of Hazelcast. */
public final class HazelcastInternals {
    private HazelcastInternals() {}

    /** The member must be running. */
    public static Node node(HazelcastInstance hazelcast) {
        return ((HazelcastInstanceProxy) hazelcast).getOriginal().node;
    }

    static Field clusterServiceField(String name) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(ClusterServiceImpl.class, name));
        ReflectionUtils.makeAccessible(field);
        return field;
    }

    /** The partition of a text key. Unlike Hazelcast's own method, it needs no running member. */
    public static int partitionOf(String key, int partitions) {
        byte[] text = key.getBytes(StandardCharsets.UTF_8);
        byte[] serialized = ByteBuffer.allocate(Integer.BYTES + text.length)
                .putInt(text.length)
                .put(text)
                .array();
        return HashUtil.hashToIndex(HashUtil.MurmurHash3_x86_32(serialized, 0, serialized.length), partitions);
    }
}
