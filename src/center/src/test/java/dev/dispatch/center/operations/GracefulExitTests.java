package dev.dispatch.center.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.settings.CenterProperties;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

class GracefulExitTests {
    private final Centers centers = mock(RETURNS_MOCKS);
    private final ApplicationContextRunner center = new ApplicationContextRunner()
            .withBean(Centers.class, () -> centers)
            .withUserConfiguration(
                    RecordedExit.class, ShutdownEndpointExtension.class, ApplicationAvailabilityBean.class)
            .withPropertyValues(
                    "management.endpoints.web.exposure.include=shutdown",
                    "management.endpoint.shutdown.access=UNRESTRICTED");

    @Test
    void requestIsAnsweredAndEndsReadinessBeforeTheDelay() {
        center.withPropertyValues("dispatch.shutdown-delay=45s").run(context -> {
            AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);

            context.getBean(ShutdownEndpointExtension.class).shutdown();

            assertThat(context.getBean(ApplicationAvailabilityBean.class).getReadinessState())
                    .isEqualTo(ReadinessState.REFUSING_TRAFFIC);
            assertThat(context.getBean(RecordedExit.class).status).isNotDone();
            verify(centers, timeout(30_000)).reserveShutdown(any());
        });
    }

    @Test
    void centerExitsAfterTheDelay() {
        center.withPropertyValues("dispatch.shutdown-delay=200ms").run(context -> {
            long start = System.nanoTime();

            context.getBean(ShutdownEndpointExtension.class).shutdown();

            assertThat(context.getBean(RecordedExit.class).status.get(30, TimeUnit.SECONDS))
                    .isZero();
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        });
    }

    @Test
    void endpointCanBeTurnedOff() {
        center.withPropertyValues("management.endpoint.shutdown.access=NONE")
                .run(context -> assertThat(context).doesNotHaveBean(ShutdownEndpointExtension.class));
    }

    @EnableConfigurationProperties(CenterProperties.class)
    static class RecordedExit extends GracefulExit {
        final CompletableFuture<Integer> status = new CompletableFuture<>();

        RecordedExit(ApplicationContext context, Centers centers, CenterProperties settings) {
            super(context, centers, settings);
        }

        @Override
        void exit(int code) {
            status.complete(code);
        }
    }
}
