package dev.dispatch.grid.registry;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MergePolicyConfig;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.Partition;
import com.hazelcast.partition.PartitionService;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.member.internals.HazelcastInternals;
import dev.dispatch.grid.roster.Roster;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.settings.Terms;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All rosters of the cluster, one per partition. The key of a roster is the smallest number that hashes to its
 * partition. A worker belongs to the roster of the partition of its name, and lives at the owner of that partition.
 */
public class Rosters {
    private final IMap<Integer, Roster> map;

    private final Instances instances;

    public final String whyMissing;
    private final boolean stored;
    private final Map<Integer, Integer> keyOfPartition = new HashMap<>();
    protected final Map<Integer, Partition> partitionOfKey = new HashMap<>();

    private final Set<Integer> keys;
    private volatile boolean complete;

    /**
     * The rosters in a map.
     *
     * @param stored whether they are loaded from a store, and saved in it
     * @param whyMissing says to users why a roster has no answer
     */
    public Rosters(HazelcastInstance hazelcast, Instances instances, String map, boolean stored, String whyMissing) {

        this.map = hazelcast.getMap(map);
        PartitionService partitions = hazelcast.getPartitionService();
        this.instances = instances;
        this.stored = stored;
        this.whyMissing = whyMissing;
        for (int key = 0; keyOfPartition.size() < partitions.getPartitions().size(); key++) {
            keyOfPartition.putIfAbsent(partitions.getPartition(key).getPartitionId(), key);
        }

        this.keys = Set.copyOf(keyOfPartition.values());
        keys.forEach(key -> partitionOfKey.put(key, partitions.getPartition(key)));
    }

    /** The configuration of maps of rosters; the name can have a wildcard. */
    public static MapConfig mapConfig(String name, int backups, Class<? extends RosterMergePolicy> mergePolicy) {
        return new MapConfig(name)
                .setInMemoryFormat(InMemoryFormat.OBJECT)
                .setBackupCount(backups)
                .setStatisticsEnabled(false)
                .setMergePolicyConfig(new MergePolicyConfig(mergePolicy.getName(), 1));
    }

    Gate gate() {
        return instances.gate();
    }

    /** The keys of all rosters. */
    public Set<Integer> all() {
        return keys;
    }

    /** The keys of the rosters that this instance owns and serves. A local read. */
    public Set<Integer> own() {
        return local();
    }

    /** The keys of the rosters in the partitions of this instance. */
    protected Set<Integer> local() {
        Set<Integer> own = new HashSet<>();
        for (int key : keys) {
            if (owner(key).filter(Member::localMember).isPresent()) {
                own.add(key);
            }
        }
        return own;
    }

    /** Asks for the sizes, deadlines and homes of rosters. Those that do not exist yet have no answer. */
    public CompletionStage<Map<Integer, RosterQuery.SweepReport>> sweep(Set<Integer> keys) {
        return submit(keys, new RosterQuery.Sweep(instances.self().id()));
    }

    /** Asks the rosters at other instances, which do not answer an instance that they have removed. */
    public CompletionStage<?> askOthers() {
        Set<Integer> others = new HashSet<>(all());
        others.removeAll(own());
        return others.isEmpty()
                ? CompletableFuture.failedStage(new IllegalStateException(Terms.of("No other instance has rosters")))
                : sweep(others);
    }

    /** Whether rosters are loaded from a store, and saved in it. */
    public boolean areStored() {
        return stored;
    }

    /**
     * Whether all rosters have been loaded since this instance started; always true without a store. Until then, this
     * method asks their owners, and waits for a second at most. A later answer counts for the next call.
     */
    public boolean wereLoaded() {
        if (stored && !complete) {
            sweep(all())
                    .thenAccept(found -> {
                        if (found.size() == all().size()) {
                            complete = true;
                        }
                    })
                    .exceptionally(failure -> null)
                    .toCompletableFuture()
                    .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                    .join();
        }
        return !stored || complete;
    }

    public <R> CompletionStage<Map<Integer, R>> submit(
            Set<Integer> keys, EntryProcessor<Integer, Roster, R> processor) {
        return guarded(() -> map.submitToKeys(keys, processor));
    }

    public <R extends @Nullable Object> CompletionStage<R> submit(
            int key, EntryProcessor<Integer, Roster, R> processor) {
        return guarded(() -> map.submitToKey(key, processor));
    }

    /** A copy of a roster, from its owner; null if it does not exist yet. */
    public @Nullable Roster copy(int key) {
        return map.get(key);
    }

    static WorkersUnavailableException leaving(Exception cause) {
        return new WorkersUnavailableException(Terms.of("This instance is leaving; use another one"), cause);
    }

    /** Turns an exception of the call itself into a failed stage. */
    public static <R extends @Nullable Object> CompletionStage<R> guarded(Supplier<CompletionStage<R>> request) {
        try {
            return request.get();
        } catch (HazelcastException | IllegalStateException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    /** The key of the roster of a name. */
    public int key(String name) {
        return Objects.requireNonNull(keyOfPartition.get(HazelcastInternals.partitionOf(name, keys.size())));
    }

    public Optional<Member> owner(int key) {
        try {
            return Optional.ofNullable(partitionOfKey.get(key)).map(Partition::getOwner);
        } catch (HazelcastInstanceNotActiveException e) {
            return Optional.empty(); // this instance has left
        }
    }

    /** Says where a worker lives, as far as this instance knows. A local read. */
    public LocatedWorker locate(WorkerSnapshot worker) {
        UUID member = ownerId(key(worker.name()));
        return new LocatedWorker(worker, member, nameOf(member));
    }

    /** The name of the instance where the workers of a roster live. A local read. */
    public String ownerName(int key) {
        return nameOf(ownerId(key));
    }

    public String localInstanceName() {
        return instances.self().name();
    }

    public UUID localInstanceId() {
        return instances.self().id();
    }

    private UUID ownerId(int key) {
        return owner(key).map(Member::getUuid).orElseGet(() -> instances.self().id());
    }

    private String nameOf(UUID member) {
        return instances.nameOf(member).orElse("unknown");
    }
}
