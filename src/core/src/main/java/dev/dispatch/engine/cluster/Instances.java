package dev.dispatch.engine.cluster;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import dev.dispatch.engine.cluster.CityClaims.Claim;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.roster.MembershipView;
import dev.dispatch.engine.settings.DispatchProperties;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** The dispatch centers of the cluster. Each center holds this data itself, so only reservations wait for another center. */
@Component
public class Instances {
    /** How long the status of a center outlives it. */
    static final Duration RETENTION = Duration.ofMinutes(1);

    /** Holds the ids of the members that are about to shut down or drain. */
    static final String SHUTDOWNS = "shutdowns";

    private static final int KEPT_PROCESSES = 1_000;

    private final HazelcastInstance hazelcast;
    private final Cluster cluster;
    private final LocalInstance self;
    private final int minimum;
    private final InstantSource clock;
    private final Announcements announcements;
    /** The processes of members, by id, of the present and of those seen before. */
    private final Map<UUID, String> processes = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<UUID, String> eldest) {
            return size() > KEPT_PROCESSES;
        }
    };

    /** The latest status of each center, by its id. */
    final Map<UUID, Instance> statuses = new ConcurrentHashMap<>();

    /** The members that were seen, less those that have left gracefully or were replaced. */
    private final Set<UUID> expected = new HashSet<>();

    private final BackgroundQuery<Map<String, Claim>> claims;
    private volatile Map<String, Claim> latestClaims = Map.of();

    Instances(
            HazelcastInstance hazelcast,
            LocalInstance self,
            DispatchProperties properties,
            InstantSource clusterClock,
            Announcements announcements,
            TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.cluster = hazelcast.getCluster();
        this.self = self;
        this.minimum = properties.cluster().minimumCenters();
        this.clock = clusterClock;
        this.announcements = announcements;
        this.claims = new BackgroundQuery<>("city-claims", Duration.ofMillis(500), failures);
    }

    /** Called for each status of a center, also of this one. */
    @EventListener
    void announced(Instance status) {
        rememberProcesses();
        Instance known = statuses.get(status.id());
        if (known != null && known.state() == Instance.State.LEAVING && status.state() != Instance.State.LEAVING) {
            return; // was overtaken
        }
        statuses.put(status.id(), status);
        if (known == null && !status.id().equals(self.id())) {
            self.announceAgain(); // a new center may have missed the status of this center
        }
        Set<UUID> present = present();
        Instant since = clock.instant().minus(RETENTION);
        statuses.values()
                .removeIf(
                        old -> !present.contains(old.id()) && !old.reportedAt().isAfter(since));
    }

    /** All centers that have joined, oldest first. A center that has just joined may be missing for a moment. */
    public List<Instance> all() {
        return members()
                .flatMap(member ->
                        status(member.getUuid())
                                .map(status -> status.seenAs(status.state(), member.localMember()))
                                .stream())
                .toList();
    }

    /** Centers that have claimed a city but are not among {@link #all} yet. A new one may be missing for a moment. */
    public List<Instance> joining() {
        Set<UUID> starting = present().stream().filter(id -> find(id).isEmpty()).collect(Collectors.toSet());
        if (!starting.isEmpty()) {
            var unused = claims.run(() -> Map.copyOf(hazelcast.<String, Claim>getMap(CityClaims.MAP)), RETENTION)
                    .thenAccept(all -> latestClaims = all);
        }
        return latestClaims.entrySet().stream()
                .filter(claim -> starting.contains(claim.getValue().member()))
                .map(claim -> joining(claim.getKey(), claim.getValue(), clock.instant()))
                .toList();
    }

    private static Instance joining(String city, Claim claim, Instant now) {
        return new Instance(
                claim.member(), city, claim.where(), Instance.State.JOINING, 0, 0, now, false, 0, now, List.of(), 0, 0);
    }

    /** Centers lost within the last minute whose city no other center has claimed since, by the time of their last status. */
    public List<Instance> lost() {
        Set<UUID> present = present();
        Set<String> taken = Stream.concat(all().stream(), joining().stream())
                .map(Instance::city)
                .collect(Collectors.toSet());
        Instant since = clock.instant().minus(RETENTION);
        return statuses.values().stream()
                .filter(status -> !present.contains(status.id())
                        && status.state() != Instance.State.LEAVING
                        && status.reportedAt().isAfter(since)
                        && !taken.contains(status.city()))
                .sorted(Comparator.comparing(Instance::reportedAt))
                .map(status -> status.seenAs(Instance.State.LOST, false))
                .toList();
    }

    /** The known URLs of the centers that are in the cluster, or were within the last minute. */
    public Stream<String> urls() {
        return statuses.values().stream().map(Instance::url).filter(url -> !url.isEmpty());
    }

    /** The members that are present, leaving or drained, as seen by this center. */
    public MembershipView membershipView() {
        Set<UUID> present = present();
        return new MembershipView(
                present,
                idsIn(Set.of(Instance.State.LEAVING)),
                idsIn(Set.of(Instance.State.DRAINING, Instance.State.DRAINED)),
                merged(present));
    }

    private Set<UUID> idsIn(Set<Instance.State> states) {
        return statuses.values().stream()
                .filter(status -> states.contains(status.state()))
                .map(Instance::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    private synchronized Set<UUID> merged(Set<UUID> present) {
        rememberProcesses(); // after a merge, this center has a new id that it has not announced yet
        Set<String> running =
                present.stream().map(processes::get).filter(Objects::nonNull).collect(Collectors.toSet());
        return processes.entrySet().stream()
                .filter(seen -> running.contains(seen.getValue()) && !present.contains(seen.getKey()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    private synchronized void rememberProcesses() {
        cluster.getMembers().forEach(member -> {
            String process = member.getAttribute(MemberConfig.PROCESS);
            if (process != null) {
                processes.putIfAbsent(member.getUuid(), process);
            }
        });
    }

    /**
     * Whether this center has lost more centers than are left, as on the smaller side of a split. Knows only the members that were present at
     * earlier calls.
     */
    public synchronized boolean isOutnumbered() {
        MembershipView members = membershipView();
        expected.removeIf(
                id -> !members.present().contains(id) && members.leaving().contains(id));
        for (UUID id : members.present()) {
            if (expected.add(id)) {
                expected.stream()
                        .filter(old -> !members.present().contains(old))
                        .findAny()
                        .ifPresent(expected::remove);
            }
        }
        return 2 * members.present().size() < expected.size();
    }

    /** The process of this center. Unlike its id, it stays the same in a merge. */
    public UUID process() {
        return process(cluster.getLocalMember());
    }

    public Set<UUID> processes() {
        return cluster.getMembers().stream().map(Instances::process).collect(Collectors.toUnmodifiableSet());
    }

    private static UUID process(Member member) {
        return UUID.fromString(member.getAttribute(MemberConfig.PROCESS));
    }

    public Optional<Instance> find(UUID id) {
        return all().stream().filter(center -> center.id().equals(id)).findFirst();
    }

    /** The city of a center that is in the cluster, or was within the last minute. */
    public Optional<String> cityOf(UUID id) {
        return status(id).map(Instance::city);
    }

    public LocalInstance self() {
        return self;
    }

    /** Whether there are enough centers to take turns and to accept commands. Drained ones do not count. */
    public boolean areEnough() {
        return cluster.getMembers().stream()
                        .filter(member -> !member.isLiteMember())
                        .count()
                >= minimum;
    }

    /** Says what is wrong while there are not {@linkplain #areEnough enough} centers. */
    public String shortage() {
        return minimum == 1
                ? "All remaining centers are drained"
                : "Fewer than %d centers are active".formatted(minimum);
    }

    /** The centers that take the workers of this one when it shuts down: the other active ones, or else a drained one, which resumes. */
    public List<Instance> heirs(UUID id) {
        List<Instance> staying = all().stream()
                .filter(center -> !center.id().equals(id) && center.state() != Instance.State.LEAVING)
                .toList();
        List<Instance> active = staying.stream()
                .filter(center -> center.state() == Instance.State.ACTIVE)
                .toList();
        return active.isEmpty() ? staying.stream().limit(1).toList() : active;
    }

    /** The latest takeover that the present centers know. */
    public Optional<Takeover> lastTakeover() {
        return takeovers(all()).stream().max(Comparator.comparing(Takeover::at));
    }

    /** The latest takeover as a whole, which may span several centers, unless it is older than {@code age}. */
    public Optional<TakeoverSummary> takeoverSummary(Duration age) {
        List<Instance> present = all();
        long lossAt = present.stream().mapToLong(Instance::lossAt).max().orElse(0);
        return TakeoverSummary.last(takeovers(present), lossAt)
                .filter(last -> last.at().isAfter(clock.instant().minus(age)));
    }

    /**
     * Reserves the shutdown of a center for a minute, unless no other center would be left to take its workers. So if the last two
     * are to be shut down at the same time, at most one reservation succeeds. This call waits for another center.
     */
    public boolean reserveShutdown(UUID id) {
        return reserve(id, 1) || heirs(id).stream().anyMatch(heir -> heir.state() != Instance.State.ACTIVE);
    }

    private boolean reserve(UUID id, int remaining) {
        if (active().count() < remaining) {
            return false; // perhaps no center is left to hold a reservation
        }
        IMap<UUID, Boolean> reservations = hazelcast.getMap(SHUTDOWNS);
        Set<UUID> reserved = CityClaims.RETRY.invoke(() -> {
            reservations.set(id, true); // before the check, so that one of two simultaneous calls sees the other
            return reservations.keySet();
        });
        boolean granted =
                active().filter(center -> !reserved.contains(center.id())).count() >= remaining;
        if (!granted) {
            release(id);
        }
        return granted;
    }

    /** Ends the reservation of a center that stays active. */
    void release(UUID id) {
        CityClaims.RETRY.invoke(() -> hazelcast.getMap(SHUTDOWNS).delete(id));
    }

    /**
     * Asks a center, this one or another, to give its workers away or to take workers again. Idempotent, and does not wait for that center.
     *
     * @throws DrainRefusedException if too few active centers would remain
     */
    public void setDrained(Instance center, boolean drained) {
        if (drained && center.state() == Instance.State.ACTIVE && !reserve(center.id(), minimum)) {
            String reason = minimum == 1
                    ? "it is the last active center"
                    : "DISPATCH_CLUSTER_MINIMUM_CENTERS=%d centers must stay active".formatted(minimum);
            throw new DrainRefusedException(
                    "Cannot drain %s: %s. Start or resume another center first.".formatted(center.city(), reason));
        }
        if (!drained && center.state() == Instance.State.ACTIVE) {
            release(center.id()); // it may never begin the drain that was just requested
        }
        tell(center.id(), new InstanceEvent.DrainRequested(drained));
    }

    /** Asks a center, this one or another, to shut down gracefully, without waiting. Returns false if there is none. */
    public boolean shutDown(UUID id) {
        return tell(id, new InstanceEvent.ShutdownRequested());
    }

    private boolean tell(UUID id, InstanceEvent request) {
        List<Member> member =
                members().filter(each -> each.getUuid().equals(id)).toList();
        announcements.publishAt(member, request);
        return !member.isEmpty();
    }

    /** The latest status of a member that is in the cluster, or was within the last minute. */
    Optional<Instance> status(UUID id) {
        return Optional.ofNullable(statuses.get(id));
    }

    private static List<Takeover> takeovers(List<Instance> centers) {
        return centers.stream().flatMap(center -> center.takeovers().stream()).toList();
    }

    private Set<UUID> present() {
        return cluster.getMembers().stream().map(Member::getUuid).collect(Collectors.toUnmodifiableSet());
    }

    private Stream<Instance> active() {
        return all().stream().filter(center -> center.state() == Instance.State.ACTIVE);
    }

    /** A lite member is drained, or it is still starting and has no other status than active. */
    private Stream<Member> members() {
        return cluster.getMembers().stream()
                .filter(member -> !member.isLiteMember()
                        || status(member.getUuid())
                                .filter(status -> status.state() != Instance.State.ACTIVE)
                                .isPresent());
    }
}
