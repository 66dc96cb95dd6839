package dev.dispatch.engine.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EnlistmentsTests {
    private static final Instant START = Instant.parse("2027-03-01T00:00:00Z");

    record Site(int number, String page) {}

    private static final class Checker implements Worker<Site> {
        @Override
        public Site turn(Site site, Turn turn) {
            return site;
        }

        @Override
        public Schedule schedule(Site site) {
            return Schedule.every(Duration.ofHours(10));
        }
    }

    private final TestWorkers<Site> sites = new TestWorkers<>(new Checker(), Site.class, START);

    @Test
    void firstTurnsOfSeveralChunksAreSpreadEvenly() {
        assertThat(sites.enlist(batch(50_000, ""))).isEqualTo(50_000);

        Map<Long, Long> byHour = sites.stream()
                .map(site -> Duration.between(START, Objects.requireNonNull(site.nextTurn())))
                .collect(Collectors.groupingBy(Duration::toHours, Collectors.counting()));
        assertThat(byHour).hasSize(10);
        assertThat(byHour.values()).allSatisfy(count -> assertThat(count).isBetween(4_950L, 5_050L));
    }

    @Test
    void batchThatCannotStayEncodedGivesEachWorkerItsOwnState() {
        int permits = Enlistments.KEPT_CHUNKS.drainPermits();
        try {
            assertThat(sites.enlist(batch(700, "x".repeat(20_000)))).isEqualTo(700);
        } finally {
            Enlistments.KEPT_CHUNKS.release(permits);
        }

        assertThat(sites.stream()
                        .filter(site ->
                                site.name().equals("Site " + site.state().number()))
                        .count())
                .isEqualTo(700);
    }

    @Test
    void refusedBatchReturnsItsShareOfTheHeap() {
        int permits = Enlistments.KEPT_CHUNKS.availablePermits();
        Map<String, Site> batch = new LinkedHashMap<>(batch(700, "x".repeat(20_000)));
        batch.put("Line\nbreak", new Site(0, ""));

        assertThatIllegalArgumentException().isThrownBy(() -> sites.enlist(batch));

        assertThat(Enlistments.KEPT_CHUNKS.availablePermits()).isEqualTo(permits);
    }

    @Test
    void emptyBatchEnlistsNobody() {
        assertThat(sites.enlist(Map.of())).isZero();
    }

    private static Map<String, Site> batch(int size, String page) {
        return IntStream.range(0, size)
                .boxed()
                .collect(Collectors.toMap(number -> "Site " + number, number -> new Site(number, page)));
    }
}
