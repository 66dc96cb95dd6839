package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.Map;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Builds the image from the jar that was just built. Skips the tests if no Docker engine runs. */
final class CenterImage implements ExecutionCondition, BeforeAllCallback {
    static final String IMAGE = "dispatch:test";
    static final String NEEDS_ENGINE = "Needs a Docker engine: run Maven through .ci/engine";

    static boolean hasEngine() {
        return Answer.of(Map.of(), "sh", "-c", "docker version").status() == 0;
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return hasEngine()
                ? ConditionEvaluationResult.enabled("A Docker engine runs")
                : ConditionEvaluationResult.disabled(NEEDS_ENGINE);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        // Without Spring, Logback would print each byte from the engine
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.INFO);
        // Testcontainers has no BuildKit, and would also run the stage that builds the sources
        Answer built = Answer.of(Map.of(), "docker", "build", "--build-arg", "JAR=built", "--tag", IMAGE, ".");
        assertThat(built.status()).as(built.output()).isZero();
    }
}
