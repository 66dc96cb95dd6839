package dev.dispatch.engine.store.membership;

import static dev.dispatch.fixtures.CounterApplication.countersOf;
import static dev.dispatch.fixtures.CounterApplication.transactionsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.lifecycle.Engine;
import dev.dispatch.fixtures.CounterApplication;
import dev.dispatch.fixtures.CounterApplication.Add;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.test.util.ReflectionTestUtils;

/** A laptop shares the database of a server, but the two cannot reach each other. */
@Slow
class UnreachableInstanceTests {
    /** An instance with TLS cannot talk to one without, as if it were on another network. */
    private static final String APART = "--dispatch.cluster.tls=true";

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private CompletableFuture<ConfigurableApplicationContext> start(String... settings) {
        var application = CounterApplication.in(dispatch)
                .properties(
                        "dispatch.cluster.discovery=tcp",
                        "dispatch.cluster.port=" + FreePorts.first(),
                        "dispatch.password=a password for tests");
        return CompletableFuture.supplyAsync(() -> application.run(settings), new SimpleAsyncTaskExecutor());
    }

    @Test
    void serverRunsTheWorkersAlthoughACallerWasListedFirst() {
        var laptop = start(APART, "--dispatch.caller-only=true").join();
        transactionsOf(laptop)
                .executeWithoutResult(status -> countersOf(laptop).onCommit().send("Counter", new Add(1)));

        var server = start();

        assertThat(server).succeedsWithin(PatientWaits.LIMIT);
        await().until(() ->
                countersOf(server.join()).find("Counter").map(Status::state).equals(Optional.of(1)));
    }

    @Test
    void laptopEndsItsStartWhileTheServerLives() {
        var server = start().join();

        var laptop = start(APART);
        await().ignoreExceptions().until(() -> {
            letAnHourPass(dispatch.instance(1));
            return laptop.isDone();
        });

        assertThatThrownBy(laptop::join)
                .rootCause()
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("which it cannot reach");
        assertThat(countersOf(server).call("Counter", new Add(1))).isEqualTo(1);
    }

    /** Backdates the first answer of the database. A heartbeat that is under way can undo that. */
    private static void letAnHourPass(ConfigurableApplicationContext instance) {
        if (!instance.isActive()) {
            return;
        }
        Object engine = Objects.requireNonNull(
                instance.getBeanFactory().getSingleton(instance.getBeanNamesForType(Engine.class, false, false)[0]));
        Object service = ((Optional<?>) field(field(field(engine, "state"), "store"), "membership")).orElseThrow();
        Heartbeat heartbeat = (Heartbeat) field(service, "heartbeat");
        MembershipSnapshot read = heartbeat.latest().orElseThrow();
        ReflectionTestUtils.setField(
                heartbeat,
                "latest",
                new MembershipSnapshot(
                        read.self(),
                        read.readAt(),
                        read.readAt() - Duration.ofHours(1).toNanos(),
                        read.list(),
                        read.rows(),
                        read.pulses(),
                        read.reports(),
                        read.dead(),
                        read.competitors(),
                        read.pauses()));
    }

    private static Object field(Object owner, String name) {
        return Objects.requireNonNull(ReflectionTestUtils.getField(owner, name));
    }
}
