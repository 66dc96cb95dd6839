package dev.dispatch.center.feed;

import static dev.dispatch.center.feed.FeedEvent.Type.CENTER_DRAINED;
import static dev.dispatch.center.feed.FeedEvent.Type.CENTER_JOINED;
import static dev.dispatch.center.feed.FeedEvent.Type.CENTER_LEFT;
import static dev.dispatch.center.feed.FeedEvent.Type.CENTER_LOST;
import static dev.dispatch.center.feed.FeedEvent.Type.CENTER_RESUMED;
import static dev.dispatch.center.feed.FeedEvent.Type.REHOMED;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.cluster.Takeover;
import dev.dispatch.center.cluster.TaskFailures;
import dev.dispatch.center.settings.CountFormat;
import dev.dispatch.center.superhero.HeroEvent;
import dev.dispatch.center.superhero.HeroEvent.Fallen.Fall;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.worker.InstanceChangedEvent;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * The latest events of the cluster, the same on every center; each center adds its own. Best effort: an event that is
 * written while a center crashes can be lost or duplicated. Events of centers have their own ring buffer, so that the
 * more frequent events of heroes never displace them.
 */
@Component
public class EventFeed {
    /** The number of hero events that are kept, and the largest limit of a read. */
    public static final int CAPACITY = 2_000;

    static final String HEROES = "feed";
    static final String CENTERS = "feed-of-centers";

    /** More falls than this since the last report become one event. */
    private static final int MAX_SINGLE_FALLS = 3;

    private static final Set<FeedEvent.Type> CENTER_TYPES =
            Set.of(CENTER_JOINED, CENTER_LEFT, CENTER_LOST, CENTER_DRAINED, CENTER_RESUMED, REHOMED);

    private final EventLog<FeedEvent> heroEvents;
    private final EventLog<FeedEvent> centerEvents;
    private final Centers centers;
    private final InstantSource clock;

    EventFeed(HazelcastInstance hazelcast, Centers centers, InstantSource clock, TaskFailures failures) {
        this.centers = centers;
        this.clock = clock;
        this.heroEvents = new EventLog<>(hazelcast, HEROES, FeedEvent::at, "feed", failures);
        this.centerEvents = new EventLog<>(hazelcast, CENTERS, FeedEvent::at, "feed", failures);
    }

    /**
     * Returns the latest events, newest first. If a ring buffer does not answer within a second, its part comes from
     * the cache.
     *
     * @param limit 1 to {@link #CAPACITY}
     * @param types the types to return; empty for all
     */
    public List<FeedEvent> latest(int limit, Set<FeedEvent.Type> types) {
        return Stream.of(heroEvents.latest(), centerEvents.latest())
                .flatMap(events -> events.join().stream())
                .filter(event -> types.isEmpty() || types.contains(event.type()))
                .sorted(Comparator.comparing(FeedEvent::at).reversed())
                .limit(limit)
                .toList();
    }

    @EventListener(ApplicationStartedEvent.class)
    void onStart() {
        addAbout(centers.self().city(), CENTER_JOINED, "joined");
    }

    @EventListener
    void on(ClusterMember.Event event) {
        String city = centers.self().city();
        switch (event) {
            case REJOINED -> addAbout(city, CENTER_JOINED, "rejoined after a split");
            case DRAINED -> {
                // A shutdown drains the center if its last turns are slow, but nobody has asked for that drain
                if (!centers.self().isLeaving()) {
                    addAbout(city, CENTER_DRAINED, "was drained");
                }
            }
            case RESUMED -> addAbout(city, CENTER_RESUMED, "takes superheroes again");
        }
    }

    /** Each center sees a departure, but only one reports it. */
    @EventListener
    void on(InstanceChangedEvent event) {
        if (event.change() == InstanceChangedEvent.Change.LEFT && centers.isOldest()) {
            addAbout(event.name(), CENTER_LEFT, "left");
        } else if (event.change() == InstanceChangedEvent.Change.LOST && centers.isOldest()) {
            addAbout(event.name(), CENTER_LOST, "was lost");
        }
    }

    @EventListener
    void on(SidesMerged event) {
        var _ = heroEvents.restore();
        var _ = centerEvents.restore();
    }

    private void addAbout(String city, FeedEvent.Type type, String text) {
        add(type, city + " " + text, null, city);
    }

    @EventListener
    void on(Takeover takeover) {
        String text = "%s moved from %s to %s and resumed %s"
                .formatted(
                        CountFormat.superheroes(takeover.heroes()),
                        takeover.from(),
                        takeover.to(),
                        CountFormat.lateness(takeover.gapMillis()));
        add(FeedEvent.Type.REHOMED, text, null, takeover.to());
    }

    @EventListener
    void on(HeroEvent.Enlisted event) {
        add(FeedEvent.Type.ENLISTED, event.name() + " enlisted", event.name(), event.center());
    }

    @EventListener
    void on(HeroEvent.BatchEnlisted event) {
        add(FeedEvent.Type.ENLISTED, CountFormat.superheroes(event.count()) + " enlisted", null, event.center());
    }

    @EventListener
    void on(HeroEvent.Restored event) {
        String text = CountFormat.superheroes(event.count()) + " restored from " + event.store();
        add(FeedEvent.Type.RESTORED, text, null, event.center());
    }

    @EventListener
    void on(HeroEvent.Terminated event) {
        add(FeedEvent.Type.TERMINATED, event.name() + " was terminated", event.name(), event.center());
    }

    @EventListener
    void on(HeroEvent.BatchTerminated event) {
        String were = event.count() == 1 ? " was terminated" : " were terminated";
        add(FeedEvent.Type.TERMINATED, CountFormat.superheroes(event.count()) + were, null, event.center());
    }

    @EventListener
    void on(HeroEvent.Fallen event) {
        List<Fall> falls = event.falls();
        if (falls.size() > MAX_SINGLE_FALLS) {
            String text = CountFormat.superheroes(falls.size()) + " fell";
            add(falls.get(0).at(), FeedEvent.Type.FALLEN, text, null, event.center());
        } else {
            falls.forEach(
                    fall -> add(fall.at(), FeedEvent.Type.FALLEN, fall.name() + " fell", fall.name(), event.center()));
        }
    }

    private void add(FeedEvent.Type type, String text, @Nullable String hero, String center) {
        add(clock.instant(), type, text, hero, center);
    }

    private void add(Instant at, FeedEvent.Type type, String text, @Nullable String hero, String center) {
        add(new FeedEvent(at, type, text, hero, center));
    }

    void add(FeedEvent event) {
        (CENTER_TYPES.contains(event.type()) ? centerEvents : heroEvents).add(event);
    }

    /**
     * Writes all events, and waits up to two seconds for that: this center may leave the cluster before the next write.
     */
    @EventListener(ContextClosedEvent.class)
    void flush() {
        CompletableFuture.allOf(heroEvents.flush(), centerEvents.flush()).join();
    }
}
