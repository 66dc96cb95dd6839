package dev.dispatch.engine.cluster;

import static dev.dispatch.engine.cluster.member.internals.HazelcastInternals.memberListVersion;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IndeterminateOperationStateException;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.NoDataMemberInClusterException;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.MemberStarter;
import dev.dispatch.engine.cluster.member.internals.MemberPromotion;
import dev.dispatch.engine.cluster.member.internals.MemberReset;
import dev.dispatch.engine.cluster.member.network.Retry;
import dev.dispatch.engine.cluster.member.tls.PasswordKey;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.ProcessShutdown;
import dev.dispatch.settings.StartRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives each instance a unique name, even if several instances claim the same name at once. Also refuses an instance
 * whose settings or password differ from those of the cluster.
 *
 * @param names the default names; if there are none, instances are named after host and port
 */
public record NameClaims(
        HazelcastInstance hazelcast, PasswordKey key, DispatchProperties properties, List<String> names) {
    static final String MAP = "names";

    /** The map from a member's id to the version of its Hazelcast view at the time of its claim. */
    static final String VERSIONS = "claim-versions";

    private static final String SEAL = "seal";

    /** A claim is idempotent, so it is retried while backups that should acknowledge it are leaving. */
    static final Retry RETRY = new Retry(Duration.ofSeconds(15), List.of(IndeterminateOperationStateException.class));

    /**
     * An instance's claim to a name, valid while that member lives.
     *
     * @param where the URL of its console, for the message to an instance that claims the name later; empty if there is
     *     none
     * @param seal derived from its password, to compare passwords without sending them
     */
    public record Claim(UUID member, String where, String seal) {}

    /** Creates this instance with a name, and checks its settings. */
    LocalInstance admit(Function<String, LocalInstance> instance) {
        LocalInstance self = instance.apply(takingOver(this::claim));
        renewAtStart(self);
        return self;
    }

    /** Like {@link #renew}, for a starting instance, which takes over if all data members are lost. */
    void renewAtStart(LocalInstance self) {
        takingOver(() -> {
            renew(self);
            return true;
        });
    }

    /** Runs a step of the start, and retries the step if the last data member is lost meanwhile. */
    private <T> T takingOver(Supplier<T> step) {
        while (true) {
            ProcessShutdown.refuseStartIfInProgress();
            // Lite members hold no claims; in a cluster without data members, the promotion disturbs no other instance
            if (mayPromoteItself() && lacksDataMembers()) {
                MemberPromotion.promote(hazelcast);
            }
            try {
                return step.get();
            } catch (NoDataMemberInClusterException e) {
                // The next attempt promotes this member, or postpones the claim
            }
        }
    }

    /**
     * Claims the configured name, or the first free default; refuses the start if a live instance has it, or none is
     * free.
     */
    String claim() {
        String name = properties.instanceName();
        if (isPostponed()) {
            return name != null ? name : defaultNames().findFirst().orElseThrow();
        }
        if (name != null) {
            requireFree(name, claim(name));
            return name;
        }
        return defaultNames()
                .filter(each -> claim(each) == null)
                .findFirst()
                .orElseThrow(() -> new StartRefusedException(
                        "All %d default names are taken; set dispatch.instance-name to another name"
                                .formatted(defaultNames().count())));
    }

    /**
     * With a member list, no member holds claims until one is listed. Each instance {@linkplain #renew renews} its
     * claim after its promotion.
     */
    private boolean isPostponed() {
        return !mayPromoteItself() && lacksDataMembers();
    }

    private boolean mayPromoteItself() {
        return !MemberReset.isEnabled(hazelcast.getConfig())
                && !MemberConfig.isCallerOnly(hazelcast.getCluster().getLocalMember());
    }

    private boolean lacksDataMembers() {
        return hazelcast.getCluster().getMembers().stream().allMatch(Member::isLiteMember);
    }

    private Stream<String> defaultNames() {
        if (!names.isEmpty()) {
            return names.stream();
        }
        Member self = hazelcast.getCluster().getLocalMember();
        String host = self.getAttribute(MemberConfig.HOST);
        String name = host + ":" + self.getAddress().getPort();
        // Two machines can have the same host name
        return Stream.iterate(1, number -> number + 1).map(number -> number == 1 ? name : name + "-" + number);
    }

    /**
     * Checks that the older instances have the same settings and the same password. The password must match because a
     * login at one instance is valid at all of them.
     */
    private void requireSameSettings() {
        MemberStarter.requireSameProtocol(hazelcast);
        Map<UUID, Claim> claims = isPostponed()
                ? Map.of()
                : claims().values().stream().collect(Collectors.toMap(Claim::member, claim -> claim));
        hazelcast.getCluster().getMembers().stream() // The oldest first
                .takeWhile(member -> !member.localMember())
                .forEach(member -> requireSameSettings(member, claims.get(member.getUuid())));
    }

    /** {@code claim} is null if the older instance is still starting. */
    private void requireSameSettings(Member older, @Nullable Claim claim) {
        String where = where(older, claim);
        if (claim != null && !claim.seal().equals(key.derive(SEAL))) {
            throw new StartRefusedException(
                    "dispatch.password differs from that of the instance at %s; all instances of a cluster must have the same, or none"
                            .formatted(where));
        }
        new TreeMap<>(hazelcast.getCluster().getLocalMember().getAttributes()).forEach((setting, value) -> {
            String other = older.getAttribute(setting);
            if (!MemberConfig.INDIVIDUAL.contains(setting) && !value.equals(other)) {
                throw new StartRefusedException(
                        "%s is %s, but %s at the instance at %s; all instances of a cluster must have the same. To change it, stop all instances first"
                                .formatted(setting, value, other, where));
            }
        });
    }

    /**
     * Renews the claim with the current URL, and with the new member id after a merge.
     *
     * @throws StartRefusedException if a setting differs from that of an older instance, or another live instance has
     *     the name: the two have started apart. An application whose name is not configured takes another one instead
     */
    void renew(LocalInstance self) {
        Claim holder = tryRenew(self);
        while (holder != null && properties.instanceName() == null && self.mayRename()) {
            self.rename(claim());
            holder = tryRenew(self);
        }
        requireFree(self.name(), holder);
    }

    /** The claim of another live instance that has the name; null if it is ours. */
    private @Nullable Claim tryRenew(LocalInstance self) {
        requireSameSettings();
        if (isPostponed()) {
            return null;
        }
        Claim mine = new Claim(self.id(), self.url(), key.derive(SEAL));
        return RETRY.<@Nullable Claim>invoke(() -> claim(self.name(), mine));
    }

    private void requireFree(String name, @Nullable Claim holder) {
        if (holder != null) {
            String message = properties.instanceName() == null
                    ? "%s is taken by the instance at %s, because the two ran in separate clusters. A restart chooses a free name"
                    : "dispatch.instance-name %s is taken by the instance at %s; choose another, or leave it unset for the next free one";
            throw new StartRefusedException(message.formatted(
                    name,
                    member(holder)
                            .map(member -> where(member, holder))
                            .orElse(holder.where().isEmpty() ? "an address that is not known yet" : holder.where())));
        }
    }

    /** The claim of another live instance that has the name; null if it is now ours. */
    private @Nullable Claim claim(String name) {
        Claim mine = new Claim(hazelcast.getCluster().getLocalMember().getUuid(), "", key.derive(SEAL));
        return RETRY.<@Nullable Claim>invoke(() -> {
            deleteClaimsOfGoneHosts();
            return claim(name, mine);
        });
    }

    private @Nullable Claim claim(String name, Claim mine) {
        versions().set(mine.member(), memberListVersion(hazelcast)); // before others can see the claim
        while (true) {
            Claim holder = claims().putIfAbsent(name, mine);
            if (holder == null || holder.equals(mine)) {
                return null;
            }
            boolean isOwn = holder.member().equals(mine.member());
            if (!isOwn && mayLive(holder)) {
                return holder;
            }
            if (claims().replace(name, holder, mine)) {
                if (!isOwn) {
                    versions().delete(holder.member());
                }
                return null;
            }
        }
    }

    /** Each pod has a new name, so the claims would pile up. */
    private void deleteClaimsOfGoneHosts() {
        all().forEach((name, claim) -> {
            if (!mayLive(claim) && claims().remove(name, claim)) {
                versions().delete(claim.member());
            }
        });
    }

    /**
     * Whether the holder of a claim may be alive. An unknown member may have joined a moment ago. So it counts as gone
     * only if this instance's view is at least as new as the view in which it claimed.
     */
    private boolean mayLive(Claim claim) {
        // The version is missing if another instance has just deleted it, or a merge has discarded it
        int theirs = Objects.requireNonNullElse(versions().get(claim.member()), 0);
        return memberListVersion(hazelcast) < theirs
                || member(claim).isPresent(); // in this order, as the list can change
    }

    private IMap<UUID, Integer> versions() {
        return hazelcast.getMap(VERSIONS);
    }

    private Optional<Member> member(Claim claim) {
        return hazelcast.getCluster().getMembers().stream()
                .filter(member -> member.getUuid().equals(claim.member()))
                .findAny();
    }

    private static String where(Member member, @Nullable Claim claim) {
        return claim == null || claim.where().isEmpty() ? member.getAddress().toString() : claim.where();
    }

    /** All claims by their name, also those of members that are gone. Waits for other members. */
    public Map<String, Claim> all() {
        return Map.copyOf(claims());
    }

    private IMap<String, Claim> claims() {
        return hazelcast.getMap(MAP);
    }
}
