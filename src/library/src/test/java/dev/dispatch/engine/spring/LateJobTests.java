package dev.dispatch.engine.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.client.beans.WorkersRegistrar;
import dev.dispatch.worker.Recurring;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class LateJobTests {

    @AutoConfigureOrder(1)
    static class Reports {

        @Recurring(every = "1h")
        void report() {}
    }

    @Test
    void jobOfALaterAutoConfigurationIsFound() {
        new ApplicationContextRunner()
                .withPropertyValues("dispatch.enabled=false")
                .withConfiguration(AutoConfigurations.of(
                        Reports.class,
                        WorkersAutoConfiguration.class,
                        WorkersWebConfiguration.class,
                        WorkersHealthConfiguration.class))
                .run(context -> assertThat(context).hasSingleBean(WorkersRegistrar.class));
    }
}
