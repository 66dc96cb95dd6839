package dev.dispatch.center.simulation;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.IMap;
import com.hazelcast.map.LocalMapStats;
import com.hazelcast.partition.Partition;
import com.hazelcast.partition.PartitionService;
import dev.dispatch.center.simulation.Operation.Command;
import dev.dispatch.center.simulation.Operation.Query;
import dev.dispatch.center.superhero.registry.HeroCommand;
import dev.dispatch.center.superhero.registry.PlannedTermination;
import dev.dispatch.center.superhero.registry.PlannedTermination.MergeTermination;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.roster.WorkerSelection;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the product uses of Hazelcast, at one simulated center: its maps send {@link Operation}s to the owners of
 * partitions. Only tasks of {@link SimulatedThreads} can wait for the answers.
 */
final class SimulatedHazelcast {
    private static final long RETRY_DELAY = 50;
    private static final long CALL_TIMEOUT = 10_000;

    private final Simulation simulation;
    private final SimulatedCenter center;

    private SimulatedHazelcast(Simulation simulation, SimulatedCenter center) {
        this.simulation = simulation;
        this.center = center;
    }

    static HazelcastInstance of(Simulation simulation, SimulatedCenter center) {
        SimulatedHazelcast hazelcast = new SimulatedHazelcast(simulation, center);
        IMap<?, ?> rosters = hazelcast.rosters();
        IMap<?, ?> plans = hazelcast.plans();
        PartitionService partitions = hazelcast.partitions();
        return proxy(
                HazelcastInstance.class,
                Map.of(
                        "getMap", name -> name[0].equals("rosters") ? rosters : plans,
                        "getPartitionService", none -> partitions,
                        // announcements are not simulated
                        "getCluster",
                                none -> {
                                    throw new HazelcastInstanceNotActiveException();
                                }));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns them
    private IMap<?, ?> rosters() {
        return proxy(
                IMap.class,
                Map.of(
                        "submitToKey", call -> submit((int) call[0], operation(call[1])),
                        "submitToKeys", call -> submitToAll((Collection<?>) call[0], call[1]),
                        "get",
                                call -> submit((int) call[0], new Query(replica -> replica.copy().roster))
                                        .orTimeout(CALL_TIMEOUT, TimeUnit.MILLISECONDS)
                                        .join()));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns them
    private IMap<?, ?> plans() {
        LocalMapStats statistics = proxy(LocalMapStats.class, Map.of("getOwnedEntryCount", none ->
                (long) ownPlans().size()));
        return proxy(
                IMap.class,
                Map.of(
                        "submitToKey", call -> submit(partition(call[0]), changePlan((UUID) call[0], call[1])),
                        "getAsync",
                                call -> submit(partition(call[0]), new Query(replica -> replica.plans.get(call[0]))),
                        "localKeySet", none -> ownPlans(),
                        "getLocalMapStats", none -> statistics));
    }

    /** The operation of a processor, with the planted fault if there is one. */
    private Operation operation(Object command) {
        if (command instanceof HeroCommand.Enlist enlist) {
            UUID id = simulation.has(Fault.RETRY_WITH_NEW_ID) ? simulation.randomId() : enlist.command();
            HeroCommand.Enlist attempt = new HeroCommand.Enlist(id, enlist.names(), enlist.now(), enlist.kind());
            return new Command(enlist.command(), simulation.clients.madeAt(enlist.command()), attempt);
        } else if (command instanceof RosterCommand.Terminate terminate) {
            return new Command(terminate.command(), simulation.clients.madeAt(terminate.command()), terminate);
        } else if (command instanceof HeroCommand.MarkSaved saved) {
            return new Operation.MarkSaved(saved);
        } else if (command instanceof RosterCommand.LoadRoster load) {
            return new Operation.Load((HeroRoster) load.loaded());
        }
        return new Query(replica -> ((RosterQuery<?>) command).process(replica.rosterEntry()));
    }

    @SuppressWarnings("unchecked")
    private Operation changePlan(UUID id, Object processor) {
        if (processor instanceof MergeTermination store) {
            simulation.invariants.planned(id, simulation.now());
            if (simulation.has(Fault.PLAN_WITHOUT_LIMIT)) {
                PlannedTermination plan = store.other();
                WorkerSelection all = plan.selection().enlistedUntil(Long.MAX_VALUE);
                PlannedTermination unlimited =
                        new PlannedTermination(id, all, plan.count(), plan.dueAt(), plan.state());
                return new Operation.ChangePlan(id, new MergeTermination(unlimited));
            }
        }
        return new Operation.ChangePlan(id, (EntryProcessor<UUID, PlannedTermination, ?>) processor);
    }

    private Set<UUID> ownPlans() {
        Set<UUID> own = new LinkedHashSet<>();
        for (Replica replica : center.replicas) {
            if (center.cluster.owns(center, replica.partition)) {
                own.addAll(replica.plans.keySet());
            }
        }
        return own;
    }

    private PartitionService partitions() {
        Partition[] all = IntStream.range(0, center.replicas.length)
                .mapToObj(number -> proxy(
                        Partition.class, Map.of("getPartitionId", none -> number, "getOwner", none -> owner(number))))
                .toArray(Partition[]::new);
        return proxy(
                PartitionService.class,
                Map.of("getPartitions", none -> Set.of(all), "getPartition", key -> all[partition(key[0])]));
    }

    private @Nullable Member owner(int partition) {
        SimulatedCenter owner = center.cluster.owner(partition);
        return owner == null
                ? null
                : proxy(Member.class, Map.of("getUuid", none -> owner.id, "localMember", none -> owner == center));
    }

    private int partition(Object key) {
        return Math.floorMod(key.hashCode(), center.replicas.length);
    }

    /** As Hazelcast does: rosters that do not answer are missing in the result. */
    private CompletableFuture<Map<Integer, Object>> submitToAll(Collection<?> keys, Object processor) {
        CompletableFuture<Map<Integer, Object>> all = simulation.threads.new Future<>();
        all.complete(new TreeMap<>());
        for (Object key : new TreeSet<>(keys)) {
            all = all.thenCombine(submit((int) key, operation(processor)), (answers, answer) -> {
                if (answer != null) {
                    answers.put((int) key, answer);
                }
                return answers;
            });
        }
        return all;
    }

    private CompletableFuture<@Nullable Object> submit(int partition, Operation operation) {
        CompletableFuture<@Nullable Object> answer = simulation.threads.new Future<>();
        send(partition, operation, answer);
        return answer;
    }

    private void send(int partition, Operation operation, CompletableFuture<@Nullable Object> answer) {
        SimulatedCenter owner = center.cluster.owner(partition);
        if (owner == null || !center.isUp(simulation.now())) {
            return;
        }
        simulation.send(center, owner, () -> {
            boolean executed = simulation.replication.execute(
                    owner,
                    partition,
                    operation,
                    result -> simulation.send(owner, center, () -> {
                        if (operation instanceof Command command && result instanceof Integer count) {
                            simulation.trace(() -> "%s is told %d by %s".formatted(center, count, command.id()));
                            simulation.invariants.acknowledged(
                                    center.cluster, partition, command, count, simulation.now());
                        }
                        answer.complete(result);
                    }));
            if (!executed) {
                simulation.after(RETRY_DELAY, center, () -> send(partition, operation, answer));
            }
        });
    }

    /** An implementation of an interface of Hazelcast that has only these methods. */
    static <T> T proxy(Class<T> type, Map<String, Function<Object[], @Nullable Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "equals" -> proxy == arguments[0];
                    case "hashCode" -> 0;
                    default ->
                        Objects.requireNonNull(methods.get(method.getName()), method::toString)
                                .apply(arguments == null ? new Object[0] : arguments);
                }));
    }
}
