package dev.dispatch.engine.store;

import static org.awaitility.Awaitility.await;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import dev.dispatch.testing.FreePorts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A cluster of two instances in this process. */
final class TwoInstances implements AutoCloseable {

    final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

    private final List<Integer> ports = List.of(FreePorts.first(), FreePorts.first());

    TwoInstances(Supplier<SpringApplicationBuilder> application) {
        try {
            ports.forEach(port -> contexts.add(start(application.get(), port)));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private ConfigurableApplicationContext start(SpringApplicationBuilder application, int port) {
        return application
                .web(WebApplicationType.NONE)
                .run(
                        "--dispatch.cluster.name=items-" + ports.get(0),
                        "--dispatch.cluster.port=" + port,
                        "--dispatch.cluster.members=127.0.0.1:%s,127.0.0.1:%s".formatted(ports.get(0), ports.get(1)));
    }

    /** Waits until the members share the rosters, and returns them in the order of the contexts. */
    List<HazelcastInstance> awaitMembers() {
        return ports.stream().map(TwoInstances::awaitMember).toList();
    }

    private static HazelcastInstance awaitMember(int port) {
        HazelcastInstance member = Hazelcast.getAllHazelcastInstances().stream()
                .filter(each -> each.getCluster().getLocalMember().getAddress().getPort() == port)
                .findAny()
                .orElseThrow();
        await().until(() -> member.getPartitionService().isClusterSafe()
                && member.getPartitionService().getPartitions().stream()
                                .map(Partition::getOwner)
                                .distinct()
                                .count()
                        == 2);
        return member;
    }

    @Override
    public void close() {
        for (int index = contexts.size() - 1; index >= 0; index--) {
            contexts.get(index).close();
        }
    }
}
