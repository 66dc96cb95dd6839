package dev.dispatch.center.operations;

import dev.dispatch.hook.ClusterMember;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StoreLocation;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Component;

/** Reports the location and state of the store, and whether heroes would survive a stop of all centers. */
@Component
record StoreHealthIndicator(DispatchProperties properties, ClusterMember member) implements HealthIndicator {
    @Override
    public Health health() {
        String place = StoreLocation.of(properties)
                .map(StoreLocation::toString)
                .orElse("none: heroes are lost when the last center stops");
        Health store = member.storeHealth();
        return Health.status(store.getStatus())
                .withDetail("place", place)
                .withDetails(store.getDetails())
                .build();
    }
}
