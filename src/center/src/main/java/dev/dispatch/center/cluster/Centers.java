package dev.dispatch.center.cluster;

import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.NameClaims;
import dev.dispatch.grid.cluster.NameClaims.Claim;
import dev.dispatch.grid.cluster.TaskFailures;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/** The dispatch centers of the cluster: its instances with their figures. Each center holds this data itself. */
@Component
public class Centers {
    private final Instances instances;
    private final LocalCenter self;
    private final NameClaims claims;
    private final InstantSource clock;
    private final BackgroundQuery<Map<String, Claim>> claimsQuery;
    private volatile Map<String, Claim> latestClaims = Map.of();

    Centers(
            Instances instances,
            LocalCenter self,
            NameClaims claims,
            InstantSource clusterClock,
            TaskFailures failures) {
        this.instances = instances;
        this.self = self;
        this.claims = claims;
        this.clock = clusterClock;
        this.claimsQuery = new BackgroundQuery<>("city-claims", Duration.ofMillis(500), failures);
    }

    /** For counting, draining and stopping centers. */
    public Instances instances() {
        return instances;
    }

    public LocalCenter self() {
        return self;
    }

    /** See {@link Instances#all}. */
    public List<Center> all() {
        return instances.all().stream().map(Center.class::cast).toList();
    }

    public Optional<Center> find(UUID id) {
        return instances.find(id).map(Center.class::cast);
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
                claim.member(), city, claim.where(), Instance.State.JOINING, 0, 0, now, false, 0, now, List.of(), 0, 0);
    }

    /** Centers lost within the last minute whose city no other center has claimed since, by the time of their last status. */
    public List<Center> lost() {
        Set<UUID> present = instances.memberIds();
        Set<String> taken = Stream.concat(all().stream(), joining().stream())
                .map(Center::city)
                .collect(Collectors.toSet());
        Instant since = clock.instant().minus(Instances.RETENTION);
        return known().filter(status -> !present.contains(status.id())
                        && status.state() != Instance.State.LEAVING
                        && status.reportedAt().isAfter(since)
                        && !taken.contains(status.city()))
                .sorted(Comparator.comparing(Center::reportedAt))
                .map(status -> status.seenAs(Instance.State.LOST, false))
                .toList();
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
    public List<Takeover> takeovers() {
        return takeovers(all());
    }

    private static List<Takeover> takeovers(List<Center> centers) {
        return centers.stream().flatMap(center -> center.takeovers().stream()).toList();
    }
}
