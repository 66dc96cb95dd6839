package dev.dispatch.center.operations;

import dev.dispatch.grid.cluster.InstanceEvent;
import dev.dispatch.grid.settings.StartRefusedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Shuts this center down gracefully, as on SIGTERM: with status 0 on request, and with status 1 if its store or the other centers
 * refuse it after its start.
 */
@Component
record GracefulExit(ApplicationContext context) {
    private static final Logger log = LoggerFactory.getLogger(GracefulExit.class);

    @EventListener
    void on(InstanceEvent.ShutdownRequested event) {
        exit(0);
    }

    @EventListener
    void on(StartRefusedException refusal) {
        log.error("{}; this center leaves", refusal.getMessage());
        exit(1);
    }

    private void exit(int status) {
        // On a thread of its own: the shutdown waits for the thread that publishes the event
        Thread exit = new Thread(() -> System.exit(SpringApplication.exit(context, () -> status)), "shutdown");
        // A daemon would not keep the JVM alive, and the process could end with status 0
        exit.setDaemon(false);
        exit.start();
    }
}
