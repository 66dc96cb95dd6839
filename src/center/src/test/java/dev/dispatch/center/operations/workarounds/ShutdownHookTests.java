package dev.dispatch.center.operations.workarounds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.Slow;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;

@Slow
class ShutdownHookTests {

    /** Stops its process during the start, and then waits without a timeout, as a call of Hazelcast does. */
    static class WaitingStart implements InitializingBean, DisposableBean {

        public static void main(String[] arguments) {
            SpringApplication application = new SpringApplication(WaitingStart.class);
            application.setWebApplicationType(WebApplicationType.NONE);
            new ShutdownHook().run(application);
        }

        @Override
        public void afterPropertiesSet() throws InterruptedException, ExecutionException {
            SpringApplication.getShutdownHandlers()
                    .add(() -> LoggerFactory.getLogger(WaitingStart.class).warn("The handler ran"));
            new Thread(() -> System.exit(0)).start();
            new CompletableFuture<>()
                    .completeOnTimeout("answer", 1, TimeUnit.SECONDS)
                    .get();
        }

        @Override
        public void destroy() {
            LoggerFactory.getLogger(WaitingStart.class).warn("Closed after the start");
        }
    }

    @Test
    void stopDoesNotInterruptAStartThatWaits(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("log");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        WaitingStart.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(log)
                    .content()
                    .containsSubsequence("Closed after the start", "The handler ran")
                    .doesNotContain("InterruptedException");
        } finally {
            process.destroyForcibly();
        }
    }
}
