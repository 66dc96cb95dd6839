package dev.dispatch.engine.registry;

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
import dev.dispatch.engine.cluster.member.HazelcastInternals;
import dev.dispatch.engine.cluster.transport.EntryId;
import dev.dispatch.engine.cluster.transport.Transport;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterMergePolicy;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.registry.protocol.SaveCommand;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.roster.application.Exchange;
import dev.dispatch.engine.settings.Terms;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All rosters of the cluster, one per partition. The key of a roster is the smallest number that hashes to its partition. A worker
 * belongs to the roster of the partition of its name, and lives at the owner of that partition.
 */
public class Rosters {
    private final IMap<Integer, Roster> map;

    private final Instances instances;
    private final @Nullable Transport transport;
    final String whyMissing;
    private final boolean stored;
    private final Map<Integer, Integer> keyOfPartition = new HashMap<>();
    private final Map<Integer, Partition> partitionOfKey = new HashMap<>();
    private final Map<Integer, EntryId> entryOfKey = new HashMap<>();
    private final Set<Integer> keys;
    private volatile boolean complete;
    private volatile boolean isServed = true;

    /**
     * The rosters in a map.
     *
     * @param transport null in centers, whose released protocol has only the operations of Hazelcast
     * @param stored whether they are loaded from a store, and saved in it
     * @param whyMissing says to users why a roster has no answer
     */
    public Rosters(
            HazelcastInstance hazelcast,
            @Nullable Transport transport,
            Instances instances,
            String map,
            boolean stored,
            String whyMissing) {
        this.transport = transport;
        this.map = hazelcast.getMap(map);
        PartitionService partitions = hazelcast.getPartitionService();
        this.instances = instances;
        this.stored = stored;
        this.whyMissing = whyMissing;
        for (int key = 0; keyOfPartition.size() < partitions.getPartitions().size(); key++) {
            keyOfPartition.putIfAbsent(partitions.getPartition(key).getPartitionId(), key);
        }
        keyOfPartition.forEach((partition, key) -> entryOfKey.put(key, new EntryId(map, key, partition)));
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

    /** The keys of the rosters that this instance owns and {@linkplain #setServed serves}. A local read. */
    public Set<Integer> own() {
        return isServed ? local() : Set.of();
    }

    /** Sets whether the loops of this instance work on these rosters. The rosters stay in memory either way. */
    public void setServed(boolean served) {
        isServed = served;
    }

    public boolean isServed() {
        return isServed;
    }

    /** The keys of the rosters in the partitions of this instance. */
    Set<Integer> local() {
        Set<Integer> own = new HashSet<>();
        for (int key : keys) {
            if (owner(key).filter(Member::localMember).isPresent()) {
                own.add(key);
            }
        }
        return own;
    }

    /** Ends attempts of a roster, and begins others if it is at home here. The stage completes when backups have done the same. */
    public CompletionStage<Exchange.Answer> exchange(int key, Exchange exchange, Exchange.Watcher watcher) {
        WorkerCommand.ExchangeOperation command =
                new WorkerCommand.ExchangeOperation(new WorkerCommand.ExchangeTurns(exchange, !stored), watcher);
        return submit(key, command).thenApplyAsync(command::answer, Runnable::run);
    }

    /** Removes the rosters in the partitions of this instance, so that they are loaded again. */
    public CompletableFuture<Void> unloadLocal() {
        return submit(local(), new SaveCommand.Summarize())
                .thenCompose(summaries -> CompletableFuture.allOf(summaries.entrySet().stream()
                        .map(roster -> submit(
                                        roster.getKey(),
                                        new SaveCommand.Unload(roster.getValue().load()))
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new)))
                .toCompletableFuture();
    }

    /** Asks for the sizes, deadlines and homes of rosters. Those that do not exist yet have no answer. */
    public CompletionStage<Map<Integer, RosterQuery.SweepReport>> sweep(Set<Integer> keys) {
        return submit(keys, new RosterQuery.Sweep(instances.self().id()));
    }

    /** Asks for changes that are not saved yet, at most so many of each roster. Rosters that are not loaded have no answer. */
    public CompletionStage<Map<Integer, UnsavedChanges>> findUnsaved(Set<Integer> keys, int limit) {
        return submit(keys, new RosterQuery.FindUnsaved(limit));
    }

    /** Asks the rosters at other instances, which do not answer an instance that they have removed. */
    public CompletionStage<?> askOthers() {
        Set<Integer> others = new HashSet<>(all());
        others.removeAll(own());
        return others.isEmpty()
                ? CompletableFuture.failedStage(new IllegalStateException(Terms.of("No other instance has rosters")))
                : sweep(others);
    }

    /** Creates a roster from the store, unless it exists. The roster must not be used afterwards. */
    public CompletionStage<Boolean> load(int key, Roster roster) {
        return submit(key, new RosterCommand.LoadRoster(roster));
    }

    /** Records that this instance has saved a roster, and answers whether this was recorded; see {@link Roster#markSaved}. */
    public CompletionStage<@Nullable Boolean> markSaved(int key, long position, boolean all) {
        return submit(key, new RosterCommand.MarkSaved(instances.self().id(), position, all));
    }

    /** Whether rosters are loaded from a store, and saved in it. */
    public boolean areStored() {
        return stored;
    }

    /** False for the rosters of centers. */
    boolean areOfApplication() {
        return transport != null;
    }

    /**
     * Whether all rosters have been loaded since this instance started; always true without a store. Until then, this method asks their
     * owners, and waits for a second at most. A later answer counts for the next call.
     */
    public boolean wereLoaded() {
        if (stored && !complete) {
            submit(all(), new RosterQuery.FindPosition())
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
        return guarded(() -> transport == null
                ? map.submitToKey(key, processor)
                : transport.submit(Objects.requireNonNull(entryOfKey.get(key)), processor));
    }

    /** A copy of a roster, from its owner; null if it does not exist yet. */
    public @Nullable Roster copy(int key) {
        return map.get(key);
    }

    static WorkersUnavailableException leaving(Exception cause) {
        return new WorkersUnavailableException(Terms.of("This instance is leaving; use another one"), cause);
    }

    /** Turns an exception of the call itself into a failed stage. */
    static <R extends @Nullable Object> CompletionStage<R> guarded(Supplier<CompletionStage<R>> call) {
        try {
            return call.get();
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

    /** The members with a replica of an application's roster. A local read. */
    List<UUID> holders(int key, int replicas) {
        return Objects.requireNonNull(transport).holders(Objects.requireNonNull(entryOfKey.get(key)), replicas);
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

    private UUID ownerId(int key) {
        return owner(key).map(Member::getUuid).orElseGet(() -> instances.self().id());
    }

    private String nameOf(UUID member) {
        return instances.nameOf(member).orElse("unknown");
    }
}
