package dev.dispatch.center.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.NameClaims;
import dev.dispatch.grid.cluster.NameClaims.Claim;
import dev.dispatch.grid.metrics.TaskFailures;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** The dispatch centers of the cluster: its instances with their figures. Each center holds this data itself. */
@Component
public class Centers {

    /** As long as the charts show a center that has ended. */
    private static final Duration PLACE_KEPT = Duration.ofMinutes(15);

    private static final Comparator<Center> OLDEST_FIRST =
            Comparator.comparing(Center::reportedAt).thenComparing(status -> status.state() == Instance.State.LEAVING);

    /**
     * The place of a center among the others.
     *
     * @param vacant whether the center has left or was lost
     */
    public record Place(Center center, boolean vacant) {}

    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final LocalCenter self;
    private final NameClaims claims;
    private final InstantSource clock;
    private final BackgroundQuery<Map<String, Claim>> claimsQuery;
    private final Map<String, Center> lastOfCity = new ConcurrentHashMap<>();
    private volatile Map<String, Claim> latestClaims = Map.of();

    Centers(
            HazelcastInstance hazelcast,
            Instances instances,
            LocalCenter self,
            NameClaims claims,
            InstantSource clusterClock,
            TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.self = self;
        this.claims = claims;
        this.clock = clusterClock;
        this.claimsQuery = new BackgroundQuery<>("city-claims", Duration.ofMillis(500), failures);
    }

    /** For counting and draining centers. */
    public Instances instances() {
        return instances;
    }

    public LocalCenter self() {
        return self;
    }

    /** All centers that have joined, the oldest first. A center that has just joined may be missing for a moment. */
    public List<Center> all() {
        return instances.all().stream().map(Center.class::cast).toList();
    }

    public Optional<Center> find(UUID id) {
        return instances.find(id).map(Center.class::cast);
    }

    /** Tells a center, this one or another, to shut down gracefully, and does not wait. False if there is none. */
    public boolean shutDown(UUID id) {
        Optional<Member> chosen = hazelcast.getCluster().getMembers().stream()
                .filter(member -> member.getUuid().equals(id) && find(id).isPresent())
                .findAny();
        chosen.ifPresent(
                member -> hazelcast.getExecutorService("shutdown").executeOnMember(new ShutdownTask(), member));
        return chosen.isPresent();
    }

    private Stream<Center> known() {
        return instances.known().map(Center.class::cast);
    }

    /** Centers that have claimed a city but are not among {@link #all} yet. A new one may be missing for a moment. */
    public List<Center> joining() {
        Set<UUID> starting =
                instances.memberIds().stream().filter(id -> find(id).isEmpty()).collect(Collectors.toSet());
        if (!starting.isEmpty()) {
            var unused = claimsQuery.run(claims::all, Instances.RETENTION).thenAccept(all -> latestClaims = all);
        }
        return latestClaims.entrySet().stream()
                .filter(claim -> starting.contains(claim.getValue().member()))
                .map(claim -> joining(claim.getKey(), claim.getValue(), clock.instant()))
                .toList();
    }

    private static Center joining(String city, Claim claim, Instant now) {
        return new Center(
                claim.member(),
                city,
                claim.where(),
                Instance.State.JOINING,
                0,
                0,
                now,
                false,
                0,
                now,
                List.of(),
                0,
                0,
                "");
    }

    /**
     * The present and joining centers, and the last center of each city that has had none for up to 15 minutes. They
     * are in the order of their cities, so a center keeps its place when it ends or returns.
     */
    public List<Place> places() {
        rememberCities();
        List<Place> places = new ArrayList<>();
        all().forEach(center -> places.add(new Place(center, false)));
        Set<String> taken =
                places.stream().map(place -> place.center().city()).collect(Collectors.toCollection(HashSet::new));
        for (Center center : joining()) {
            if (taken.add(center.city())) {
                places.add(new Place(center, false));
            }
        }
        for (Center last : lastOfCity.values()) {
            if (taken.add(last.city())) {
                boolean vacant = !instances.memberIds().contains(last.id());
                boolean lost = vacant && last.state() != Instance.State.LEAVING;
                places.add(new Place(last.seenAs(lost ? Instance.State.LOST : last.state(), false), vacant));
            }
        }
        places.sort(Comparator.comparing(place -> place.center().city(), City.ORDER));
        return places;
    }

    @EventListener(CenterReport.class)
    void rememberCities() {
        known().forEach(status -> lastOfCity.merge(
                status.city(), status, (kept, next) -> OLDEST_FIRST.compare(next, kept) < 0 ? kept : next));
        Instant since = clock.instant().minus(PLACE_KEPT);
        lastOfCity.values().removeIf(last -> !last.reportedAt().isAfter(since));
    }

    /** The known URLs of the centers that are in the cluster, or were within the last minute. */
    public Stream<String> urls() {
        return known().map(Center::url).filter(url -> !url.isEmpty());
    }

    /** The latest takeover that the present centers know. */
    public Optional<Takeover> lastTakeover() {
        return takeovers().stream().max(Comparator.comparing(Takeover::at));
    }

    /** The latest takeover as a whole, which may span several centers, unless it is older than {@code age}. */
    public Optional<TakeoverSummary> takeoverSummary(Duration age) {
        List<Center> present = all();
        long lossAt = present.stream().mapToLong(Center::lossAt).max().orElse(0);
        return TakeoverSummary.last(takeovers(present), lossAt)
                .filter(last -> last.at().isAfter(clock.instant().minus(age)));
    }

    /** The latest takeovers of each present center. */
    List<Takeover> takeovers() {
        return takeovers(all());
    }

    private static List<Takeover> takeovers(List<Center> centers) {
        return centers.stream().flatMap(center -> center.takeovers().stream()).toList();
    }
}
