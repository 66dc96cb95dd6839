package dev.dispatch.engine.cluster.member.internals;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.util.HashUtil;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import org.springframework.util.ReflectionUtils;

/**
 * Reaches behind the public interface of Hazelcast. {@code HazelcastInternalsTests} checks what the compiler cannot.
 */
public final class HazelcastInternals {
    // Hazelcast tells some events only to its log
    static final String REFUSAL_LOGGER = "com.hazelcast.security";
    static final String INCOMPATIBLE = "Incompatible partition count";
    static final String MASTER_NOT_SET = "Cannot set master address to ";

    private HazelcastInternals() {}

    /** The member must be running. */
    public static Node node(HazelcastInstance hazelcast) {
        return ((HazelcastInstanceProxy) hazelcast).getOriginal().node;
    }

    /** The version of a member's view of its cluster. */
    public static int memberListVersion(HazelcastInstance hazelcast) {
        return ((ClusterServiceImpl) hazelcast.getCluster()).getMemberListVersion();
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
        return partitionOf(serialized, partitions);
    }

    /** The partition of an integer key. */
    public static int partitionOf(int key, int partitions) {
        return partitionOf(ByteBuffer.allocate(Integer.BYTES).putInt(key).array(), partitions);
    }

    private static int partitionOf(byte[] serialized, int partitions) {
        return HashUtil.hashToIndex(HashUtil.MurmurHash3_x86_32(serialized, 0, serialized.length), partitions);
    }

    /** The time since the first member has formed the cluster, even if that member has left. */
    public static Duration ageOfCluster(HazelcastInstance member) {
        return Duration.ofMillis(
                node(member).getClusterService().getClusterClock().getClusterUpTime());
    }
}
