package dev.dispatch.center.operations;

import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StoreLocation;
import dev.dispatch.grid.store.StoreHealth;
import dev.dispatch.grid.store.StoreStatus;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Component;

/** Reports the location and state of the store, and whether heroes would survive a stop of all centers. */
@Component
record StoreHealthIndicator(DispatchProperties properties, StoreStatus status) implements HealthIndicator {
    @Override
    public Health health() {
        String place = StoreLocation.of(properties)
                .map(StoreLocation::toString)
                .orElse("none: heroes are lost when the last center stops");
        return StoreHealth.of(status, new Health.Builder().withDetail("place", place));
    }
}
