package dev.dispatch.engine.membership;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.config.ExecutorConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceAware;
import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.MemberPromotion;
import dev.dispatch.engine.cluster.member.RecordCodec;
import dev.dispatch.engine.registry.RosterClient;
import dev.dispatch.engine.store.InstanceTable.Voters;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The other members of Hazelcast. Thread-safe. */
final class MemberPeers implements Peers {
    private static final String EXECUTOR = "quorum";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private record View(Set<Member> members, Map<UUID, Peer> peers) {}

    private final HazelcastInstance hazelcast;
    private final Cluster cluster;
    private final Collection<RosterClient> kinds;
    private final int backups;
    private volatile View view = new View(Set.of(), Map.of());

    /** {@code kinds} may grow later. */
    MemberPeers(HazelcastInstance hazelcast, Collection<RosterClient> kinds, int backups) {
        this.hazelcast = hazelcast;
        this.cluster = hazelcast.getCluster();
        this.kinds = kinds;
        this.backups = backups;
    }

    static void configure(Config config) {
        config.addExecutorConfig(new ExecutorConfig(EXECUTOR, 1).setStatisticsEnabled(false));
        CompactType<Stance> stance = RecordCodec.recordType("dispatch.stance", Stance.class);
        CompactType.register(
                config,
                List.of(
                        RecordCodec.recordType("dispatch.voters", Voters.class),
                        stance,
                        new CompactType<>(
                                "dispatch.question",
                                new Question(stance.specimen()),
                                in -> new Question(Objects.requireNonNull(in.readCompact("stance"))),
                                (out, question) -> out.writeCompact("stance", question.stance))));
    }

    /** Answers the questions of other members from now on. */
    void listen(Quorum quorum) {
        hazelcast.getUserContext().put(EXECUTOR, quorum);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Hazelcast replaces the set, and equal members can differ in what they hold
    public Map<UUID, Peer> members() {
        Set<Member> members = cluster.getMembers();
        View last = view;
        if (members == last.members()) {
            return last.peers();
        }
        Map<UUID, Peer> peers = new LinkedHashMap<>();
        members.forEach(member -> peers.put(
                member.getUuid(),
                new Peer(UUID.fromString(member.getAttribute(MemberConfig.PROCESS)), !member.isLiteMember())));
        View next = new View(members, peers.equals(last.peers()) ? last.peers() : peers);
        view = next;
        return next.peers();
    }

    @Override
    public CompletionStage<Stance> ask(UUID id, Stance own) {
        return new Questions(hazelcast, EXECUTOR, TIMEOUT).ask(id, new Question(own));
    }

    @Override
    public boolean isReplicated() {
        return MemberPromotion.isReplicated(hazelcast, backups);
    }

    @Override
    public boolean isMerging() {
        return kinds.stream().anyMatch(kind -> kind.merges().inProgress());
    }

    @Override
    public CompletionStage<?> retire(long term) {
        return CompletableFuture.allOf(
                        kinds.stream().map(kind -> kind.rosters().retire(term)).toArray(CompletableFuture[]::new))
                .orTimeout(TIMEOUT.multipliedBy(5).toMillis(), TimeUnit.MILLISECONDS)
                .whenCompleteAsync((done, failure) -> {}); // leaves the thread that reads the network
    }

    /** Runs at the member that is asked. */
    private static final class Question implements Callable<@Nullable Stance>, HazelcastInstanceAware {
        private final Stance stance;
        private @Nullable Quorum quorum;

        Question(Stance stance) {
            this.stance = stance;
        }

        @Override
        public void setHazelcastInstance(HazelcastInstance hazelcast) {
            quorum = (Quorum) hazelcast.getUserContext().get(EXECUTOR);
        }

        @Override
        public @Nullable Stance call() {
            return quorum == null ? null : quorum.answer(stance);
        }
    }
}
