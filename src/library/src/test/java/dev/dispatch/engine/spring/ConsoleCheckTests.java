package dev.dispatch.engine.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.spring.WorkersAutoConfiguration.ConsoleCheck;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Workers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class ConsoleCheckTests {
    private static final String WARNING = "they need Spring MVC";

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final WebApplicationContextRunner web =
            new WebApplicationContextRunner().withUserConfiguration(ConsoleCheck.class);

    @Test
    void webApplicationWithoutTheConsoleLogsWhy(CapturedOutput log) {
        web.run(context -> assertThat(log).containsOnlyOnce(WARNING));
    }

    @Test
    void otherApplicationsGetNoWarning(CapturedOutput log) {
        web.withBean(WorkersWebConfiguration.ROUTES, Object.class)
                .run(context -> assertThat(context).hasNotFailed());
        web.withPropertyValues("dispatch.web.enabled=off")
                .run(context -> assertThat(context).hasNotFailed());
        web.withPropertyValues("dispatch.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());
        new ApplicationContextRunner()
                .withUserConfiguration(ConsoleCheck.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log).doesNotContain(WARNING);
    }
}
