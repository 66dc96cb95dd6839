package dev.dispatch.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Checks what {@code docs/library/recurring.md} says about Spring Batch. */
@Nightly
class BatchRecipeIT {
    private static final String SCHEMA = "--spring.batch.jdbc.initialize-schema=always";
    private static final String NO_RUN_AT_THE_START = "--spring.batch.job.enabled=false";

    @Test
    void runThatAKillHasInterruptedFailsUntilItRecoversItsExecution(
            @TempDir Path project, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws IOException, InterruptedException {
        String classPath = Builds.application(
                project,
                "Billing",
                Files.readString(Path.of("src/starter/src/test/resources/recipes/Billing.java.txt")),
                "org.springframework.boot:spring-boot-starter-batch-jdbc",
                "org.postgresql:postgresql");
        try (StoredApplication billing = new StoredApplication(folder, classPath, "com.example.billing.Billing")) {
            try (Program killed = billing.start(SCHEMA, NO_RUN_AT_THE_START, "--hang=true")) {
                killed.awaitOutput("Hanging in the step");
            }
            Program failing = billing.start(NO_RUN_AT_THE_START);
            failing.awaitOutput("JobExecutionAlreadyRunningException");
            failing.stop();

            billing.start(NO_RUN_AT_THE_START, "--recover=true").awaitOutput("The invoices are written");

            assertThat(billing.jdbc()
                            .queryForList(
                                    "SELECT status FROM batch_job_execution ORDER BY job_execution_id", String.class))
                    .containsExactly("FAILED", "COMPLETED");
        }
    }
}
