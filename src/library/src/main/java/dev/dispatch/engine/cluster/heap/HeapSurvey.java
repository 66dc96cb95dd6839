package dev.dispatch.engine.cluster.heap;

import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.shard.common.CallTimes;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.worker.ShardBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Asks all shards for their sizes, and finds the instances that hold them. Never blocks.
 *
 * @param kinds the shards of each kind, by its name; read at each measurement
 * @param inTurns see {@link HeapUsage.Heap#inTurns}; only that of this instance is known
 */
public record HeapSurvey(Instances instances, Map<String, Shards> kinds, int replicas, LongSupplier inTurns) {
    public CompletableFuture<HeapUsage> measure() {
        long pending = inTurns.getAsLong(); // first, because these changes are on their way into the shards
        Map<ShardId, ShardBytes> shards = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        kinds.forEach((kind, all) -> answers.add(all.submit(all.all(), new SaveCommand.MeasureHeap())
                .thenAcceptAsync(
                        sizes -> sizes.forEach((key, bytes) -> shards.put(new ShardId(kind, key), bytes)),
                        Runnable::run)
                .toCompletableFuture()));
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .orTimeout(CallTimes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .thenApply(done -> new HeapUsage(shards, heaps(pending), replicas));
    }

    private List<HeapUsage.Heap> heaps(long pending) {
        Shards any = kinds.values().iterator().next(); // all kinds share the same partitions
        Map<UUID, Set<Integer>> keys = new HashMap<>();
        for (int key : any.all()) {
            any.holders(key, replicas)
                    .forEach(id ->
                            keys.computeIfAbsent(id, first -> new HashSet<>()).add(key));
        }
        List<HeapUsage.Heap> heaps = new ArrayList<>();
        keys.forEach((id, held) -> heaps.add(new HeapUsage.Heap(
                instances.nameOf(id).orElse("unknown"),
                instances
                        .find(id)
                        .map(Instance::maxHeap)
                        .filter(max -> max > 0)
                        .orElse(Runtime.getRuntime().maxMemory()),
                held,
                id.equals(instances.self().id()) ? pending : 0)));
        return heaps;
    }
}
