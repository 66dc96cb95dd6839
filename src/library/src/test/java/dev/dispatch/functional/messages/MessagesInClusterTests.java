package dev.dispatch.functional.messages;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.TestDatabase;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.MessageFailedException;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.WorkerMessage;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.ScopedSpan;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Messages between real instances. Each test follows one cluster through its life, because the starts take most of the
 * time.
 */
@Slow
class MessagesInClusterTests {
    private static final String STORE = "--dispatch.store.type=application";
    private static final String ACCEPTS_IN_OUTAGE = "--dispatch.store.acknowledge=prefer-stored";
    private static final List<String> NAMES =
            IntStream.range(0, 6).mapToObj(number -> "Ada " + number).toList();

    /** The second has no initial state. */
    private static final List<String> ORDERS = List.of("Order", "?Order");

    private static final Append PAYMENT = new Append("paid ", "payment");

    sealed interface Edit extends WorkerMessage<String> {}

    record Append(String text, @Nullable String idempotencyKey) implements Edit {
        Append(String text) {
            this(text, null);
        }
    }

    /** Only the second version knows this message. */
    record Reverse() implements Edit {}

    /** Appends texts to its state. Workers in {@link #NAMES} pass each text on to a copy of another kind. */
    private abstract class Texts<M extends Edit> implements Receiver<String, M> {
        private final ApplicationContext instance;

        Texts(ApplicationContext instance) {
            this.instance = instance;
        }

        @Override
        public String receive(String state, M edit, Turn turn) {
            if (!(edit instanceof Append append)) {
                return new StringBuilder(state).reverse().toString();
            }
            switch (append.text()) {
                case "fail" -> throw new IllegalStateException("No ink");
                case "trace" -> {
                    return Objects.requireNonNull(tracer.currentSpan())
                            .context()
                            .traceId();
                }
                case "block" -> {
                    blocked.release();
                    unblocked.join();
                }
                case "finish" -> turn.finish();
                case "repeat key" ->
                    ORDERS.forEach(name -> texts(instance).afterTurn(turn).send(name, PAYMENT));
                case "put" -> {
                    texts(instance).afterTurn(turn).put("Replaced", "new");
                    texts(instance).afterTurn(turn).enlist("Free", "new");
                }
                default -> {}
            }
            if (NAMES.contains(turn.name())) {
                copies(instance).afterTurn(turn).send("Copy of " + turn.name(), new Append(append.text()));
            }
            return state + append.text();
        }

        @Override
        public @Nullable String initial(String name) {
            initialized.add(name);
            return name.startsWith("?") ? null : "";
        }
    }

    private final class FirstVersion extends Texts<Append> {
        FirstVersion(ApplicationContext instance) {
            super(instance);
        }
    }

    private final class SecondVersion extends Texts<Edit> {
        SecondVersion(ApplicationContext instance) {
            super(instance);
        }
    }

    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        @Bean
        ObservationRegistry observations(Tracer tracer) {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(new DefaultTracingObservationHandler(tracer));
            return registry;
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Semaphore blocked = new Semaphore(0);
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();

    /** Without a processor, OpenTelemetry creates no spans. */
    private final Tracer tracer = new OtelTracer(
            SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
                    .build()
                    .get("test"),
            new OtelCurrentTraceContext(),
            event -> {});

    private final Set<String> initialized = ConcurrentHashMap.newKeySet();
    private volatile boolean isAway;

    private final DataSource database = new DelegatingDataSource(TestDatabase.connect(dispatch.memoryDatabase())) {
        @Override
        public Connection getConnection() throws SQLException {
            if (isAway) {
                throw new SQLTransientConnectionException("Connection refused");
            }
            return super.getConnection();
        }
    };

    private final JdbcTemplate jdbc = new JdbcTemplate(database);

    @AfterEach
    void unblock() {
        isAway = false;
        unblocked.complete(true);
        threads.shutdownNow();
    }

    @Test
    void withoutAStoreMessagesSurviveARollingDeployAndAFailover() {
        var old = start("old");
        var next = start("next");
        awaitBalance(next);
        assertCallsReachBothOwners(next);
        assertChangesWaitForARunningMessage(texts(next));

        List<String> atOld = namesAt(next, "old", "Deployed").limit(2).toList();
        List.of(new Append("ab"), new Reverse(), new Append("c"))
                .forEach(edit -> texts(next).send(atOld.get(0), edit));
        awaitState(texts(next), atOld.get(0), "ab");
        assertThat(texts(next).call(atOld.get(1), new Append("free"))).isEqualTo("free");
        blockCopies(next);
        old.close();
        awaitState(texts(next), atOld.get(0), "bac");

        var last = start("last");
        Map<String, String> watched = watchTexts(last);
        awaitBalance(last);
        NAMES.forEach(name -> copies(last).resume("Copy of " + name));
        sendAndCrash(last, next);
        awaitTextsAndCopies(last, "abcdefg");
        awaitWatched(watched, "abcdefg");
    }

    @Test
    void withAStoreMessagesSurviveAnOutageAFailoverAndAFullStop() {
        var first = start("first", STORE, ACCEPTS_IN_OUTAGE);
        var second = start("second", STORE, ACCEPTS_IN_OUTAGE);
        awaitBalance(first);
        assertCallsReachBothOwners(first);
        assertChangesWaitForARunningMessage(texts(first));
        texts(first).call("Bob", new Append("a", "key"));
        // On a slow machine, prefer-stored may answer before the save
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(storedState("Bob")).isEqualTo("\"a\""));

        Map<String, String> watched = watchTexts(first);
        isAway = true;
        assertThat(texts(first).call("Bob", new Append("b"))).isEqualTo("ab");
        assertThat(texts(second).call("Bob", new Append("c"))).isEqualTo("abc");
        texts(first).send("Bob", new Append("repeat", "key"));
        texts(first).send("Bob", new Append("d", "other key"));
        isAway = false;
        await().untilAsserted(() -> assertThat(storedState("Bob")).isEqualTo("\"abcd\""));

        blockCopies(first);
        awaitWatched(watched, "abcd");
        sendAndCrash(first, second);
        awaitWatched(watched, "abcdefg");
        awaitState(texts(first), "Bob", "abcd");
        first.close();

        var last = start("last", STORE);
        NAMES.forEach(name -> copies(last).resume("Copy of " + name));
        awaitTextsAndCopies(last, "abcdefg");
        assertThat(texts(last).call("Bob", new Append("repeat", "key"))).isEqualTo("abcd");
    }

    @Test
    void repeatOfAStoredKeyLeavesAnEndedWorkerAlone() {
        var first = start("first", STORE);
        Workers<String> before = texts(first);
        for (String name : ORDERS) {
            before.enlist(name, "");
            before.call(name, PAYMENT);
            before.send(name, new Append("block"));
            before.send(name, new Append("finish"));
            before.send(name, PAYMENT);
        }
        var calls = ORDERS.stream()
                .map(name -> CompletableFuture.supplyAsync(() -> before.call(name, PAYMENT), threads))
                .toList();
        var lost = CompletableFuture.supplyAsync(() -> before.call("?Order", new Append("late", "new key")), threads);
        awaitRows("dispatch_messages", 9);
        unblocked.complete(true);
        assertThat(calls).map(CompletableFuture::join).containsOnly("paid blockfinish");
        assertThatThrownBy(lost::join).hasMessageContaining("The worker has finished");
        awaitRows("dispatch_messages", 0);
        first.close();

        // A shard loads only the workers that have ended within the last hour
        jdbc.update("UPDATE dispatch_workers SET ended_at = ended_at - 7200000");
        String select = "SELECT name, enlisted_at, ended_at FROM dispatch_workers WHERE finished = 1 ORDER BY name";
        var records = jdbc.queryForList(select);
        Workers<String> texts = texts(start("last", STORE));
        texts.call("Bob", new Append("repeat key"));
        awaitRows("dispatch_outbox", 0);
        for (String name : ORDERS) {
            texts.send(name, PAYMENT);
            texts.onCommit().send(name, PAYMENT);
            new TransactionTemplate(new DataSourceTransactionManager(database))
                    .executeWithoutResult(status -> texts.onCommit().send(name, PAYMENT));
            assertThat(texts.call(name, PAYMENT)).isEqualTo("paid blockfinish");
        }
        awaitRows("dispatch_outbox", 0);
        awaitRows("dispatch_messages", 0);
        assertThat(jdbc.queryForList(select)).hasSize(2).isEqualTo(records);

        jdbc.update("DELETE FROM dispatch_workers WHERE finished = 1");
        assertThat(texts.call("Order", PAYMENT)).isEmpty();
        assertThatThrownBy(() -> texts.call("?Order", PAYMENT)).isInstanceOf(NoSuchElementException.class);

        isAway = true;
        assertThatThrownBy(() -> texts.send("?Order", PAYMENT))
                .isInstanceOf(WorkersUnavailableException.class)
                .hasMessageContaining("Cannot check the idempotency key");
    }

    @Test
    void messagesForAbsentWorkersAwaitTheCheckOfTheirKeys() {
        var first = start("first", STORE, ACCEPTS_IN_OUTAGE);
        Workers<String> texts = texts(first);
        for (String name : ORDERS) {
            texts.enlist(name, "");
            texts.call(name, PAYMENT);
            texts.call(name, new Append("finish"));
        }
        awaitRows("dispatch_workers WHERE finished = 1", 2);
        String select =
                "SELECT name, state, enlisted_at, ended_at FROM dispatch_workers WHERE name LIKE '%Order' ORDER BY name";
        var records = jdbc.queryForList(select);
        // This transaction cannot reach the outbox
        TransactionTemplate elsewhere =
                new TransactionTemplate(new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

        isAway = true;
        elsewhere.executeWithoutResult(status -> Stream.of("Order", "?Order", "New", "?New")
                .forEach(name -> texts.onCommit().send(name, PAYMENT)));
        texts.send("Order", PAYMENT);
        texts.send("Sent", PAYMENT);
        var call = CompletableFuture.supplyAsync(() -> texts.call("Called", PAYMENT), threads);
        await().until(() -> call.isDone() || initialized.contains("Called"));
        isAway = false;

        assertThat(call.join()).isEqualTo("paid ");
        awaitState(texts, "Sent", "paid ");
        awaitState(texts, "New", "paid ");
        awaitRows("dispatch_messages WHERE name = '?New' AND status = 'DEAD'", 1);
        awaitRows("dispatch_messages", 1);
        assertThat(jdbc.queryForList(select)).isEqualTo(records);
        first.close();

        // What a crash of all instances leaves before the check
        jdbc.update("UPDATE dispatch_messages SET name = '?Order', status = 'UNCHECKED',"
                + " roster = (SELECT roster FROM dispatch_workers WHERE name = '?Order')");
        start("last", STORE);
        awaitRows("dispatch_messages", 0);
    }

    /** Returns the latest states of {@link #NAMES}. */
    private static Map<String, String> watchTexts(ConfigurableApplicationContext instance) {
        Map<String, String> latest = new ConcurrentHashMap<>();
        NAMES.forEach(name -> texts(instance)
                .watch(name, found -> latest.put(name, found.map(Status::state).orElse("absent"))));
        return latest;
    }

    private static void awaitWatched(Map<String, String> latest, String state) {
        await().untilAsserted(
                        () -> assertThat(latest.values()).hasSameSizeAs(NAMES).containsOnly(state));
    }

    private void awaitRows(String table, int count) {
        await().untilAsserted(() ->
                assertThat(jdbc.queryForList("SELECT name FROM " + table)).hasSize(count));
    }

    private void assertCallsReachBothOwners(ConfigurableApplicationContext caller) {
        Workers<String> texts = texts(caller);
        for (var owner : EngineInternals.instances(caller).all()) {
            String name = namesAt(caller, owner.name(), "Called").findFirst().orElseThrow();
            new TransactionTemplate(new DataSourceTransactionManager(database))
                    .executeWithoutResult(status -> texts.onCommit().send(name, new Append("a")));
            awaitState(texts, name, "a");
            texts.send(name, new Append("b"));
            assertThatThrownBy(() -> texts.call(name, new Append("fail")))
                    .isInstanceOf(MessageFailedException.class)
                    .hasMessageContaining("No ink");
            assertThat(texts.call(name, new Append("c"))).isEqualTo("abc");

            ScopedSpan request = tracer.startScopedSpan("request");
            String trace = texts.call(name, new Append("trace"));
            request.end();
            assertThat(trace).isEqualTo(request.context().traceId());

            texts.pause(name);
            assertThatThrownBy(() -> texts.call(name, new Append("d")))
                    .hasMessageEndingWith("the worker is paused; the message may still be handled");
            texts.resume(name);
            awaitState(texts, name, trace + "d");
        }
    }

    private void assertChangesWaitForARunningMessage(Workers<String> texts) {
        texts.send("Updated", new Append("block"));
        texts.send("Replaced", new Append("block"));
        await().until(() -> blocked.availablePermits() == 2);
        assertThat(texts.find("Updated").orElseThrow())
                .returns("", Status::state)
                .returns(null, Status::nextTurn);
        AtomicInteger tries = new AtomicInteger();
        var updated = CompletableFuture.supplyAsync(
                () -> texts.update("Updated", state -> {
                    tries.incrementAndGet();
                    return state + " update";
                }),
                threads);
        texts.send("Source", new Append("put"));
        awaitState(texts, "Free", "new");
        await().until(() -> tries.get() > 1);

        unblocked.complete(true);
        assertThat(updated.join()).isEqualTo("block update");
        awaitState(texts, "Replaced", "new");
    }

    /** Fills the mailboxes of the copies, so that two follow-ups wait for each. */
    private static void blockCopies(ConfigurableApplicationContext instance) {
        for (String name : NAMES) {
            copies(instance).enlist("Copy of " + name, "");
            copies(instance).pause("Copy of " + name);
            List.of("a", "b", "c", "d").forEach(text -> texts(instance).call(name, new Append(text)));
        }
    }

    private static void sendAndCrash(ConfigurableApplicationContext sender, ConfigurableApplicationContext victim) {
        List.of("e", "f", "g")
                .forEach(text -> NAMES.forEach(name -> texts(sender).send(name, new Append(text))));
        EngineInternals.crash(victim);
    }

    private static void awaitTextsAndCopies(ConfigurableApplicationContext instance, String state) {
        for (String name : NAMES) {
            awaitState(texts(instance), name, state);
            awaitState(copies(instance), "Copy of " + name, state);
        }
    }

    private static void awaitState(Workers<String> workers, String name, String state) {
        await().pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(WorkersUnavailableException.class)
                .untilAsserted(() -> assertThat(workers.find(name).map(Status::state))
                        .as(name)
                        .contains(state));
    }

    private @Nullable String storedState(String name) {
        return jdbc.queryForObject("SELECT state FROM dispatch_workers WHERE name = ?", String.class, name);
    }

    private static Stream<String> namesAt(ConfigurableApplicationContext instance, String owner, String prefix) {
        Shards shards = EngineInternals.shards(instance, "texts");
        return IntStream.range(0, 1_000)
                .mapToObj(number -> prefix + number)
                .filter(name -> shards.ownerName(shards.key(name)).equals(owner));
    }

    private static void awaitBalance(ConfigurableApplicationContext instance) {
        Shards shards = EngineInternals.shards(instance, "texts");
        await().atMost(Duration.ofMinutes(2))
                .until(() -> Math.abs(2 * shards.own().size() - shards.all().size()) <= 1
                        && EngineInternals.member(instance)
                                .getPartitionService()
                                .isClusterSafe());
    }

    /** The instance "old" runs the first version. */
    private ConfigurableApplicationContext start(String name, String... settings) {
        return dispatch.application(Application.class)
                .singleton("database", database)
                .singleton("tracer", tracer)
                .beans(context -> {
                    context.registerBean("copies", FirstVersion.class, () -> new FirstVersion(context));
                    if (name.equals("old")) {
                        context.registerBean("texts", FirstVersion.class, () -> new FirstVersion(context));
                    } else {
                        context.registerBean("texts", SecondVersion.class, () -> new SecondVersion(context));
                    }
                })
                .properties("dispatch.instance-name=" + name, "dispatch.workers.copies.max-messages=2")
                .run(settings);
    }

    private static Workers<String> texts(ApplicationContext instance) {
        return workers(instance, "texts");
    }

    private static Workers<String> copies(ApplicationContext instance) {
        return workers(instance, "copies");
    }
}
