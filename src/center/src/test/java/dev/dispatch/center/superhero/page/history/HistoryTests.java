package dev.dispatch.center.superhero.page.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.cluster.Center;
import dev.dispatch.center.cluster.CenterReport;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.grid.metrics.TaskFailures;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

@Slow
class HistoryTests extends SharedClusterTest {
    private static final Duration WINDOW = Duration.ofMillis(Sample.WINDOW_MILLIS);

    @Test
    void samplesOutliveTheirCenterForFifteenMinutes() {
        gotham.registry().enlist(300);
        cluster.patrol(Duration.ofMillis(500));
        sampleWindows(4);
        History history = gotham.bean(History.class);
        await().untilAsserted(() ->
                assertThat(history.latest().samples()).containsOnlyKeys("Capitol", "Gotham", "Metropolis"));
        List<Sample> written = Objects.requireNonNull(history.latest().samples().get("Capitol"));
        assertThat(written).isNotEmpty();
        assertThat(written.get(written.size() - 1).heroes()).isPositive();
        cluster.awaitSafe();

        cluster.center("Capitol").crash();
        cluster.awaitSafe();
        cluster.pass(WINDOW);

        await().untilAsserted(() ->
                assertThat(history.latest().samples().get("Capitol")).containsAll(written));
        cluster.pass(WINDOW.multipliedBy(Sample.WINDOWS));
        await().untilAsserted(() -> assertThat(history.latest().samples()).isEmpty());
    }

    @Test
    void totalHoldsWhenAWindowEndsBetweenACrashAndTheTakeover() {
        gotham.registry().enlist(300);
        cluster.patrol(Duration.ofMillis(500));
        sampleWindows(1);
        cluster.awaitSafe();

        // No beat follows, so the survivors still report their old shares
        cluster.center("Capitol").crash();
        cluster.awaitSafe();
        long window = Sample.windowAt(cluster.now());
        sampleWindows(1);
        cluster.pass(WINDOW);

        History history = gotham.bean(History.class);
        await().untilAsserted(() -> assertThat(history.latest().heroes()).containsEntry(window, 300L));
        assertThat(gotham.centers().all().stream().mapToLong(Center::heroes).sum())
                .isLessThan(300);
        assertThat(gotham.bean(HeroCounter.class).latest().total()).isEqualTo(300);
    }

    @Test
    void sampleOfASlowCenterShowsBeforeTheNextWindow() {
        History history = gotham.bean(History.class);
        long window = Sample.windowAt(cluster.now());
        history.addTotal(window, 40);
        history.add(new Sample("Slow", window, Double.NaN, 1, 0, 0));
        cluster.pass(Duration.ofMillis((window + 1) * Sample.WINDOW_MILLIS + 5_000 - cluster.now()));
        await().untilAsserted(() -> assertThat(history.latest().samples()).containsKey("Slow"));

        Sample finished = new Sample("Slow", window, 40, 10, 0, 0);
        history.add(finished);

        await().untilAsserted(
                        () -> assertThat(history.latest().samples().get("Slow")).containsExactly(finished));
    }

    @Test
    void readsUseCacheWhenCenterDoesNotAnswer() {
        sampleWindows(3);
        History history = gotham.bean(History.class);
        await().untilAsserted(() -> assertThat(history.latest().samples()).hasSize(3));
        Timeline known = history.latest();

        cluster.cut(gotham);
        long start = System.nanoTime();
        for (int window = 0; window < 2 * Sample.WINDOWS; window++) {
            cluster.pass(WINDOW);
            assertThat(history.latest()).isEqualTo(known);
        }

        // 90 s, if each call waited as long as the first
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(PatientWaits.LIMIT);
    }

    @Test
    void sampleHasRatesOfItsWindow() {
        History history = newHistory();
        long start = (Sample.windowAt(cluster.now()) + 1) * Sample.WINDOW_MILLIS;

        history.on(report(start, 10, 100, 0, 999));
        history.on(report(start + 2_000, 30, 200, 1, 7));
        history.on(report(start + Sample.WINDOW_MILLIS, 20, 300, 2, 50));
        history.on(report(start + 2 * Sample.WINDOW_MILLIS, 20, 300, 2, 60));
        cluster.pass(Duration.ofSeconds(40));

        await().untilAsserted(() -> assertThat(history.latest().samples().get("Gotham"))
                .containsExactly(
                        new Sample("Gotham", Sample.windowAt(start), 20, 20, 0.2, 999),
                        new Sample("Gotham", Sample.windowAt(start) + 1, 20, 0, 0, 60)));

        cluster.pass(Duration.ofMinutes(-1)); // the clock is set back
        await().untilAsserted(() -> assertThat(history.latest().samples()).isEmpty());
    }

    @Test
    void ratesHoldWhenACenterJoinsReportsLateAndEnds() {
        History history = newHistory();
        long window = Sample.windowAt(cluster.now()) + 1;
        long start = window * Sample.WINDOW_MILLIS;

        history.on(report(start + 8_000, 40, 0, 0, 0));
        history.on(report(start + 10_000, 40, 20, 0, 0));
        history.on(report(start + 23_000, 40, 150, 0, 0));
        history.on(report(start + 30_000, 40, 220, 0, 0));
        history.on(report(start + 37_000, 39, 290, 1, 5));
        // The writes are asynchronous, and the first read is cached
        await().until(() -> LongStream.range(window, window + 4)
                .allMatch(each -> gotham.hazelcast().getMap(History.MAP).containsKey("Gotham " + each)));
        cluster.pass(Duration.ofSeconds(60));

        await().untilAsserted(() -> assertThat(history.latest().samples().get("Gotham"))
                .containsExactly(
                        new Sample("Gotham", window, 40, 2, 0, 0),
                        new Sample("Gotham", window + 1, 40, 10, 0, 0),
                        new Sample("Gotham", window + 2, 40, 10, 0, 0),
                        new Sample("Gotham", window + 3, Double.NaN, 7, 0.1, 5)));
    }

    @Test
    void fallsAddUpExactlyAndIncludeTheUnfinishedWindow() {
        History history = newHistory();
        long window = Sample.windowAt(cluster.now()) + 1;
        long start = window * Sample.WINDOW_MILLIS;
        cluster.pass(Duration.ofMillis(start + 22_000 - cluster.now()));

        history.add(new Sample("Lost", window, Double.NaN, 1, 0.7, 0));
        history.on(report(start, 900, 0, 0, 0));
        history.on(report(start + 13_000, 600, 1_000, 300, 0)); // late
        history.on(report(start + 20_000, 500, 2_000, 400, 0));
        history.on(report(start + 21_000, 497, 2_100, 403, 0));

        await().untilAsserted(() -> assertThat(history.falls().join().count()).isEqualTo(410));
        cluster.pass(WINDOW.multipliedBy(Sample.WINDOWS));
        await().untilAsserted(() -> assertThat(history.falls().join().count()).isEqualTo(3));
    }

    private History newHistory() {
        return new History(
                gotham.hazelcast(),
                gotham.bean(HeroCounter.class),
                gotham.centers().self(),
                cluster.clock(),
                gotham.bean(TaskFailures.class));
    }

    private void sampleWindows(int windows) {
        for (int window = 0; window < windows; window++) {
            cluster.centers().forEach(TestCenter::report);
            cluster.pass(WINDOW);
        }
        cluster.centers().forEach(TestCenter::report);
    }

    private static CenterReport report(long at, long heroes, long turns, long fallen, long lateMillis) {
        return new CenterReport(Instant.ofEpochMilli(at), heroes, 0, turns, fallen, lateMillis);
    }
}
