package dev.dispatch.center.operations;

import dev.dispatch.center.cluster.LocalCenter;
import dev.dispatch.center.cluster.ShutdownRequested;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.settings.CountFormat;
import dev.dispatch.grid.cluster.InstanceEvent.Left;
import dev.dispatch.grid.cluster.InstanceEvent.Lost;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.grid.settings.ProcessShutdown;
import dev.dispatch.grid.time.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;

/** Logs the lifecycle of this center. Only one center of the cluster logs that another one left or was lost. */
@Component
final class CenterLog {
    private static final Logger log = LoggerFactory.getLogger(CenterLog.class);

    private static final long CHECK_MILLIS = 250;

    /** After 5 s, the log says that the center is not ready yet. */
    private static final int CHECKS_BEFORE_NOTICE = 20;

    private final LocalCenter center;
    private final CenterHealthIndicator health;
    private final Loop readinessChecks;
    private int failedChecks;
    private volatile boolean isShutdownRequested;

    CenterLog(LocalCenter center, CenterHealthIndicator health, TaskFailures failures) {
        this.center = center;
        this.health = health;
        this.readinessChecks = new Loop("readiness-log", this::logIfReady, CHECK_MILLIS, failures.of("readiness-log"));
    }

    @EventListener(ApplicationReadyEvent.class)
    void awaitReadiness() {
        readinessChecks.start();
    }

    /**
     * "Ready" means what it means for {@code /readyz}. Spring is ready earlier, for example before the heroes are
     * loaded.
     */
    private long logIfReady() {
        if (ProcessShutdown.inProgress()) {
            readinessChecks.stop();
        } else if (Status.UP.equals(health.health().getStatus())) {
            log.info("{} is ready at {}", center.city(), center.url());
            readinessChecks.stop();
        } else if (++failedChecks == CHECKS_BEFORE_NOTICE) {
            log.info(
                    "{} has started at {}, but is not ready yet; /actuator/health/readiness says why",
                    center.city(),
                    center.url());
        }
        return CHECK_MILLIS;
    }

    @EventListener
    void log(Takeover takeover) {
        log.info(
                "{} took over {} from {}; their turns continue {}",
                takeover.to(),
                CountFormat.superheroes(takeover.heroes()),
                takeover.from(),
                CountFormat.lateness(takeover.gapMillis()));
    }

    @EventListener
    void log(Left event) {
        log.info("{} left the cluster; its superheroes have moved to the other centers", event.name());
    }

    @EventListener
    void log(Lost event) {
        log.warn("Lost {}; the other centers take over its superheroes", event.name());
    }

    /** Runs before {@link GracefulExit} begins the shutdown. */
    @EventListener(ShutdownRequested.class)
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void noteShutdownRequest() {
        isShutdownRequested = true;
    }

    @EventListener(ContextClosedEvent.class)
    void logShutdown() {
        readinessChecks.stop();
        log.info(
                "{} is shutting down{}; its superheroes move to the other centers",
                center.city(),
                isShutdownRequested ? " on request" : "");
    }
}
