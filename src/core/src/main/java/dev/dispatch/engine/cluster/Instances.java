package dev.dispatch.engine.cluster;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import dev.dispatch.engine.cluster.member.HostName;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.roster.MembershipView;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.Terms;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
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

/** The instances of the cluster. Each instance holds this data itself, so only reservations wait for another instance. */
@Component
public class Instances {
    /** How long the status of an instance outlives it. */
    public static final Duration RETENTION = Duration.ofMinutes(1);

    /** Holds the ids of the members that are about to shut down or drain. */
    static final String SHUTDOWNS = "shutdowns";

    private static final int KEPT_PROCESSES = 1_000;

    private final HazelcastInstance hazelcast;
    private final Cluster cluster;
    private final LocalInstance self;
    private final String host;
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

    /** The latest status of each instance, by its id. */
    final Map<UUID, Instance> statuses = new ConcurrentHashMap<>();

    /** The members that were seen, less those that have left gracefully or were replaced. */
    private final Set<UUID> expected = new HashSet<>();

    /** What each call and exchange needs to know of the members. */
    private record View(Set<Member> members, Set<UUID> ids, Set<UUID> processes, long holders) {}

    private volatile View view = new View(Set.of(), Set.of(), Set.of(), 0);
    private final InstanceGate gate;

    Instances(
            HazelcastInstance hazelcast,
            LocalInstance self,
            DispatchProperties properties,
            InstantSource clusterClock,
            Announcements announcements) {
        this.hazelcast = hazelcast;
        this.cluster = hazelcast.getCluster();
        this.self = self;
        this.host = HostName.of(cluster.getLocalMember());
        this.minimum = properties.cluster().minimumCenters();
        this.clock = clusterClock;
        this.announcements = announcements;
        this.gate = new InstanceGate(minimum, () -> view().holders(), self::state);
    }

    /** Called for each status of an instance, also of this one. */
    @EventListener
    void announced(Instance status) {
        rememberProcesses();
        Instance known = statuses.get(status.id());
        if (known != null && known.state() == Instance.State.LEAVING && status.state() != Instance.State.LEAVING) {
            return; // was overtaken
        }
        statuses.put(status.id(), status);
        if (known == null && !status.id().equals(self.id())) {
            self.announceAgain(); // a new instance may have missed the status of this instance
        }
        Set<UUID> present = present();
        Instant since = clock.instant().minus(RETENTION);
        statuses.values()
                .removeIf(
                        old -> !present.contains(old.id()) && !old.reportedAt().isAfter(since));
    }

    /** All instances that have joined, oldest first. An instance that has just joined may be missing for a moment. */
    public List<Instance> all() {
        return members()
                .flatMap(member ->
                        status(member.getUuid())
                                .map(status -> status.seenAs(status.state(), member.localMember()))
                                .stream())
                .toList();
    }

    /** The latest status of each instance that is in the cluster, or was within the last minute. */
    public Stream<Instance> known() {
        return statuses.values().stream();
    }

    /** The members that are present, leaving or drained, as seen by this instance. */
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
        rememberProcesses(); // after a merge, this instance has a new id that it has not announced yet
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
     * Whether this instance has lost more instances than are left, as on the smaller side of a split. Knows only the members that were present at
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

    /** The process of this instance. Unlike its id, it stays the same in a merge. */
    public UUID process() {
        return process(cluster.getLocalMember());
    }

    public Set<UUID> processes() {
        return view().processes();
    }

    @SuppressWarnings("ReferenceEquality") // Hazelcast keeps the set until a member joins, leaves or changes its role
    private View view() {
        Set<Member> members = cluster.getMembers();
        View last = view;
        if (members != last.members()) {
            last = new View(
                    members,
                    members.stream().map(Member::getUuid).collect(Collectors.toUnmodifiableSet()),
                    members.stream()
                            .filter(member -> member.getAttribute(MemberConfig.PROCESS) != null)
                            .map(Instances::process)
                            .collect(Collectors.toUnmodifiableSet()),
                    members.stream().filter(member -> !member.isLiteMember()).count());
            view = last;
        }
        return last;
    }

    private static UUID process(Member member) {
        return UUID.fromString(member.getAttribute(MemberConfig.PROCESS));
    }

    public Optional<Instance> find(UUID id) {
        return all().stream().filter(instance -> instance.id().equals(id)).findFirst();
    }

    /** The city of an instance that is in the cluster, or was within the last minute. */
    public Optional<String> cityOf(UUID id) {
        return status(id).map(Instance::city);
    }

    /** The host name of this instance, with its port unless that is the default. */
    public String host() {
        return host;
    }

    /** The {@linkplain #host host} of the instance with this city; the city if no member has it. */
    public String hostOf(String city) {
        return cluster.getMembers().stream()
                .filter(member -> cityOf(member.getUuid()).filter(city::equals).isPresent())
                .findFirst()
                .map(HostName::of)
                .orElse(city);
    }

    public LocalInstance self() {
        return self;
    }

    public InstanceGate gate() {
        return gate;
    }

    /** See {@link Gate#permit}. */
    public Permit permit() {
        return gate.permit();
    }

    /** The time of the cluster, in epoch milliseconds. */
    public long clusterTime() {
        return clock.millis();
    }

    /** Whether there are enough instances to take turns and to accept commands. Drained ones do not count. */
    public boolean areEnough() {
        return view().holders() >= minimum;
    }

    /** Says what is wrong while there are not {@linkplain #areEnough enough} instances. */
    public String shortage() {
        return minimum == 1
                ? Terms.of("All remaining instances are drained")
                : Terms.of("Fewer than %d instances are active").formatted(minimum);
    }

    /** The instances that take the workers of this one when it shuts down: the other active ones, or else a drained one, which resumes. */
    public List<Instance> heirs(UUID id) {
        List<Instance> staying = all().stream()
                .filter(instance -> !instance.id().equals(id) && instance.state() != Instance.State.LEAVING)
                .toList();
        List<Instance> active = staying.stream()
                .filter(instance -> instance.state() == Instance.State.ACTIVE)
                .toList();
        return active.isEmpty() ? staying.stream().limit(1).toList() : active;
    }

    /**
     * Reserves the shutdown of an instance for a minute, unless no other instance would be left to take its workers. So if the last two
     * are to be shut down at the same time, at most one reservation succeeds. This call waits for another instance.
     */
    public boolean reserveShutdown(UUID id) {
        return reserve(id, 1) || heirs(id).stream().anyMatch(heir -> heir.state() != Instance.State.ACTIVE);
    }

    private boolean reserve(UUID id, int remaining) {
        if (active().count() < remaining) {
            return false; // perhaps no instance is left to hold a reservation
        }
        IMap<UUID, Boolean> reservations = hazelcast.getMap(SHUTDOWNS);
        Set<UUID> reserved = CityClaims.RETRY.invoke(() -> {
            reservations.set(id, true); // before the check, so that one of two simultaneous calls sees the other
            return reservations.keySet();
        });
        boolean granted =
                active().filter(instance -> !reserved.contains(instance.id())).count() >= remaining;
        if (!granted) {
            release(id);
        }
        return granted;
    }

    /** Ends the reservation of an instance that stays active. */
    void release(UUID id) {
        CityClaims.RETRY.invoke(() -> hazelcast.getMap(SHUTDOWNS).delete(id));
    }

    /**
     * Asks an instance, this one or another, to give its workers away or to take workers again. Idempotent, and does not wait for that instance.
     *
     * @throws DrainRefusedException if too few active instances would remain
     */
    public void setDrained(Instance instance, boolean drained) {
        if (drained && instance.state() == Instance.State.ACTIVE && !reserve(instance.id(), minimum)) {
            String reason = minimum == 1
                    ? Terms.of("it is the last active instance")
                    : Terms.of("dispatch.cluster.minimum-centers=%d instances must stay active")
                            .formatted(minimum);
            throw new DrainRefusedException(Terms.of("Cannot drain %s: %s. Start or resume another instance first.")
                    .formatted(instance.city(), reason));
        }
        if (!drained && instance.state() == Instance.State.ACTIVE) {
            release(instance.id()); // it may never begin the drain that was just requested
        }
        tell(instance.id(), new InstanceEvent.DrainRequested(drained));
    }

    /** Asks an instance, this one or another, to shut down gracefully, without waiting. Returns false if there is none. */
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

    /** The ids of all members. */
    public Set<UUID> present() {
        return view().ids();
    }

    private Stream<Instance> active() {
        return all().stream().filter(instance -> instance.state() == Instance.State.ACTIVE);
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
