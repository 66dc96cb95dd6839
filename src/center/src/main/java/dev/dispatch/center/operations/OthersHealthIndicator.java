package dev.dispatch.center.operations;

import dev.dispatch.grid.cluster.checks.AloneCheck;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Component;

/**
 * {@code ALONE} while this center misses the others. Only the group {@code cluster} fails then: the center works, and a
 * restart would not help.
 */
@Component
record OthersHealthIndicator(AloneCheck alone) implements HealthIndicator {
    @Override
    public Health health() {
        String warning = alone.warning();
        return warning == null
                ? Health.up().build()
                : Health.status("ALONE").withDetail("alone", warning).build();
    }
}
