package dev.dispatch.center.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.hazelcast.partition.Partition;
import dev.dispatch.center.superhero.patrol.SharedClusterTest;
import dev.dispatch.center.superhero.patrol.TestCenter;
import dev.dispatch.center.superhero.patrol.TestCluster;
import dev.dispatch.center.superhero.registry.HeroEvent.Fallen;
import dev.dispatch.center.superhero.registry.HeroEvent.Fallen.Fall;
import dev.dispatch.testing.PatientWaits;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Slow
class EventFeedTests extends SharedClusterTest {
    @RegisterExtension
    final TestCluster mortal = new TestCluster("dispatch.hero.rest-probability=0", "dispatch.hero.win-probability=0");

    @Test
    void eventsAreNewestFirstAndOutliveTheirCenter() {
        TestCenter metropolis = cluster.center("Metropolis");
        metropolis.enlist("Batman");
        metropolis.registry().enlist(25);
        metropolis.registry().terminate("Batman");
        awaitLatest(gotham, FeedEvent.Type.TERMINATED);
        // the two ring buffers are merged by time
        cluster.pass(Duration.ofSeconds(1));

        metropolis.crash();
        awaitLatest(gotham, FeedEvent.Type.CENTER_LOST);
        cluster.center("Capitol").leave();
        awaitLatest(gotham, FeedEvent.Type.CENTER_LEFT);

        List<FeedEvent> feed = latest(gotham, 100);
        assertThat(feed)
                .extracting(FeedEvent::text)
                .containsExactly(
                        "Capitol left",
                        "Metropolis was lost",
                        "Batman was terminated",
                        "25 superheroes enlisted",
                        "Batman enlisted");
        assertThat(feed).filteredOn(event -> "Batman".equals(event.hero())).hasSize(2);
        assertThat(latest(gotham, 2)).isEqualTo(feed.subList(0, 2));
        assertThat(gotham.feed(FeedEvent.Type.ENLISTED, FeedEvent.Type.TERMINATED))
                .containsExactly("Batman was terminated", "25 superheroes enlisted", "Batman enlisted");
    }

    /** The clock of the test's cluster is decades behind, as after a long sleep. */
    @Test
    void eventHasBothTheTimeOfTheClusterAndTheTimeOfDay() {
        Instant before = Instant.now().minusMillis(1);
        cluster.center("Metropolis").enlist("Batman");
        awaitLatest(gotham, FeedEvent.Type.ENLISTED);

        FeedEvent event = latest(gotham, 1).get(0);
        assertThat(event.at()).isEqualTo(cluster.clock().instant());
        assertThat(event.wallTime()).isBetween(before, Instant.now());
    }

    @Test
    void fallsAreWrittenWithTheNextReportAndBeforeACenterLeaves() {
        List<TestCenter> centers = mortal.start("Gotham", "Metropolis");
        centers.get(0).registry().enlist(50);
        mortal.patrol(Duration.ofMinutes(1));

        centers.get(0).report();
        awaitLatest(centers.get(0), FeedEvent.Type.FALLEN);
        centers.get(1).leave();

        await().untilAsserted(() -> assertThat(
                        centers.get(0).bean(EventFeed.class).latest(100, Set.of(FeedEvent.Type.FALLEN)))
                .extracting(FeedEvent::center)
                .contains("Gotham", "Metropolis"));
    }

    @Test
    void manyFallsSinceTheLastReportAreOneEvent() {
        List<Fall> falls = Stream.of("Batman", "Robin", "Alfred", "Batgirl")
                .map(name -> new Fall(name, cluster.clock().instant()))
                .toList();
        gotham.bean(EventFeed.class).on(new Fallen(falls, "Gotham"));
        gotham.bean(EventFeed.class).on(new Fallen(falls.subList(0, 1), "Gotham"));

        await().untilAsserted(() -> assertThat(gotham.bean(EventFeed.class).latest(10, Set.of(FeedEvent.Type.FALLEN)))
                .extracting(FeedEvent::text, FeedEvent::hero)
                .containsExactlyInAnyOrder(tuple("4 superheroes fell", null), tuple("Batman fell", "Batman")));
    }

    @Test
    void readsDoNotWaitLongForUnreachableOwner() {
        gotham.enlist("Batman");
        cluster.centers().forEach(center -> awaitLatest(center, FeedEvent.Type.ENLISTED));

        cluster.cut(cluster.centers().stream()
                .filter(EventFeedTests::ownsFeed)
                .findFirst()
                .orElseThrow());
        long start = System.nanoTime();

        for (int i = 0; i < 200; i++) {
            cluster.centers()
                    .forEach(center -> assertThat(latest(center, 1))
                            .extracting(FeedEvent::hero)
                            .containsExactly("Batman"));
        }
        // over three minutes, if each call waited as long as the first
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(PatientWaits.LIMIT);
    }

    /** As when all centers that held it are lost. */
    @Test
    void cacheIsClearedWhenRingBufferIsLost() {
        gotham.enlist("Batman", "Robin");
        await().until(() -> enlisted().size() == 2);

        cluster.clear();
        assertThat(enlisted()).isEmpty();
        gotham.enlist("Superman");

        await().untilAsserted(() -> assertThat(enlisted()).containsExactly("Superman enlisted"));
    }

    @Test
    void oldestHeroEventsAreOverwrittenAndEventsOfCentersKept() {
        cluster.center("Metropolis").crash();
        awaitLatest(gotham, FeedEvent.Type.CENTER_LOST);
        for (int i = 0; i < EventFeed.CAPACITY + 10; i++) {
            gotham.enlist("Hero " + i);
        }

        await().untilAsserted(() -> assertThat(enlisted()).startsWith("Hero 2009 enlisted"));
        assertThat(gotham.feed(FeedEvent.Type.CENTER_LOST)).containsExactly("Metropolis was lost");
        assertThat(gotham.bean(EventFeed.class).latest(EventFeed.CAPACITY, Set.of(FeedEvent.Type.ENLISTED)))
                .hasSize(EventFeed.CAPACITY)
                .extracting(FeedEvent::hero)
                .endsWith("Hero 10");
    }

    @Test
    void eventsAreWrittenAfterAFailure() {
        double before = gotham.failures("feed");
        FeedEvent unwritable = new FeedEvent(Instant.MAX, Instant.MAX, FeedEvent.Type.ENLISTED, "", null, "Gotham");
        gotham.bean(EventFeed.class).add(unwritable);
        await().until(() -> gotham.failures("feed") == before + 1);

        gotham.enlist("Batman");

        await().untilAsserted(() -> assertThat(enlisted()).containsExactly("Batman enlisted"));
    }

    private static List<FeedEvent> latest(TestCenter center, int limit) {
        return center.bean(EventFeed.class).latest(limit, Set.of());
    }

    private List<String> enlisted() {
        return gotham.feed(FeedEvent.Type.ENLISTED);
    }

    private static boolean ownsFeed(TestCenter center) {
        Partition partition = center.hazelcast().getPartitionService().getPartition("feed");
        return Objects.requireNonNull(partition.getOwner()).localMember();
    }

    private static void awaitLatest(TestCenter center, FeedEvent.Type type) {
        await().until(() -> latest(center, 1).stream().anyMatch(event -> event.type() == type));
    }
}
