package dev.dispatch.engine.boot;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Announces the stop as soon as the application begins to close. {@link TurnPhase} would be too late, because other
 * listeners and the web server can use up all the time until a kill.
 *
 * <p>The announcement tells the rosters and the store that a kill no longer counts as a crash. Otherwise three deploys
 * during a long turn could pause its worker.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
record StopAnnouncer(WorkerEngine engine, ApplicationContext application)
        implements ApplicationListener<ContextClosedEvent> {

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(application)) { // the events of child contexts arrive here too
            engine.announceStop();
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
