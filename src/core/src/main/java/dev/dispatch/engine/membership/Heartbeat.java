package dev.dispatch.engine.membership;

import dev.dispatch.engine.store.InstanceTable;
import dev.dispatch.engine.store.InstanceTable.ClusterRow;
import dev.dispatch.engine.store.InstanceTable.Identity;
import dev.dispatch.engine.store.InstanceTable.InstanceRow;
import dev.dispatch.engine.store.InstanceTable.Voters;
import dev.dispatch.engine.store.StoreException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All that an instance does with its row and the list of voters. One thread calls {@link #beat}, which blocks; any may call the rest. */
public final class Heartbeat {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A longer gap between two reads may have been an outage. */
    static final Duration MAX_GAP = Duration.ofSeconds(4);

    private static final int SECRET_BYTES = 32;
    private static final Logger log = LoggerFactory.getLogger(Heartbeat.class);

    final Identity self;

    private final InstanceTable table;
    private final DeathWatch watch;
    private final LongSupplier nanoTime;
    private final AtomicReference<@Nullable Voters> proposal = new AtomicReference<>();

    /** Null until the first attempt has ended. */
    private volatile @Nullable Roll roll;

    private volatile @Nullable String secret;
    private volatile List<String> hosts = List.of();
    private volatile @Nullable InetSocketAddress address;
    private volatile Voters known = Voters.NONE;
    private volatile Set<UUID> members = Set.of();

    /** {@code isRunning} says whether this host has a process with an id. */
    public Heartbeat(Identity self, InstanceTable table, LongPredicate isRunning, LongSupplier nanoTime) {
        this.self = self;
        this.table = table;
        this.watch = new DeathWatch(isRunning);
        this.nanoTime = nanoTime;
    }

    @Nullable
    Roll roll() {
        return roll;
    }

    /** Null until the database has answered; never changes afterwards. */
    @Nullable
    String secret() {
        return secret;
    }

    /** The servers of the database, once there is a secret. */
    List<String> hosts() {
        return hosts;
    }

    void listenAt(InetSocketAddress listening) {
        address = listening;
    }

    /** Has the next beat replace the voters of the epoch before. */
    void propose(Voters next) {
        proposal.set(next);
    }

    /** A database that has lost these voters, as in a failover, gets them back. */
    void remember(Voters latest) {
        known = latest;
    }

    Voters known() {
        return known;
    }

    void see(Set<UUID> processes) {
        members = processes;
    }

    /** Writes a heartbeat and a proposal, and reads all rows. */
    public void beat() {
        long start = nanoTime.getAsLong();
        Roll last = roll;
        try {
            table.beat(self, address);
            Map<String, ClusterRow> clusters = updateCluster();
            // After the voters: a voter without a row is dead
            List<InstanceRow> rows = table.instances();
            if (last == null || last.failure() != null || nanoTime.getAsLong() - last.readAt() > MAX_GAP.toNanos()) {
                watch.reset();
            }
            roll = read(start, clusters, rows);

        } catch (StoreException e) {
            log.debug("Could not write the heartbeat; retrying", e); // the store warns
            roll = new Roll(
                    start,
                    String.valueOf(e.getMessage()),
                    Voters.NONE,
                    last == null ? Map.of() : last.rows(),
                    Set.of(),
                    List.of());
        }
    }

    private Map<String, ClusterRow> updateCluster() {
        Voters next = proposal.getAndSet(null);
        if (next != null) {
            table.compareAndSet(self.cluster(), next.epoch() - 1, next);
        }
        Voters latest = known; // before the read
        Map<String, ClusterRow> clusters = table.clusters();
        ClusterRow own = clusters.get(self.cluster());
        if (own == null || own.secret() == null) {
            // A renamed cluster goes on with the terms of its workers
            long first = latest.epoch() > 0
                    ? 0
                    : clusters.values().stream()
                            .mapToLong(each -> each.voters().epoch())
                            .max()
                            .orElse(0);
            table.register(self.cluster(), first, Objects.requireNonNullElseGet(secret, Heartbeat::newSecret));
            clusters = table.clusters();
        }
        Voters stored = own(clusters).voters();
        boolean isVoter = latest.processes().contains(self.process());
        Roll last = roll;
        boolean areDead = last != null
                && last.failure() == null
                && latest.processes().stream().allMatch(last::isDead);
        if (stored.epoch() < latest.epoch() && (isVoter || areDead)) {
            log.warn("{} has lost the list of voters; writing it again", table.place());
            table.compareAndSet(
                    self.cluster(), stored.epoch(), isVoter ? latest : new Voters(latest.epoch(), stored.processes()));
            clusters = table.clusters();
        }
        if (secret == null) {
            hosts = table.hosts();
            secret = own(clusters).secret();
        }
        return clusters;
    }

    private ClusterRow own(Map<String, ClusterRow> clusters) {
        return Optional.ofNullable(clusters.get(self.cluster())).orElseThrow(this::rowIsGone);
    }

    private StoreException rowIsGone() {
        return new StoreException(table.place() + " has lost a row that was just written", false);
    }

    private static String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private Roll read(long start, Map<String, ClusterRow> clusters, List<InstanceRow> all) {
        InstanceRow mine = all.stream()
                .filter(row -> row.process().equals(self.process()))
                .findAny()
                .orElseThrow(this::rowIsGone);
        Set<UUID> dead = watch.findDead(all, mine, members, nanoTime.getAsLong());
        Map<UUID, InstanceRow> rows = new LinkedHashMap<>();
        List<InstanceRow> rivals = new ArrayList<>();
        for (InstanceRow row : all) {
            ClusterRow cluster = clusters.get(row.identity().cluster());
            boolean isVoter = cluster != null && cluster.voters().processes().contains(row.process());
            boolean isDead = dead.contains(row.process());
            if (row.identity().cluster().equals(self.cluster())) {
                rows.put(row.process(), row);
            } else if (!isDead
                    && (isVoter || all.indexOf(row) < all.indexOf(mine))
                    && !Collections.disjoint(row.identity().kinds(), self.kinds())) {
                rivals.add(row);
            } else if (isDead
                    && cluster != null
                    && isVoter
                    && !Collections.disjoint(row.identity().kinds(), self.kinds())) {
                depose(row, cluster.voters(), all, dead);
            }
            if (isDead && !isVoter) {
                table.delete(row.process(), row.seenAt());
            }
        }
        return new Roll(start, null, own(clusters).voters(), rows, dead, rivals);
    }

    /** Empties the list of a rival whose voters are all dead. One that was only frozen then waits for this cluster. */
    private void depose(InstanceRow rival, Voters voters, List<InstanceRow> all, Set<UUID> dead) {
        if (all.stream()
                .map(InstanceRow::process)
                .filter(voters.processes()::contains)
                .allMatch(dead::contains)) {
            table.compareAndSet(rival.identity().cluster(), voters.epoch(), new Voters(voters.epoch() + 1, Set.of()));
        }
    }

    /** Deletes the row, so that no instance waits for this one. It must not act or beat again. */
    public void end() {
        table.delete(self.process(), Long.MAX_VALUE);
    }
}
