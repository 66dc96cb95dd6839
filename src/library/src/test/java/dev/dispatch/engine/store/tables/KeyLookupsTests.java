package dev.dispatch.engine.store.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.shard.mailbox.UsedKey;
import dev.dispatch.engine.store.sql.Database;
import dev.dispatch.engine.store.sql.StoreException;
import dev.dispatch.engine.store.sql.dialect.Dialects;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.datasource.DelegatingDataSource;

class KeyLookupsTests {

    @RegisterExtension
    final OpenStores stores = new OpenStores();

    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private final CompletableFuture<Boolean> mayConnect = new CompletableFuture<>();
    private final KeyLookups keys;
    private volatile @Nullable String outage;

    KeyLookupsTests() {
        DataSource pool = stores.pool("jdbc:h2:mem:" + UUID.randomUUID());
        TestMail.commit(
                stores.opened(pool), OpenStores.SITES, TestMail.keys(List.of(new UsedKey("Ada", "7", "Note", 9))));
        DataSource counted = new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                connections.incrementAndGet();
                mayConnect.join();
                if (failures.getAndDecrement() > 0) {
                    throw new SQLException("Connection reset");
                }
                return super.getConnection();
            }
        };
        keys = new KeyLookups(
                new Database(counted, Dialects.H2, "The store", WorkerSchema.names("shop")), () -> outage);
    }

    @AfterEach
    void close() {
        keys.close();
    }

    private boolean contains(int key) {
        return keys.find("sites", "Ada", String.valueOf(key), 1).isPresent();
    }

    @Test
    void concurrentLookupsShareAQuery() {
        Map<Integer, Boolean> answers = new ConcurrentHashMap<>();
        List<Thread> turns = IntStream.range(0, 32)
                .mapToObj(key -> new Thread(() -> answers.put(key, contains(key))))
                .toList();
        turns.forEach(Thread::start);
        await().until(() -> turns.stream().allMatch(turn -> turn.getState() == Thread.State.TIMED_WAITING));

        mayConnect.complete(true);

        await().until(() -> answers.size() == turns.size());
        assertThat(answers).allSatisfy((key, isUsed) -> assertThat(isUsed).isEqualTo(key == 7));
        assertThat(connections).hasValueLessThanOrEqualTo(2);
    }

    @Test
    void prefetchedKeysShareTheNextQuery() {
        mayConnect.complete(true);

        List<LongFunction<Optional<UsedKey>>> lookups = IntStream.range(0, 128)
                .mapToObj(key -> keys.prefetch("sites", "Ada", String.valueOf(key)))
                .toList();

        assertThat(IntStream.range(0, 128)
                        .filter(key -> lookups.get(key).apply(8).isPresent()))
                .containsExactly(7);
        assertThat(lookups.get(7).apply(9)).as("after its expiry").isEmpty();
        assertThat(connections).hasValue(1);
    }

    @Test
    void prefetchedKeyIsLookedUpAgainIfTheQueryOfAnotherHasFailed() {
        mayConnect.complete(true);
        failures.set(2);
        LongFunction<Optional<UsedKey>> prefetched = keys.prefetch("sites", "Ada", "7");

        assertThatThrownBy(() -> contains(1)).isInstanceOf(StoreException.class);

        assertThat(prefetched.apply(1)).isPresent();
    }

    @Test
    void failedLookupIsRetriedOnce() {
        mayConnect.complete(true);
        failures.set(3);

        assertThatThrownBy(() -> contains(7))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("Connection reset");
        assertThat(contains(7)).isTrue();
    }

    @Test
    void waitForABorrowedConnectionEndsWhenAnOutageBegins() {
        var lookup = CompletableFuture.supplyAsync(() -> contains(7), task -> new Thread(task).start());
        await().until(() -> connections.get() == 1);

        outage = "Calls are not durable";

        assertThatThrownBy(lookup::join).hasMessageEndingWith("is away");
        mayConnect.complete(true);
    }

    @Test
    void lookupInAKnownOutageDoesNotConnect() {
        outage = "Calls are not durable";

        assertThatThrownBy(() -> contains(7)).isInstanceOf(StoreException.class);
        assertThat(connections).hasValue(0);
    }
}
