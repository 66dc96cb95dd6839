package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.engine.cluster.member.PeerMessage;
import dev.dispatch.engine.store.outbox.RelayNotifier.WakeUp;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ItemApplication;
import dev.dispatch.fixtures.ItemApplication.Item;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The way from a commit to the owners of its workers. */
@Slow
class WakeUpCallTests {

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Set<String> named = ConcurrentHashMap.newKeySet();

    @Test
    void commitNamesItsWorkersToTheirOwnersUnlessItIsAFanOut(@TempDir Path folder) {
        HikariDataSource pool = dispatch.pool(TestDatabase.H2.create(folder));
        var first = ItemApplication.in(dispatch).storingIn(pool).run();
        ItemApplication.in(dispatch).storingIn(pool).run();
        Workers<Item> items = workers(first, "items");
        TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(pool));
        List<AtomicBoolean> passes =
                dispatch.awaitMembers().stream().map(this::listenAt).toList();

        transaction.executeWithoutResult(status -> names("Fan-out", 1_000).forEach(items.onCommit()::run));
        passes.forEach(isRequested -> await().untilTrue(isRequested));
        transaction.executeWithoutResult(status -> names("Item", 50).forEach(items.onCommit()::run));

        await().untilAsserted(() -> assertThat(named).hasSameElementsAs(names("Item", 50)));
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }

    /** Receives the wake-up calls of an instance. The result tells whether one has asked for a pass. */
    private AtomicBoolean listenAt(HazelcastInstance member) {
        AtomicBoolean isPassRequested = new AtomicBoolean();
        PeerMessage.receive(member, WakeUp.class, call -> {
            isPassRequested.compareAndSet(false, call.workers().isEmpty());
            call.workers().forEach(worker -> named.add(worker.name()));
        });
        return isPassRequested;
    }
}
