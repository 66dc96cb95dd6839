package dev.dispatch.engine.cluster.heap;

import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.worker.ShardBytes;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A measurement of the heaps of all instances that hold shards. The fullest instance decides how much more fits.
 *
 * @param replicas how many copies each shard should have
 */
public record HeapUsage(Map<ShardId, ShardBytes> shards, List<Heap> heaps, int replicas) {
    /** Sets no limit. */
    public static final HeapUsage UNKNOWN = new HeapUsage(Map.of(), List.of(), 1);

    /**
     * The heap of an instance.
     *
     * @param keys of the shards of which it has a replica
     * @param inTurns the bytes that its running turns have requested by {@code afterTurn}
     */
    public record Heap(String name, long max, Set<Integer> keys, long inTurns) {}

    /** How many more bytes fit into each instance. */
    public long free(HeapLimit limit) {
        return Math.max(
                0, heaps.stream().mapToLong(heap -> free(heap, limit)).min().orElse(Long.MAX_VALUE));
    }

    /** The part of all shards that an instance holds on average. */
    double share() {
        return share(heaps.size());
    }

    private double share(int instances) {
        return Math.min(1, (double) replicas / instances);
    }

    private long free(Heap heap, HeapLimit limit) {
        long held = shards.entrySet().stream()
                .filter(shard -> heap.keys().contains(shard.getKey().key()))
                .mapToLong(shard -> shard.getValue().total())
                .sum();
        // A new instance is about to get its share
        return limit.of(heap.max()) - heap.inTurns() - Math.max(held, (long) (share() * (double) total()));
    }

    private long total() {
        return shards.values().stream().mapToLong(ShardBytes::total).sum();
    }

    /** Whether the others could hold everything after the loss of an instance. */
    boolean survivesLoss() {
        long largest =
                shards.values().stream().mapToLong(ShardBytes::total).max().orElse(0);
        double each =
                share(heaps.size() - 1) * (double) total() + 2.0 * (double) largest; // a migration copies a shard twice
        return heaps.size() <= replicas
                || heaps.stream().allMatch(heap -> each <= (double) HeapLimit.ALL.of(heap.max()));
    }

    /** Whether the instances with these names could hold everything, and still accept calls. */
    public boolean fitsInto(Set<String> names) {
        List<Heap> some =
                heaps.stream().filter(heap -> names.contains(heap.name())).toList();
        return !some.isEmpty() && new HeapUsage(shards, some, replicas).free(HeapLimit.CALLS) > 0;
    }

    /** Says what fills the fullest instance, and what to do. There must be an instance. */
    public String explain() {
        Heap fullest = Collections.min(heaps, Comparator.comparingLong(heap -> free(heap, HeapLimit.CALLS)));
        Map<String, Long> parts = new TreeMap<>(Map.of("changes of running turns", fullest.inTurns()));
        shards.forEach((id, bytes) -> {
            if (fullest.keys().contains(id.key())) {
                parts.merge("workers of " + id.kind(), bytes.workers(), Long::sum);
                parts.merge("messages of " + id.kind(), bytes.messages(), Long::sum);
                parts.merge("dead letters of " + id.kind(), bytes.deadLetters(), Long::sum);
            }
        });
        String largest = parts.entrySet().stream()
                .filter(part -> part.getValue() >> 20 > 0)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(3)
                .map(part -> (part.getValue() >> 20) + " MB of " + part.getKey())
                .collect(Collectors.joining(", "));
        return (largest.isEmpty() ? "" : "The fullest instance, %s, holds %s. ".formatted(fullest.name(), largest))
                + "Raise -Xmx, or start more instances";
    }
}
