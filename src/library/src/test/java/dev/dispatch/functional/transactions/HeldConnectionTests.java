package dev.dispatch.functional.transactions;

import static dev.dispatch.fixtures.TenantRouter.TENANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TenantRouter;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.functional.transactions.Shop.Append;
import dev.dispatch.functional.transactions.Shop.Note;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** Requests read by JPA, keep their connection as open-in-view does, and then use workers. */
@Slow
class HeldConnectionTests {
    private static final int CONNECTIONS = 10;
    private static final int REQUESTS = 20;
    private static final String SETTING = "spring.jpa.open-in-view=false";
    private static final Note NOTE = new Note("new");

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    @TempDir
    Path folder = Path.of("");

    @AfterEach
    void stop() {
        TENANT.remove();
        dispatch.close(); // before JUnit deletes the folder
    }

    private Shop start(String url, DataSource source, String... arguments) {
        return new Shop(dispatch, url, source, true, Shop.Variant.USUAL, arguments);
    }

    private HikariDataSource poolOfOne(String url) {
        HikariDataSource pool = dispatch.pool(url);
        pool.setMaximumPoolSize(1);
        return pool;
    }

    /** Runs the requests at once. The first ones wait until they hold the whole pool. Returns the failures by name. */
    private static Map<String, Throwable> failuresOf(Shop shop, String prefix, Consumer<String> request) {
        Map<String, Throwable> failures = new ConcurrentHashMap<>();
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Boolean> poolIsFull = new CompletableFuture<>();
        IntStream.range(0, REQUESTS)
                .mapToObj(number -> prefix + number)
                .map(name -> new SimpleAsyncTaskExecutor()
                        .submitCompletable(() -> shop.holdingConnection(() -> {
                            if (begun.incrementAndGet() == CONNECTIONS) {
                                poolIsFull.complete(true);
                            }
                            assertThat(poolIsFull).succeedsWithin(PatientWaits.LIMIT);
                            Optional.ofNullable(catchThrowable(() -> request.accept(name)))
                                    .ifPresent(failure -> failures.put(name, failure));
                        })))
                .toList()
                .forEach(CompletableFuture::join);
        return failures;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void requestsSucceedWhileTheyHoldTheWholePool(boolean hasRouter) {
        String url = TestDatabase.POSTGRESQL.create(folder);
        DataSource pool = dispatch.pool(url);
        Shop shop = start(url, hasRouter ? new LazyConnectionDataSourceProxy(new TenantRouter(pool, Map.of())) : pool);

        assertThat(failuresOf(shop, "Plain ", name -> shop.notes.enlist(name, NOTE)))
                .isEmpty();
        assertThat(failuresOf(shop, "Plain ", name -> shop.notes.send(name, new Append("key"))))
                .isEmpty();
        assertThat(failuresOf(shop, "Absent ", shop.notes::findEnded)).isEmpty();
        assertThat(failuresOf(shop, "Deferred ", name -> shop.notes.onCommit().enlist(name, NOTE)))
                .isEmpty();

        assertThat(TestDatabase.names(url, "dispatch_workers")).hasSize(2 * REQUESTS);
    }

    @Test
    void changeWithoutATransactionFollowsTheRowsOfItsName() {
        String url = TestDatabase.POSTGRESQL.create(folder);
        Shop shop = start(url, dispatch.pool(url), "--dispatch.workers.notes.max-messages=1");
        shop.notes.enlist("Ada", NOTE);
        shop.notes.pause("Ada");
        shop.service.join(() ->
                IntStream.range(0, 2).forEach(_ -> shop.notes.onCommit().send("Ada", new Append(null))));

        shop.holdingConnection(() -> shop.notes.onCommit().put("Ada", new Note("late")));

        assertThat(shop.inMemory("Ada")).isEqualTo("new, paused");
        shop.notes.resume("Ada");
        await().untilAsserted(() -> assertThat(shop.inMemory("Ada")).startsWith("late"));
    }

    @Test
    void storeThatBorrowsRefusesSomeRequestsAndSavesTheOthers() {
        String url = TestDatabase.POSTGRESQL.create(folder);
        Shop shop = start(url, new DelegatingDataSource(dispatch.pool(url)) {});

        Map<String, Throwable> failures = failuresOf(shop, "Note ", name -> shop.notes.enlist(name, NOTE));

        assertThat(failures.values())
                .hasSizeBetween(1, REQUESTS - CONNECTIONS + 1)
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(WorkersUnavailableException.class)
                        .hasMessageContainingAll("the call is refused", SETTING));
        assertThat(failures.keySet()).map(shop::inMemory).containsOnly("absent");
        assertThat(TestDatabase.names(url, "dispatch_workers")).hasSize(REQUESTS - failures.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void holderOfTheOnlyConnectionIsRefusedWithTheSettingToChange(boolean hasRouter) {
        String url = TestDatabase.SQLITE.createAsRecommended(folder);
        Shop shop = start(url, hasRouter ? new TenantRouter(poolOfOne(url), Map.of()) : poolOfOne(url));
        shop.notes.enlist("Bob", NOTE);

        shop.holdingConnection(() -> {
            assertThatIllegalStateException()
                    .isThrownBy(() -> shop.notes.enlist("Ada", NOTE))
                    .withMessageEndingWith(SETTING);
            assertThatIllegalStateException()
                    .isThrownBy(() -> shop.notes.onCommit().enlist("Ada", NOTE))
                    .withMessageEndingWith(SETTING);
            assertThatIllegalStateException()
                    .isThrownBy(() -> shop.notes.findEnded("Ada"))
                    .withMessageEndingWith(SETTING);
            assertThat(shop.notes.findEnded("Bob")).as("needs no store").isEmpty();
        });

        assertThat(shop.notes.enlist("Ada", NOTE)).isTrue();
    }

    @Test
    void connectionOfATenantDoesNotBlockTheStore() {
        String url = TestDatabase.SQLITE.createAsRecommended(folder);
        DataSource north = poolOfOne(TestDatabase.SQLITE.createAsRecommended(folder));
        Shop shop = start(url, new TenantRouter(poolOfOne(url), Map.of("north", north)));

        TENANT.set("north");
        shop.holdingConnection(() -> shop.notes.enlist("Ada", NOTE));
        shop.service.read(() -> shop.notes.enlist("Bob", NOTE));

        assertThat(TestDatabase.names(url, "dispatch_workers")).containsExactly("Ada", "Bob");
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "prefer-stored"})
    void operationThatNeedNotWaitForTheStoreMayBlockIt(String acknowledge) {
        String url = TestDatabase.SQLITE.createAsRecommended(folder);
        Shop shop = start(url, poolOfOne(url), "--dispatch.store.acknowledge=" + acknowledge);

        shop.service.read(() -> shop.notes.enlist("Ada", NOTE));

        await().untilAsserted(() -> assertThat(shop.inStore("Ada")).contains("new"));
    }

    @Test
    void listenerThatSuspendsTheOnlyConnectionKeepsTheOrderOfItsMessages() {
        String url = TestDatabase.SQLITE.createAsRecommended(folder);
        Shop shop = new Shop(dispatch, url, poolOfOne(url), false, Shop.Variant.USUAL);

        shop.service.join(() -> {
            shop.notes.onCommit().enlist("Ada", NOTE);
            shop.listen(() -> shop.service.suspend(() -> shop.notes.onCommit().send("Ada", new Append(null))));
        });

        await().untilAsserted(() -> assertThat(shop.inStore("Ada")).contains("new+"));
    }

    @Test
    void callbackOfAnotherManagerCommitsNoOuterTransaction() {
        String url = TestDatabase.POSTGRESQL.create(folder);
        Shop shop = new Shop(dispatch, url, dispatch.pool(url), false, Shop.Variant.USUAL);

        CallerPlace.WRITING.enter(shop, false, () -> {
            shop.notes.onCommit().enlist("Outer", NOTE);
            CallerPlace.OTHER_DATABASE.enter(
                    shop,
                    true,
                    () -> CallerPlace.afterCommit(() -> shop.notes.onCommit().enlist("Inner", NOTE)));
        });

        await().until(shop::outbox, List::isEmpty);
        assertThat(shop.inMemory("Outer")).isEqualTo("absent");
    }

    @Test
    void lazyConnectionBlocksTheStoreOnlyOnceItIsTaken() {
        String url = TestDatabase.SQLITE.createAsRecommended(folder);
        Shop shop =
                new Shop(dispatch, url, new LazyConnectionDataSourceProxy(poolOfOne(url)), false, Shop.Variant.USUAL);

        shop.service.read(() -> {
            shop.notes.enlist("Ada", NOTE);
            shop.afterQuery(() -> assertThatIllegalStateException().isThrownBy(() -> shop.notes.enlist("Bob", NOTE)));
        });

        assertThat(TestDatabase.names(url, "dispatch_workers")).containsExactly("Ada");
    }

    /** By default, the driver takes the lock only with the first write. */
    @Test
    void transactionOfSqliteThatDefersItsLockBlocksTheStoreOnlyOnceItHasWritten() {
        String url = TestDatabase.SQLITE.create(folder);
        DataSource pool = dispatch.pool(url);
        Shop shop = start(url, pool);

        shop.service.read(() -> shop.notes.enlist("Ada", NOTE));
        shop.service.join(() -> {
            shop.service.suspend(() -> shop.notes.enlist("Bob", NOTE));
            new JdbcTemplate(pool).execute("CREATE TABLE orders (id INT)");
            assertThatIllegalStateException()
                    .isThrownBy(() -> shop.service.suspend(() -> shop.notes.enlist("Eve", NOTE)))
                    .withMessageContaining("write lock of SQLite");
        });

        assertThat(shop.inMemory("Eve")).isEqualTo("absent");
        assertThat(TestDatabase.names(url, "dispatch_workers")).containsExactly("Ada", "Bob");
    }
}
