package dev.dispatch.center.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.worker.WorkersUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class BackgroundQueryTests {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final BackgroundQuery<String> query = new BackgroundQuery<>("query", Duration.ZERO, task -> failures::add);

    @Test
    void unavailableWorkersAreNoFailureOfTheTask() {
        Supplier<String> refused = () -> {
            throw new WorkersUnavailableException("planted", null);
        };

        assertThatThrownBy(() -> query.run(refused, TIMEOUT).join()).hasRootCauseMessage("planted");

        assertThat(failures).isEmpty();
    }

    @Test
    void queryThatFailsIsReportedAndRunsAgain() {
        Supplier<String> failing = () -> {
            throw new LinkageError("planted");
        };

        assertThatThrownBy(() -> query.run(failing, TIMEOUT).join()).hasRootCauseMessage("planted");

        assertThat(failures).hasSize(1);
        assertThat(query.run(() -> "answer", TIMEOUT).join()).isEqualTo("answer");
    }
}
