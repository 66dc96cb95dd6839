package dev.dispatch.engine.registry;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.PartitionService;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Kind;
import dev.dispatch.engine.roster.MembershipView;
import dev.dispatch.engine.roster.Placement;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.TurnReport;
import dev.dispatch.engine.roster.WorkerEntries;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.StoreLocation;
import dev.dispatch.registry.RegistryUnavailableException;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.stereotype.Component;

/**
 * All rosters of the cluster, one per partition. The key of a roster is the smallest number that hashes to its partition. A worker
 * belongs to the roster of the partition of its name, and lives at the owner of that partition.
 */
@Component
public class Rosters {
    static final String MAP = "rosters";

    /** The beginning of the names of all other maps, before that of the kind. */
    static final String TASK_MAPS = "workers.";

    private final IMap<Integer, Roster> map;
    private final PartitionService partitions;
    private final Instances centers;
    private final @Nullable Kind<?> kind;
    private final boolean stored;
    private final Map<Integer, Integer> keyOfPartition = new HashMap<>();
    private final Set<Integer> keys;
    private volatile boolean complete;

    @Autowired
    Rosters(HazelcastInstance hazelcast, Instances centers, Kind<?> kind, DispatchProperties properties) {
        this(hazelcast, centers, MAP, kind, StoreLocation.of(properties).isPresent());
    }

    /** The rosters of workers whose turns run once. */
    Rosters(HazelcastInstance hazelcast, Instances centers, String kind, boolean stored) {
        this(hazelcast, centers, TASK_MAPS + kind, null, stored);
    }

    private Rosters(
            HazelcastInstance hazelcast, Instances centers, String map, @Nullable Kind<?> kind, boolean stored) {
        this.map = hazelcast.getMap(map);
        this.partitions = hazelcast.getPartitionService();
        this.centers = centers;
        this.kind = kind;
        this.stored = stored;
        for (int key = 0; keyOfPartition.size() < partitions.getPartitions().size(); key++) {
            keyOfPartition.putIfAbsent(partitions.getPartition(key).getPartitionId(), key);
        }
        this.keys = Set.copyOf(keyOfPartition.values());
    }

    /** The keys of all rosters. */
    public Set<Integer> all() {
        return keys;
    }

    /** The keys of the rosters that this center owns. A local read. */
    public Set<Integer> own() {
        return keys.stream()
                .filter(key -> owner(key).filter(Member::localMember).isPresent())
                .collect(Collectors.toSet());
    }

    /**
     * Takes due turns in these rosters. The stage completes when the owners have done so; backups follow asynchronously, so that
     * a slow one does not delay the next turns. Rosters that have moved to another center meanwhile do not answer.
     *
     * @param members moves the homes of these rosters here; null for rosters that are at home
     */
    public CompletionStage<Map<Integer, TurnReport>> takeTurns(
            Set<Integer> keys, Placement here, @Nullable MembershipView members) {
        return submit(
                keys,
                new RosterCommand.Beat(
                        new RosterCommand.TakeTurns(here, members, Objects.requireNonNull(kind), !stored)));
    }

    /** Ends attempts of a roster, and begins others if it is at home here. The stage completes when backups have done the same. */
    public CompletionStage<WorkerEntries.Answer> exchange(int key, WorkerEntries.Exchange exchange) {
        WorkerCommand.HandOut command = new WorkerCommand.HandOut(new WorkerCommand.ExchangeTasks(exchange, !stored));
        return submit(key, command).thenApplyAsync(command::answer, Runnable::run);
    }

    /** Asks for the sizes, deadlines and homes of rosters. Those that do not exist yet have no answer. */
    public CompletionStage<Map<Integer, RosterQuery.SweepReport>> sweep(Set<Integer> keys) {
        return submit(keys, sweep());
    }

    RosterQuery.Sweep sweep() {
        return new RosterQuery.Sweep(centers.self().id());
    }

    /** Asks for changes that are not saved yet, at most so many of each roster. Rosters that are not loaded have no answer. */
    public CompletionStage<Map<Integer, UnsavedChanges>> findUnsaved(Set<Integer> keys, int limit) {
        return submit(keys, new RosterQuery.FindUnsaved(limit));
    }

    /** Asks the rosters at other centers, which do not answer a center that they have removed. */
    public CompletionStage<?> askOthers() {
        Set<Integer> others = new HashSet<>(all());
        others.removeAll(own());
        return others.isEmpty()
                ? CompletableFuture.failedStage(new IllegalStateException("No other center has rosters"))
                : sweep(others);
    }

    /** Creates a roster from the store, unless it exists. The roster must not be used afterwards. */
    public CompletionStage<Boolean> load(int key, Roster roster) {
        return submit(key, new RosterCommand.LoadRoster(roster));
    }

    /** Records that this center has saved a roster, and answers whether this was recorded; see {@link Roster#markSaved}. */
    public CompletionStage<@Nullable Boolean> markSaved(int key, long position, boolean all) {
        return submit(key, new RosterCommand.MarkSaved(centers.self().id(), position, all));
    }

    /** Whether rosters are loaded from a store, and saved in it. */
    public boolean areStored() {
        return stored;
    }

    /**
     * Whether all rosters have been loaded since this center started; always true without a store. Until then, this method asks their
     * owners, and waits for a second at most.
     */
    public boolean wereLoaded() {
        if (stored && !complete) {
            complete = submit(all(), new RosterQuery.FindPosition())
                            .toCompletableFuture()
                            .completeOnTimeout(Map.of(), 1, TimeUnit.SECONDS)
                            .exceptionally(failure -> Map.of())
                            .join()
                            .size()
                    == all().size();
        }
        return !stored || complete;
    }

    public <R> CompletionStage<Map<Integer, R>> submit(
            Set<Integer> keys, EntryProcessor<Integer, Roster, R> processor) {
        return guarded(() -> map.submitToKeys(keys, processor));
    }

    <R extends @Nullable Object> CompletionStage<R> submit(int key, EntryProcessor<Integer, Roster, R> processor) {
        return guarded(() -> map.submitToKey(key, processor));
    }

    /** A copy of a roster, from its owner; null if it does not exist yet. */
    public @Nullable Roster copy(int key) {
        return map.get(key);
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
        try {
            return Objects.requireNonNull(
                    keyOfPartition.get(partitions.getPartition(name).getPartitionId()));
        } catch (HazelcastInstanceNotActiveException e) {
            throw RegistryUnavailableException.leaving(e);
        }
    }

    /** Groups names by the key of their roster. */
    Map<Integer, List<String>> byKey(List<String> names) {
        return names.stream().collect(Collectors.groupingBy(this::key));
    }

    Optional<Member> owner(int key) {
        try {
            return Optional.ofNullable(partitions.getPartition(key).getOwner());
        } catch (HazelcastInstanceNotActiveException e) {
            return Optional.empty(); // this center has left
        }
    }

    /** Says where a worker lives, as far as this center knows. A local read. */
    public LocatedWorker locate(WorkerSnapshot worker) {
        UUID center = ownerId(key(worker.name()));
        return new LocatedWorker(worker, center, city(center));
    }

    /** The city where the workers of a roster live. A local read. */
    public String cityOf(int key) {
        return city(ownerId(key));
    }

    /** Why a roster has no answer. */
    String whyMissing() {
        return kind != null
                ? "The heroes are not loaded yet"
                : "The instance where this worker belongs has not loaded it yet, or lacks its kind";
    }

    public String ownCity() {
        return centers.self().city();
    }

    private UUID ownerId(int key) {
        return owner(key).map(Member::getUuid).orElseGet(() -> centers.self().id());
    }

    private String city(UUID center) {
        return centers.cityOf(center).orElse("unknown");
    }
}
