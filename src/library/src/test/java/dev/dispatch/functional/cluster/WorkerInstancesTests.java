package dev.dispatch.functional.cluster;

import static dev.dispatch.worker.WorkerInstance.State.ACTIVE;
import static dev.dispatch.worker.WorkerInstance.State.DRAINED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.ScriptedJobs;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.InstanceChangedEvent;
import dev.dispatch.worker.WorkerInstance;
import dev.dispatch.worker.WorkerInstances;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;

@Slow
class WorkerInstancesTests {

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final ScriptedJobs script = new ScriptedJobs();
    private final List<String> events = new CopyOnWriteArrayList<>();

    private ConfigurableApplicationContext start(String name) {
        ApplicationListener<PayloadApplicationEvent<Object>> listener = ApplicationListener.forPayload(payload -> {
            if (payload instanceof InstanceChangedEvent event) {
                events.add("%s: %s %s".formatted(name, event.name(), event.change()));
            }
        });
        return script.in(dispatch)
                .beans(context -> context.addApplicationListener(listener))
                .run("--dispatch.instance-name=" + name);
    }

    private void awaitEvents(String... expected) {
        await().untilAsserted(() -> assertThat(events).containsExactlyInAnyOrder(expected));
        events.clear();
    }

    @Test
    void eachInstanceReportsTheOthersThatJoinLeaveOrAreLost() {
        start("Ada");
        start("Bob");
        awaitEvents("Ada: Bob JOINED");

        ConfigurableApplicationContext cy = start("Cy");
        awaitEvents("Ada: Cy JOINED", "Bob: Cy JOINED");

        cy.close();
        awaitEvents("Ada: Cy LEFT", "Bob: Cy LEFT");

        EngineInternals.crash(dispatch.instance(0));
        awaitEvents("Bob: Ada LOST");

        start("Ada");
        awaitEvents("Bob: Ada JOINED");
    }

    @Test
    void drainMovesTheShareAndResumeBringsItBack() {
        WorkerInstances instances = start("Zed").getBean(WorkerInstances.class);
        start("Ada");
        dispatch.awaitMembers();
        await().until(() ->
                instances.all().stream().filter(each -> each.state() == ACTIVE).count() == 2);

        instances.drain("Ada");

        await().untilAsserted(() -> assertThat(instances.all())
                .containsExactly(
                        new WorkerInstance("Zed", ACTIVE, 1, true), new WorkerInstance("Ada", DRAINED, 0, false)));
        assertThatIllegalStateException()
                .isThrownBy(() -> instances.drain("Zed"))
                .withMessageContaining("last active instance");
        assertThatThrownBy(() -> instances.resume("ada"))
                .isInstanceOf(NoSuchElementException.class)
                .hasMessageEndingWith("the instances are Ada, Zed");

        instances.resume("Ada");

        await().untilAsserted(() ->
                assertThat(instances.all()).map(WorkerInstance::share).containsExactlyInAnyOrder(26.0 / 53, 27.0 / 53));
        assertThat(events).as("a drain is no departure").containsExactly("Zed: Ada JOINED");
    }
}
