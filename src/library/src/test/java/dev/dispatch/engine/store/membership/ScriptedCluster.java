package dev.dispatch.engine.store.membership;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.store.membership.LocalMember.Peer;
import dev.dispatch.engine.store.tables.ClockedInstanceTable;
import dev.dispatch.engine.store.tables.InstanceTable.Identity;
import dev.dispatch.engine.store.tables.MemberList;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Instances on one database, in virtual time and on one thread. The test says who sees whom. */
final class ScriptedCluster implements AutoCloseable {
    private static final long TICK_MILLIS = 25;

    private final SingleConnectionDataSource database =
            new SingleConnectionDataSource("jdbc:h2:mem:" + UUID.randomUUID(), true);
    private final List<Node> nodes = new ArrayList<>();
    private long millis = 1_000_000;
    private int ids;
    private long nextLatencyMillis;

    final JdbcTemplate sql = new JdbcTemplate(database);
    final ClockedInstanceTable table = new ClockedInstanceTable(database, this::databaseTime);
    int minimum = 1;

    /** An instance on a host of its own. It takes data as soon as it has its permit, unless it stays lite. */
    final class Node implements LocalMember {
        final UUID process = new UUID(0, ++ids);
        final Heartbeat heartbeat;
        final MemberListPermits gate;
        private final MemberListUpdater updater;
        private UUID id = new UUID(1, ++ids);
        private List<Node> seen = List.of(this);
        private Map<UUID, Peer> view = Map.of();
        private long beatAt;

        boolean holdsData;
        boolean staysLite;
        boolean isFrozen;
        boolean lacksDatabase;
        boolean isLeaving;
        int rejoins;
        int beats;
        long latencyMillis;

        private Node(String cluster, Set<String> kinds, boolean isCallerOnly) {
            LongSupplier nanoTime = () -> TimeUnit.MILLISECONDS.toNanos(millis);
            Identity identity = new Identity(process, cluster, kinds, "host-" + nodes.size(), "", 1, isCallerOnly);
            heartbeat = new Heartbeat(identity, table, pid -> true, nanoTime);
            gate = new MemberListPermits(process, this, Duration.ofSeconds(5), true, nanoTime, () -> beatAt = 0);
            updater = new MemberListUpdater(heartbeat, gate, this, minimum, nanoTime);
        }

        Permit permit() {
            return gate.permit();
        }

        boolean acts() {
            return permit().isGranted();
        }

        boolean pingListed() {
            return gate.pingListed().toCompletableFuture().join();
        }

        void beat() {
            beats++;
            table.isAway = lacksDatabase;
            nextLatencyMillis = latencyMillis;
            long pause = updater.step();
            beatAt = millis + pause;
            table.isAway = false;
        }

        private void tick() {
            gate.step();
            if (millis >= beatAt) {
                beat();
            }
            holdsData |= acts() && !staysLite && !heartbeat.self.isCallerOnly();
        }

        @Override
        public Map<UUID, Peer> view() {
            Map<UUID, Peer> present = new LinkedHashMap<>();
            seen.forEach(node -> present.put(node.id, new Peer(node.process, node.holdsData)));
            view = present.equals(view) ? view : present;
            return view;
        }

        @Override
        public boolean isLeaving() {
            return isLeaving;
        }

        @Override
        public CompletionStage<Boolean> ping(UUID member) {
            return seen.stream()
                    .filter(node -> node.id.equals(member) && !node.isFrozen)
                    .findAny()
                    .map(node -> CompletableFuture.completedStage(node.gate.actsWith(process)))
                    .orElseGet(() -> CompletableFuture.failedStage(new TimeoutException()));
        }

        /** Stays alone. */
        @Override
        public CompletionStage<?> rejoin(List<InetSocketAddress> listed) {
            rejoins++;
            if (holdsData || seen.size() > 1) {
                nodes.forEach(other -> other.seen =
                        other.seen.stream().filter(node -> !node.equals(this)).toList());
                id = new UUID(1, ++ids);
                holdsData = false;
                together(this);
            }
            return CompletableFuture.completedStage(true);
        }
    }

    private long databaseTime() {
        millis += nextLatencyMillis;
        nextLatencyMillis = 0;
        return millis;
    }

    Node start() {
        return start("shop", "items");
    }

    Node start(String cluster, String... kinds) {
        return add(new Node(cluster, Set.of(kinds), false));
    }

    Node startCaller(String cluster) {
        return add(new Node(cluster, Set.of("items"), true));
    }

    private Node add(Node node) {
        nodes.add(node);
        return node;
    }

    /** Gives these instances the view of each other. Other instances keep their views. */
    static void together(Node... side) {
        Stream.of(side).forEach(node -> node.seen = List.of(side));
    }

    void run(long durationMillis) {
        for (long end = millis + durationMillis; millis < end; millis += TICK_MILLIS) {
            nodes.stream().filter(node -> !node.isFrozen).forEach(Node::tick);
        }
    }

    /** The instances on the stored list of the cluster "shop". */
    List<Node> listed() {
        MemberList list =
                Objects.requireNonNull(table.read().clusters().get("shop")).list();
        return nodes.stream().filter(node -> list.contains(node.process)).toList();
    }

    @Override
    public void close() {
        database.destroy();
    }
}
