package dev.dispatch.engine.cluster.shards;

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
import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.internals.HazelcastInternals;
import dev.dispatch.engine.cluster.member.transport.BatchScope;
import dev.dispatch.engine.cluster.member.transport.EntryId;
import dev.dispatch.engine.cluster.member.transport.Transport;
import dev.dispatch.engine.cluster.protocol.PollOperation;
import dev.dispatch.engine.cluster.protocol.PollTurns;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.poll.Poll;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * All shards of one kind, one per partition. The key of a shard is the smallest number that hashes to its partition. A
 * worker belongs to the shard of the partition of its name, and lives at the owner of that partition. The
 * {@link Transport} sends the commands for single shards in batches.
 */
public class Shards {
    private final IMap<Integer, Shard> map;

    private final Instances instances;

    public final String whyMissing;
    private final boolean stored;
    private final Map<Integer, Integer> keyOfPartition = new HashMap<>();
    private final Map<Integer, Partition> partitionOfKey = new HashMap<>();

    private final Set<Integer> keys;
    private volatile boolean complete;
    private final Transport transport;
    private final Map<Integer, EntryId> entries = new HashMap<>();
    private volatile boolean isServed = true;
    private volatile Runnable loadListener = () -> {};

    /**
     * The shards in a map.
     *
     * @param stored whether they are loaded from a store, and saved in it
     * @param whyMissing says to users why a shard has no answer
     */
    public Shards(
            HazelcastInstance hazelcast,
            Transport transport,
            Instances instances,
            String map,
            boolean stored,
            String whyMissing) {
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
        this.transport = transport;
        partitionOfKey.forEach((key, partition) -> entries.put(key, new EntryId(map, key, partition.getPartitionId())));
    }

    /** The configuration of maps of shards; the name can have a wildcard. */
    public static MapConfig mapConfig(String name, int backups) {
        return new MapConfig(name)
                .setInMemoryFormat(InMemoryFormat.OBJECT)
                .setBackupCount(backups)
                .setStatisticsEnabled(false)
                .setMergePolicyConfig(new MergePolicyConfig(ShardMergePolicy.class.getName(), 1));
    }

    Gate gate() {
        return instances.gate();
    }

    /** The keys of all shards. */
    public Set<Integer> all() {
        return keys;
    }

    /** The keys of the shards that this instance owns and {@linkplain #setServed serves}. A local read. */
    public Set<Integer> own() {
        return isServed ? local() : Set.of();
    }

    /** Sets whether the loops of this instance work on these shards. The shards stay in memory either way. */
    public void setServed(boolean served) {
        isServed = served;
    }

    public boolean isServed() {
        return isServed;
    }

    /** The keys of the shards in the partitions of this instance. */
    Set<Integer> local() {
        Set<Integer> own = new HashSet<>();
        for (int key : keys) {
            if (owner(key).filter(Member::localMember).isPresent()) {
                own.add(key);
            }
        }
        return own;
    }

    /** Asks for the sizes, deadlines and recorded owners of shards. Those that do not exist yet have no answer. */
    public CompletionStage<Map<Integer, ShardQuery.SweepReport>> sweep(Set<Integer> keys) {
        // Not by Hazelcast's operation for several keys, in which each partition hashes all keys
        ShardQuery.Sweep sweep = new ShardQuery.Sweep(instances.self().id());
        Map<Integer, ShardQuery.SweepReport> reports = new ConcurrentHashMap<>();
        CompletableFuture<?>[] answers = BatchScope.call(() -> keys.stream()
                .map(key -> submit(key, sweep)
                        .thenAcceptAsync(report -> reports.computeIfAbsent(key, _ -> report), Runnable::run)
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new));
        return CompletableFuture.allOf(answers).thenApply(_ -> reports);
    }

    /** Asks the shards at other instances, which do not answer an instance that they have removed. */
    public CompletionStage<?> askOthers() {
        Set<Integer> others = new HashSet<>(all());
        others.removeAll(own());
        return others.isEmpty()
                ? CompletableFuture.failedStage(new IllegalStateException("No other instance has shards"))
                : submit(others, new ShardQuery.Sweep(instances.self().id()));
    }

    /** Whether shards are loaded from a store, and saved in it. */
    public boolean areStored() {
        return stored;
    }

    /**
     * Whether all shards have been loaded since this instance started; always true without a store. Until then, this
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

    public <R> CompletionStage<Map<Integer, R>> submit(Set<Integer> keys, EntryProcessor<Integer, Shard, R> processor) {
        return guarded(() -> map.submitToKeys(keys, processor));
    }

    public <R extends @Nullable Object> CompletionStage<R> submit(
            int key, EntryProcessor<Integer, Shard, R> processor) {
        return guarded(() -> transport.submit(Objects.requireNonNull(entries.get(key)), processor));
    }

    /**
     * Ends attempts of a shard, and begins others if this instance owns the shard. The stage completes when backups
     * have done the same.
     */
    public CompletionStage<Poll.Answer> poll(int key, Poll poll, Poll.Watcher watcher) {
        PollOperation command = new PollOperation(new PollTurns(poll, !areStored()), watcher);
        return submit(key, command).thenApplyAsync(command::answer, Runnable::run);
    }

    /** Removes the shards in the partitions of this instance, so that they are loaded again. */
    public CompletableFuture<Void> unloadLocal() {
        return submit(local(), new SaveCommand.Summarize())
                .thenCompose(summaries -> CompletableFuture.allOf(summaries.entrySet().stream()
                        .map(shard -> submit(
                                        shard.getKey(),
                                        new SaveCommand.Unload(shard.getValue().load()))
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new)))
                .toCompletableFuture();
    }

    /** Passes an object to its handler at a member. The handler must not block. Best effort. */
    public void tell(Member target, Object body) {
        transport.tell(target, body);
    }

    /** How long a message of {@link #tell} has recently waited to be sent, as a moving average. */
    public long lagNanos() {
        return transport.lagNanos();
    }

    /** See {@link Transport#starvationNanos}. */
    public long starvationNanos() {
        return transport.starvationNanos();
    }

    /** See {@link Transport#isBacklogged}. */
    public boolean isBacklogged() {
        return transport.isBacklogged();
    }

    /** Sets what runs when this instance has loaded some of these shards. It must not block. */
    public void onLoad(Runnable listener) {
        loadListener = listener;
    }

    public void announceLoad() {
        loadListener.run();
    }

    /** The members with a replica of a shard. A local read. */
    public List<UUID> holders(int key, int replicas) {
        return transport.holders(Objects.requireNonNull(entries.get(key)), replicas);
    }

    /** A copy of a shard, from its owner; null if it does not exist yet. */
    public @Nullable Shard copy(int key) {
        return map.get(key);
    }

    static WorkersUnavailableException leaving(Exception cause) {
        return new WorkersUnavailableException("This instance is leaving; use another one", cause);
    }

    /** Turns an exception of the call itself into a failed stage. */
    public static <R extends @Nullable Object> CompletionStage<R> guarded(Supplier<CompletionStage<R>> request) {
        try {
            return request.get();
        } catch (HazelcastException | IllegalStateException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    /** The key of the shard of a name. */
    public int key(String name) {
        return Objects.requireNonNull(keyOfPartition.get(HazelcastInternals.partitionOf(name, keys.size())));
    }

    /** Returns a function that gives the same result as {@link #key}, but needs no running member. */
    public static ToIntFunction<String> keysWithoutMember() {
        int partitions = MemberConfig.PARTITIONS;
        Map<Integer, Integer> keys = new HashMap<>();
        for (int key = 0; keys.size() < partitions; key++) {
            keys.putIfAbsent(HazelcastInternals.partitionOf(key, partitions), key);
        }
        return name -> Objects.requireNonNull(keys.get(HazelcastInternals.partitionOf(name, partitions)));
    }

    public Optional<Member> owner(int key) {
        try {
            return Optional.ofNullable(partitionOfKey.get(key)).map(Partition::getOwner);
        } catch (HazelcastInstanceNotActiveException e) {
            return Optional.empty(); // this instance has left
        }
    }

    /** The name of the instance where the workers of a shard live. A local read. */
    public String ownerName(int key) {
        UUID member =
                owner(key).map(Member::getUuid).orElseGet(() -> instances.self().id());
        return instances.nameOf(member).orElse("unknown");
    }
}
