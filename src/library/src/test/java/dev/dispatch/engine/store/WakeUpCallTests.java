package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.store.ItemApplication.Item;
import dev.dispatch.engine.store.outbox.RelayNotifier.WakeUp;
import dev.dispatch.grid.member.PeerMessage;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The way from a commit to the owners of its workers. */
@Slow
class WakeUpCallTests {

    private final int port = FreePorts.first();
    private final int otherPort = FreePorts.first();
    private final Set<String> named = ConcurrentHashMap.newKeySet();

    @Test
    void commitNamesItsWorkersToTheirOwnersUnlessItIsAFanOut(@TempDir Path folder) {
        try (HikariDataSource pool = ItemApplication.pool(TestDatabase.H2.create(folder));
                ConfigurableApplicationContext caller = start(pool, port);
                ConfigurableApplicationContext other = start(pool, otherPort)) {
            @SuppressWarnings("unchecked")
            Workers<Item> items = caller.getBean(Workers.class);
            TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(pool));
            List<AtomicBoolean> passes = List.of(listenAt(caller), listenAt(other));

            transaction.executeWithoutResult(status -> names("Fan-out", 1_000).forEach(items.onCommit()::run));
            passes.forEach(isRequested -> await().untilTrue(isRequested));
            transaction.executeWithoutResult(status -> names("Item", 50).forEach(items.onCommit()::run));

            await().untilAsserted(() -> assertThat(named).hasSameElementsAs(names("Item", 50)));
        }
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }

    private ConfigurableApplicationContext start(HikariDataSource pool, int ownPort) {
        return ItemApplication.on(pool)
                .web(WebApplicationType.NONE)
                .run(
                        "--dispatch.cluster.name=items-" + port,
                        "--dispatch.cluster.port=" + ownPort,
                        "--dispatch.cluster.members=127.0.0.1:" + port + ",127.0.0.1:" + otherPort);
    }

    /** Receives the wake-up calls of an instance. The result tells whether one has asked for a pass. */
    private AtomicBoolean listenAt(ConfigurableApplicationContext instance) {
        int memberPort = instance.getEnvironment().getRequiredProperty("dispatch.cluster.port", Integer.class);
        HazelcastInstance member = Hazelcast.getAllHazelcastInstances().stream()
                .filter(each -> each.getCluster().getLocalMember().getAddress().getPort() == memberPort)
                .findAny()
                .orElseThrow();
        await().until(() -> member.getPartitionService().isClusterSafe()
                && member.getPartitionService().getPartitions().stream()
                                .map(Partition::getOwner)
                                .distinct()
                                .count()
                        == 2);
        AtomicBoolean isPassRequested = new AtomicBoolean();
        PeerMessage.receive(member, WakeUp.class, call -> {
            isPassRequested.compareAndSet(false, call.workers().isEmpty());
            call.workers().forEach(worker -> named.add(worker.name()));
        });
        return isPassRequested;
    }
}
