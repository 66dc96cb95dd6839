package dev.dispatch.simulation;

import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.heap.HeapUsage;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.worker.ShardBytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The heaps of all instances. They are huge, except during {@link Fault#SMALL_HEAP}. */
final class SimulatedHeaps {
    static final long HUGE = 1L << 40;

    long maxBytes = HUGE;
    private final WorkerSimulation world;

    SimulatedHeaps(WorkerSimulation world) {
        this.world = world;
    }

    /** A real budget. With the bug {@code blindWith}, it sees no limit. */
    HeapBudget budget(SimulatedInstance instance, PlantedBug blindWith) {
        return new HeapBudget(
                () -> CompletableFuture.completedFuture(
                        world.bug == blindWith || maxBytes == HUGE ? HeapUsage.UNKNOWN : measure(instance.member.view)),
                world.time::nanos);
    }

    private HeapUsage measure(SimulatedView view) {
        Map<ShardId, ShardBytes> shards = new HashMap<>();
        for (int key : world.keys) {
            SimulatedMember owner = view.owner(key);
            Shard shard = owner == null ? null : owner.replicas[key].shard();
            if (shard != null) {
                shards.put(new ShardId(SimulatedWorkers.KIND, key), shard.bytes());
            }
        }
        List<HeapUsage.Heap> heaps = view.dataMembers().stream()
                .map(member -> new HeapUsage.Heap(
                        member.toString(),
                        maxBytes,
                        world.keys.stream()
                                .filter(key -> view.replicas().get(key).contains(member))
                                .collect(Collectors.toSet()),
                        0))
                .toList();
        return new HeapUsage(shards, heaps, 2);
    }

    /** Blocks for so long, and checks meanwhile that the states of each instance fit into its heap. */
    void checkFor(int millis) {
        for (int passed = 0; passed < millis; passed += 100) {
            world.time.sleep(100);
            for (SimulatedInstance instance : world.instances) {
                long bytes = Stream.of(instance.member.replicas)
                        .flatMap(replica -> replica.workers().stream())
                        .mapToLong(worker -> worker.entry().state().length)
                        .sum();
                world.require(Invariant.HEAP_IS_BOUNDED, bytes <= maxBytes, () -> instance + " holds " + bytes);
            }
        }
    }
}
