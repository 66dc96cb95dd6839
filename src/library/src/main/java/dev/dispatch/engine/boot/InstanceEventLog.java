package dev.dispatch.engine.boot;

import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.worker.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;

/** Tells the application what happens to its instance. */
record InstanceEventLog(ApplicationEventPublisher application) {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    @EventListener
    void end(StartRefusedException event) {
        log.error("{}", event.getMessage());
        AvailabilityChangeEvent.publish(application, this, LivenessState.BROKEN);
    }

    /** The member has ended, and cannot start again in this process. */
    @EventListener
    void end(AvailabilityChangeEvent<LivenessState> event) {
        if (event.getState() == LivenessState.BROKEN) {
            log.error("No workers run here until the application is started again");
            AvailabilityChangeEvent.publish(application, this, LivenessState.BROKEN);
        }
    }
}
