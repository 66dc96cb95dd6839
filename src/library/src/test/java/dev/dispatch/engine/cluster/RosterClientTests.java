package dev.dispatch.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RosterClientTests {
    private final TestWorkers<Integer> workers =
            new TestWorkers<>((state, turn) -> state, Integer.class, Instant.parse("2027-03-01T00:00:00Z"));

    @Test
    void streamHasEachWorkerOnceWhileOthersComeAndGo() {
        List<String> names =
                IntStream.range(1_000, 3_500).mapToObj(number -> "w" + number).toList();
        names.forEach(name -> workers.enlist(name, 0));
        List<String> seen = new ArrayList<>();

        workers.stream().map(Status::name).forEach(name -> {
            seen.add(name);
            workers.terminate(name);
            workers.terminate("w3499");
            workers.enlist(name, 1);
        });

        assertThat(seen).isEqualTo(names.subList(0, 2_499));
    }
}
