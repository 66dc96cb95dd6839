package dev.dispatch.center.superhero.registry;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.cluster.Announcements;
import dev.dispatch.grid.cluster.Gate;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.LocalInstance;
import dev.dispatch.grid.cluster.PermitSource;
import dev.dispatch.grid.registry.HeapCapacity;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.StoreLocation;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.mockito.Answers;
import org.mockito.MockMakers;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/**
 * The registry of one center, for the simulator: the product's classes on another Hazelcast and another time. Its
 * methods block.
 */
public final class SimulatedRegistry {
    private static final Map<Map<String, String>, DispatchProperties> PROPERTIES = new ConcurrentHashMap<>();

    private final Instances centers;
    private final Rosters rosters;
    private final HeroRegistry registry;
    private final PlannedTerminations terminations;

    /**
     * @param id of the center, which changes when it rejoins others after a split
     * @param merges the number of clusters that the center has joined
     * @param merging whether it has data that is not merged yet
     */
    public SimulatedRegistry(
            HazelcastInstance hazelcast,
            InstantSource clock,
            LongSupplier nanoTime,
            LongConsumer parkNanos,
            Supplier<UUID> id,
            IntSupplier merges,
            BooleanSupplier merging,
            TurnRules rules,
            DispatchProperties properties) {
        LocalInstance self = stub(LocalInstance.class, Map.of("id", id, "name", () -> ""));
        Gate gate = new Gate(1, () -> 1, () -> Instance.State.ACTIVE, () -> PermitSource.ALWAYS, false);
        gate.closeDuring(stub(
                Gate.MergeProgress.class, Map.of("started", merges::getAsInt, "inProgress", merging::getAsBoolean)));
        centers = stub(Instances.class, Map.of("self", () -> self, "gate", () -> gate));
        rosters =
                new Rosters(
                        hazelcast,
                        centers,
                        RegistryConfiguration.ROSTERS,
                        StoreLocation.of(properties).isPresent(),
                        "not loaded") {
                    /** The simulator assigns names to its few partitions itself. */
                    @Override
                    public int key(String name) {
                        return hazelcast
                                .getPartitionService()
                                .getPartition(name)
                                .getPartitionId();
                    }
                };
        HeroRosterClient client = new HeroRosterClient(rosters, centers, properties, () -> true, nanoTime, parkNanos);
        registry = new HeroRegistry(rosters, client, new HeapCapacity(centers, properties), rules, clock, event -> {});
        terminations =
                new PlannedTerminations(hazelcast, registry, client, clock, new Announcements(hazelcast, event -> {}));
    }

    private static <T> T stub(Class<T> type, Map<String, Supplier<?>> methods) {
        return mock(
                type, withSettings().stubOnly().mockMaker(MockMakers.SUBCLASS).defaultAnswer(call -> {
                    Supplier<?> method = methods.get(call.getMethod().getName());
                    return method == null ? Answers.RETURNS_DEFAULTS.answer(call) : method.get();
                }));
    }

    public static DispatchProperties properties(boolean isStored, boolean acknowledgesStored) {
        return PROPERTIES.computeIfAbsent(
                Map.of(
                        "dispatch.store.type", "none",
                        "dispatch.store.url", isStored ? "jdbc:postgresql:simulated" : "",
                        "dispatch.store.acknowledge", acknowledgesStored ? "stored" : "memory"),
                settings -> new Binder(new MapConfigurationPropertySource(settings))
                        .bindOrCreate("dispatch", DispatchProperties.class));
    }

    public Instances centers() {
        return centers;
    }

    public Rosters rosters() {
        return rosters;
    }

    public int enlist(UUID command, List<String> names) {
        return registry.enlist(command, names);
    }

    public int terminate(UUID command, WorkerSelection selection) {
        return registry.terminate(command, selection);
    }

    /** Returns whether there is anybody to terminate. */
    public boolean plan(UUID id, WorkerSelection selection) {
        return terminations.plan(id, selection).isPresent();
    }

    public boolean undo(UUID id) {
        return terminations.undo(id);
    }

    public void executeDue() {
        terminations.executeDue();
    }
}
