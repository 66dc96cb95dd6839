package dev.dispatch.center.operations;

import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StoreLocation;
import dev.dispatch.engine.store.StoreStatus;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.stereotype.Component;

/** Reports the location and state of the store, and whether heroes would survive a stop of all centers. */
@Component
record StoreHealthIndicator(DispatchProperties properties, StoreStatus status) implements HealthIndicator {
    /** Neither DOWN nor OUT_OF_SERVICE, which would be the health of the center as a whole: a restart could lose heroes. */
    static final Status AT_RISK = new Status("AT_RISK");

    @Override
    public Health health() {
        String place = StoreLocation.of(properties)
                .map(StoreLocation::toString)
                .orElse("none: heroes are lost when the last center stops");
        String failure = status.failure();
        return Health.status(status.isSafe() ? Status.UP : AT_RISK)
                .withDetail("place", place)
                .withDetail("unsaved", status.unsaved())
                .withDetail("oldestUnsavedSeconds", status.oldestUnsaved().toSeconds())
                .withDetail("rejected", status.rejected())
                .withDetail("failure", failure == null ? "none" : failure)
                .build();
    }
}
