package dev.dispatch.center.store;

import dev.dispatch.center.cluster.LifecyclePhase;
import dev.dispatch.grid.cluster.Handover;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.store.StoreStatus;
import java.time.InstantSource;
import java.util.Map;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.DependsOn;
import org.springframework.stereotype.Component;

/**
 * Runs the {@link WriteBehindLoop} while this center is a member.
 *
 * <p>The store is opened before this center gets rosters, so a store that refuses the center ends the start without
 * disturbing others. If the store was down at the start, a refusal comes later; it is published as an event, and ends
 * the center then.
 */
@Component
@DependsOn("rosterMerges") // which must follow splits and merges while a slow database opens
class StoreLifecycle implements InitializingBean, SmartLifecycle, DisposableBean {
    private final Rosters rosters;
    private final Instances instances;
    private final Handover handover;
    private final WriteBehindLoop loop;
    private volatile boolean running;

    StoreLifecycle(
            Rosters rosters,
            Instances instances,
            Handover handover,
            HeroTable table,
            StoreStatus status,
            DispatchProperties properties,
            TaskFailures failures,
            InstantSource clusterClock,
            ApplicationEventPublisher events) {
        this.rosters = rosters;
        this.instances = instances;
        this.handover = handover;
        boolean isAwaited = properties.store().acknowledge() == DispatchProperties.Acknowledge.STORED;
        this.loop = new WriteBehindLoop(
                table,
                rosters,
                isAwaited,
                this::othersStay,
                status,
                failures.of("store"),
                clusterClock,
                System::nanoTime);
        table.onRefusal = reason -> {
            if (running && table.canLeave()) {
                running = false;
                events.publishEvent(new StartRefusedException(reason));
                loop.abort();
            }
        };
    }

    @Override
    public void afterPropertiesSet() {
        if (rosters.areStored()) {
            loop.open();
            loop.start(); // its heartbeat keeps the run alive if the other centers stop during this start
        }
    }

    @Override
    public void start() {
        running = rosters.areStored();
        loop.serve(Map.of(HeroDatabase.KIND, rosters));
    }

    /** Saves the unsaved changes of all centers. The web server has stopped, and the center leaves the cluster next. */
    @Override
    public void stop() {
        if (running) {
            running = false;
            handover.prepareLastSave();
            loop.stop(this::othersStay);
        }
    }

    /** Whether another center is active. A drained center does not count, because it may be stopping unannounced. */
    private boolean othersStay() {
        return instances.successors(instances.self().id()).stream()
                .anyMatch(center -> center.state() == Instance.State.ACTIVE);
    }

    @Override
    public void destroy() {
        loop.abort();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return LifecyclePhase.STORE;
    }
}
