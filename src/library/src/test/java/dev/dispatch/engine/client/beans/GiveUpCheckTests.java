package dev.dispatch.engine.client.beans;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.GiveUpHandler;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

@ExtendWith(OutputCaptureExtension.class)
class GiveUpCheckTests {
    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(Workers.class);

    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withUserConfiguration(Application.class);

    @AutoConfigureTestWorkers
    static class Application {
        @Bean
        Worker<Integer> counters() {
            return (count, turn) -> count + 1;
        }

        @Bean
        @Kind("welcomeMails")
        Worker<String> hidesItsHandler() {
            return new GiveUpHandler<>() {
                @Override
                public String turn(String mail, Turn turn) {
                    return mail;
                }

                @Override
                public String giveUp(String mail, String failure, Turn turn) {
                    return failure;
                }
            };
        }
    }

    @Test
    void handlerWithoutMaxAttemptsGetsAWarning(CapturedOutput log) {
        application.run(context -> assertThat(context).hasNotFailed());

        assertThat(log)
                .containsOnlyOnce("never runs")
                .contains("The GiveUpHandler of welcomeMails", "Set dispatch.workers.welcomeMails.max-attempts");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dispatch.workers.welcomeMails.max-attempts=3", "dispatch.caller-only=true"})
    void handlerThatCanRunOrRunsElsewhereGetsNoWarning(String setting, CapturedOutput log) {
        application
                .withPropertyValues(setting)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log).doesNotContain("never runs");
    }
}
