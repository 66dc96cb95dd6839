package dev.dispatch.center.operations;

import dev.dispatch.center.cluster.Centers;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Component;

/**
 * {@code ALONE} while this center misses the others. Only the group {@code cluster} fails then: the center works, and a
 * restart would not help.
 */
@Component
record OthersHealthIndicator(Centers centers) implements HealthIndicator {
    @Override
    public Health health() {
        return centers.aloneWarning()
                .map(warning -> Health.status("ALONE").withDetail("alone", warning))
                .orElse(Health.up())
                .build();
    }
}
