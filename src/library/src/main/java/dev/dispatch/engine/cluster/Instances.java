package dev.dispatch.engine.cluster;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.checks.InstanceHistory;
import dev.dispatch.engine.cluster.member.HostName;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.internals.MembershipView;
import dev.dispatch.settings.DispatchProperties;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The instances of the cluster, as this instance sees them. Each instance keeps the statuses of all others, so no
 * method waits for the network. Thread-safe.
 */
public class Instances {
    /** How long the status of an instance outlives it. */
    public static final Duration RETENTION = Duration.ofMinutes(1);

    private final Cluster cluster;
    private final LocalInstance self;
    private final Gate gate;
    private final InstanceControl control;
    private final InstanceHistory history = new InstanceHistory();
    private final InstantSource clock;

    /** The latest status of each instance, by its id. */
    final Map<UUID, Instance> statuses = new ConcurrentHashMap<>();

    /** A cache of what each call and each poll needs to know about the members. */
    private record View(Set<Member> members, Set<UUID> ids, Set<UUID> processes, long dataMembers) {}

    private volatile View view = new View(Set.of(), Set.of(), Set.of(), 0);

    private final List<Consumer<Instance>> statusListeners = new CopyOnWriteArrayList<>();

    Instances(
            HazelcastInstance hazelcast,
            LocalInstance self,
            DispatchProperties properties,
            InstantSource clusterClock,
            Announcements announcements,
            Supplier<PermitSource> permits) {
        this.cluster = hazelcast.getCluster();
        this.self = self;
        int minimum = properties.cluster().minimumInstances();
        this.clock = clusterClock;

        this.control = new InstanceControl(hazelcast, this, announcements, minimum);
        this.gate = new Gate(
                minimum,
                () -> view().dataMembers(),
                self::state,
                permits,
                MemberConfig.isCallerOnly(cluster.getLocalMember()));
    }

    /** Passes each further status of any instance to a listener, which must not block. */
    public void onEachStatus(Consumer<Instance> listener) {
        statusListeners.add(listener);
    }

    /** Called for each status of an instance, also of this one. */
    void onStatus(Instance status) {

        Instance known = statuses.get(status.id());
        if (known != null && known.state() == Instance.State.LEAVING && status.state() != Instance.State.LEAVING) {
            return; // an older status that arrived late
        }
        statuses.put(status.id(), status);
        statusListeners.forEach(listener -> listener.accept(status));
        if (known == null && !status.id().equals(self.id())) {
            self.announceAgain(); // a new instance may have missed the status of this instance
        }
        Set<UUID> present = ids();
        Instant since = clock.instant().minus(RETENTION);
        statuses.values()
                .removeIf(
                        old -> !present.contains(old.id()) && !old.reportedAt().isAfter(since));
    }

    /** All instances that have joined, oldest first. An instance that has just joined may be missing for a moment. */
    public List<Instance> all() {
        return members()
                .flatMap(member -> status(member.getUuid()).map(status -> status.seenBy(member.localMember())).stream())
                .toList();
    }

    /** The members that are present, leaving or drained, as seen by this instance. */
    public MembershipView membershipView() {
        Set<UUID> present = ids();
        return new MembershipView(
                present,
                idsIn(Set.of(Instance.State.LEAVING)),
                idsIn(Set.of(Instance.State.DRAINING, Instance.State.DRAINED)));
    }

    private Set<UUID> idsIn(Set<Instance.State> states) {
        return statuses.values().stream()
                .filter(status -> states.contains(status.state()))
                .map(Instance::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether this instance has lost more instances than are left, as on the smaller side of a split. */
    public boolean isOutnumbered() {
        return history.isOutnumbered(this::membershipView);
    }

    /** The process of this instance. Unlike its id, it stays the same in a merge. */
    public UUID process() {
        return MemberConfig.processOf(cluster.getLocalMember());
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
                            .map(MemberConfig::processOf)
                            .collect(Collectors.toUnmodifiableSet()),
                    members.stream().filter(member -> !member.isLiteMember()).count());
            view = last;
        }
        return last;
    }

    /** Whether this is the id or the process of a present instance that only makes calls. */
    public boolean isCallerOnly(UUID idOrProcess) {
        return cluster.getMembers().stream()
                .filter(MemberConfig::isCallerOnly)
                .anyMatch(member -> member.getUuid().equals(idOrProcess)
                        || MemberConfig.processOf(member).equals(idOrProcess));
    }

    public Optional<Instance> find(UUID id) {
        return all().stream().filter(instance -> instance.id().equals(id)).findFirst();
    }

    /** The name of an instance that is in the cluster, or was within the last minute. */
    public Optional<String> nameOf(UUID id) {
        return status(id).map(Instance::name);
    }

    /** The {@link HostName} of the instance with this name. Returns the name itself if no member has it. */
    public String hostOf(String name) {
        return cluster.getMembers().stream()
                .filter(member -> nameOf(member.getUuid()).filter(name::equals).isPresent())
                .findFirst()
                .map(HostName::of)
                .orElse(name);
    }

    public LocalInstance self() {
        return self;
    }

    public InstanceControl control() {
        return control;
    }

    public Gate gate() {
        return gate;
    }

    /** The time of the cluster, in epoch milliseconds. */
    public long clusterTime() {
        return clock.millis();
    }

    /**
     * The instances that take the workers of this one when it shuts down: the other active ones, or else a drained one,
     * which resumes.
     */
    public List<Instance> successors(UUID id) {
        List<Instance> staying = all().stream()
                .filter(instance -> !instance.id().equals(id) && instance.state() != Instance.State.LEAVING)
                .filter(instance -> !isCallerOnly(instance.id()))
                .toList();
        List<Instance> active = staying.stream()
                .filter(instance -> instance.state() == Instance.State.ACTIVE)
                .toList();
        return active.isEmpty() ? staying.stream().limit(1).toList() : active;
    }

    /** The latest status of a member that is in the cluster, or was within the last minute. */
    public Optional<Instance> status(UUID id) {
        return Optional.ofNullable(statuses.get(id));
    }

    /** The ids of all present instances, also of those that have not joined yet. */
    public Set<UUID> ids() {
        return view().ids();
    }

    /**
     * The members that have joined. A lite member is left out until it announces that it is joining, drained or
     * leaving.
     */
    Stream<Member> members() {
        return cluster.getMembers().stream()
                .filter(member -> !member.isLiteMember()
                        || status(member.getUuid())
                                .filter(status -> status.state() != Instance.State.ACTIVE)
                                .isPresent());
    }
}
