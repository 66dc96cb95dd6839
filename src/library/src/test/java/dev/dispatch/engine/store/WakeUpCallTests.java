package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.partition.Partition;
import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.cluster.protocol.Committer;
import dev.dispatch.engine.model.WorkerId;
import dev.dispatch.engine.store.ItemApplication.Item;
import dev.dispatch.engine.store.save.CommitLoop;
import dev.dispatch.engine.store.save.Relay;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The way from a commit to the relays of two instances. */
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
            List<Relay> relays = List.of(replaceRelay(caller), replaceRelay(other));

            transaction.executeWithoutResult(status -> names("Fan-out", 1_000).forEach(items.onCommit()::run));
            relays.forEach(relay -> verify(relay, timeout(30_000)).requestPass());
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

    private Relay replaceRelay(ConfigurableApplicationContext instance) {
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
        Relay relay = mock();
        when(relay.applyWorkers(any(), any(), any())).then(call -> {
            call.<Set<WorkerId>>getArgument(0).forEach(worker -> named.add(worker.name()));
            return 1_000L;
        });
        ((CommitLoop) Objects.requireNonNull(Committer.of(member))).setRelay(relay);
        return relay;
    }
}
