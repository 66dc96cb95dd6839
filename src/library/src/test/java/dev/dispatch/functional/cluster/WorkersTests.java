package dev.dispatch.functional.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.sqlite.SQLiteDataSource;

/**
 * Several instances of an application with workers of its own, which share this process and find each other on
 * loopback.
 */
@Slow
class WorkersTests {
    record Counter(int turns) {}

    record Visit(String worker, String id, int state) {}

    /** What the workers of all instances have done. */
    private static final ConcurrentLinkedQueue<Visit> VISITS = new ConcurrentLinkedQueue<>();

    private static final Set<String> RUNNING = ConcurrentHashMap.newKeySet();
    private static final ConcurrentLinkedQueue<String> OVERLAPS = new ConcurrentLinkedQueue<>();
    private static volatile CountDownLatch gate = new CountDownLatch(0);

    @Configuration(proxyBeanMethods = false)
    @AutoConfigurationPackage
    @Import({EngineInternals.EngineOnly.class, Client.class, Database.class})
    static class Application {
        @Bean
        Worker<Counter> counters() {
            return new Worker<>() {
                @Override
                public Counter turn(Counter state, Turn turn) throws InterruptedException {
                    if (!RUNNING.add(turn.name())) {
                        OVERLAPS.add(turn.name());
                    }
                    try {
                        gate.await();
                        VISITS.add(new Visit(turn.name(), turn.id(), state.turns()));
                        return new Counter(state.turns() + 1);
                    } finally {
                        RUNNING.remove(turn.name());
                    }
                }

                @Override
                public Schedule schedule(Counter state) {
                    return Schedule.every(Duration.ofMillis(400));
                }
            };
        }
    }

    record Client(Workers<Counter> counters) {}

    @Configuration(proxyBeanMethods = false)
    static class Database {
        @Bean
        @ConditionalOnProperty(name = "dispatch.store.type", havingValue = "application")
        DataSource database(@Value("${database}") String file) {
            SQLiteDataSource database = new SQLiteDataSource();
            database.setUrl("jdbc:sqlite:" + file);
            return database;
        }
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private Workers<Counter> start(String... settings) {
        return dispatch.application(Application.class)
                .properties("logging.level.com.hazelcast=error")
                .run(settings)
                .getBean(Client.class)
                .counters();
    }

    @AfterEach
    void stop() {
        gate.countDown();
        dispatch.closeInstances();
        VISITS.clear();
    }

    @Test
    void workersGoOnWithTheirStateWhenInstancesComeAndGo() {
        Workers<Counter> first = start();
        Map<String, Counter> many = IntStream.range(0, 200)
                .boxed()
                .collect(Collectors.toMap(number -> "Device " + number, number -> new Counter(0)));
        assertThat(first.enlist(many)).isEqualTo(200);
        awaitTurns(first, 2);
        Workers<Counter> second = start();
        awaitTurns(second, 5);
        await().untilAsserted(() ->
                assertThat(second.stream().map(Status::instance).distinct()).hasSize(2));

        assertThat(OVERLAPS).isEmpty();
        EngineInternals.crash(dispatch.instance(0));
        awaitTurns(second, 10);
        OVERLAPS.clear(); // unlike a killed process, this one has ended its turns
        Workers<Counter> third = start();
        awaitTurns(third, 15);
        dispatch.instance(1).close();
        awaitTurns(third, 20);

        assertThat(third.stream()).hasSize(200);
        assertThat(OVERLAPS).isEmpty();
        Map<String, Set<Integer>> states = VISITS.stream()
                .collect(Collectors.groupingBy(Visit::worker, Collectors.mapping(Visit::state, Collectors.toSet())));
        assertThat(states.values())
                .allSatisfy(seen ->
                        assertThat(seen).as("each state follows the one before").hasSize(1 + Collections.max(seen)));
    }

    private static void awaitTurns(Workers<Counter> workers, int turns) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                workers.stream().map(status -> status.state().turns()))
                        .hasSize(200)
                        .allMatch(taken -> taken >= turns));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "application"})
    void workersGoOnAfterAFullStop(String type, @TempDir Path folder) {
        Path file = folder.resolve("workers.db");
        String[] store = {"--dispatch.store.type=" + type, "--dispatch.store.file=" + file, "--database=" + file};
        Workers<Counter> workers = start(store);
        workers.enlist("Ada", new Counter(1_000));
        workers.enlist("Bob", new Counter(2_000));
        workers.enlist("Cid", new Counter(3_000));
        await().until(() -> workers.find("Ada").orElseThrow().state().turns() > 1_002);
        workers.pause("Bob");
        workers.terminate("Cid");
        dispatch.instance(0).close();

        int last = VISITS.stream()
                .filter(visit -> visit.worker().equals("Ada"))
                .mapToInt(Visit::state)
                .max()
                .orElseThrow();
        Workers<Counter> again = start(store);
        await().until(() -> again.find("Ada").orElseThrow().state().turns() > last + 1);
        assertThat(again.find("Bob").orElseThrow()).returns(true, Status::paused);
        assertThat(again.find("Cid")).isEmpty();
        assertThat(VISITS.stream().filter(visit -> visit.worker().equals("Ada")).map(Visit::state))
                .as("no turn is repeated after a graceful stop")
                .doesNotHaveDuplicates();
    }

    @Test
    void updateWaitsForTheRunningTurn() throws Exception {
        gate = new CountDownLatch(1);
        Workers<Counter> workers = start();
        workers.enlist("Ada", new Counter(0));
        await().until(() -> RUNNING.contains("Ada"));
        Thread updating = new Thread(() -> workers.update("Ada", state -> new Counter(state.turns() + 100)));
        updating.start();
        updating.join(200);
        assertThat(updating.isAlive()).isTrue();
        gate.countDown();
        updating.join(10_000);
        assertThat(updating.isAlive()).isFalse();
        await().untilAsserted(() ->
                assertThat(workers.find("Ada").orElseThrow().state().turns()).isGreaterThan(101));
    }
}
