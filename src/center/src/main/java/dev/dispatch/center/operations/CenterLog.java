package dev.dispatch.center.operations;

import dev.dispatch.center.cluster.LocalCenter;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.superhero.CountFormat;
import dev.dispatch.grid.cluster.InstanceEvent.Left;
import dev.dispatch.grid.cluster.InstanceEvent.Lost;
import dev.dispatch.grid.cluster.InstanceEvent.ShutdownRequested;
import dev.dispatch.grid.member.ProcessShutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;

/** Logs the lifecycle of this center. Only one center of the cluster logs that another one left or was lost. */
@Component
final class CenterLog {
    private static final Logger log = LoggerFactory.getLogger(CenterLog.class);

    private final LocalCenter center;
    private volatile boolean isShutdownRequested;

    CenterLog(LocalCenter center) {
        this.center = center;
    }

    @EventListener(ApplicationReadyEvent.class)
    void logReady() {
        if (!ProcessShutdown.inProgress()) {
            log.info("{} is ready at {}", center.city(), center.url());
        }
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
        log.info(
                "{} is shutting down{}; its superheroes move to the other centers",
                center.city(),
                isShutdownRequested ? " on request" : "");
    }
}
