package dev.dispatch.center.operations;

import dev.dispatch.center.cluster.BackupSafety;
import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.cluster.LocalCenter;
import dev.dispatch.center.operations.workarounds.Workarounds;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The metrics and info of this center; patrol and live updates register their own. None is tagged by hero, because
 * there can be very many.
 */
@Configuration(proxyBeanMethods = false)
class MetricsConfiguration {
    @Bean
    MeterBinder centerMetrics(Centers centers, BackupSafety backups) {
        return registry -> {
            Gauge.builder("dispatch.center", () -> 1)
                    .description("Always 1; the tag is the city of this center")
                    .tag("city", centers.self().city())
                    .register(registry);
            Gauge.builder("dispatch.centers", () -> centers.all().size())
                    .description("Centers in the cluster, as seen from here")
                    .register(registry);
            Gauge.builder("dispatch.center.alone", () -> centers.aloneWarning().isEmpty() ? 0 : 1)
                    .description("1 if this center expects others and finds none, else 0")
                    .register(registry);
            Gauge.builder(
                            "dispatch.center.drained",
                            () -> centers.all().stream()
                                            .anyMatch(center -> center.self() && center.state() == Center.State.DRAINED)
                                    ? 1
                                    : 0)
                    .description("1 if this center is drained, else 0")
                    .register(registry);
            Gauge.builder("dispatch.backups.safe", () -> backups.areBackupsSafe() ? 1 : 0)
                    .description("1 if no backup is missing that a center could hold, else 0")
                    .register(registry);
            FunctionCounter.builder("dispatch.log.dropped", Workarounds.DROPPED_LINES, AtomicLong::get)
                    .description("Lines of the log that were dropped, because nobody read it")
                    .baseUnit("lines")
                    .register(registry);
        };
    }

    /** Adds the identity of this center to {@code /actuator/info}. */
    @Bean
    InfoContributor centerInfo(LocalCenter self) {
        return info -> info.withDetail(
                "center",
                Map.of("id", self.id(), "city", self.city(), "url", self.url(), "startedAt", self.startedAt()));
    }
}
