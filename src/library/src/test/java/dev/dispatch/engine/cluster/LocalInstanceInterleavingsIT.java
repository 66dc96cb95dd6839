package dev.dispatch.engine.cluster;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.testing.Interleavings;
import dev.dispatch.testing.Nightly;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@Nightly
class LocalInstanceInterleavingsIT {
    private static final Instant NOW = Instant.ofEpochMilli(1);

    @Test
    void lastAnnouncedStateIsLeaving() {

        HazelcastInstance hazelcast = hazelcast();
        Interleavings.check(Instance.State.LEAVING, () -> {
            List<Instance.State> announced = new ArrayList<>();
            LocalInstance center =
                    new LocalInstance(hazelcast, () -> NOW, "Gotham", status -> announced.add(status.state()));

            Interleavings.runAll(center::announce, center::announceAgain, () -> center.become(Instance.State.LEAVING));

            return announced.getLast();
        });
    }

    private static HazelcastInstance hazelcast() {
        Member member = stub(
                Member.class,
                Map.of(
                        "getUuid", new UUID(0, 1),
                        "getSocketAddress", new InetSocketAddress(InetAddress.getLoopbackAddress(), 5701)));
        return stub(
                HazelcastInstance.class, Map.of("getCluster", stub(Cluster.class, Map.of("getLocalMember", member))));
    }

    @SuppressWarnings("ReferenceEquality") // it implements equals
    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (stub, method, arguments) -> switch (method.getName()) {
                    case "equals" -> stub == arguments[0];
                    case "hashCode" -> System.identityHashCode(stub);
                    default -> results.get(method.getName());
                }));
    }
}
