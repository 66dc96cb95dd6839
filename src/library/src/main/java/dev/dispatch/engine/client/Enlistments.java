package dev.dispatch.engine.client;

import dev.dispatch.engine.client.WorkerEncoder.CheckedWorker;
import dev.dispatch.engine.cluster.protocol.ShardCommand;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.worker.NewWorker;
import dev.dispatch.engine.shard.worker.NewWorkers;
import dev.dispatch.engine.shard.worker.ShardBytes;
import dev.dispatch.worker.InsufficientMemoryException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Checks new workers, reserves their memory, and sends them to their shards. Thread-safe. */
record Enlistments<S>(WorkerEncoder<S> encoder, KindConnection<S> shards, InstantSource clock) {

    /** A large batch is sent in chunks of this size, some 20,000 small workers. More would delay turns and calls. */
    private static final int CHUNK_BYTES = 5_000_000;

    /**
     * How many chunks may stay encoded after their check, besides the first of each batch. The others are encoded
     * again. These chunks take at most 3 % of the JVM's heap.
     */
    static final Semaphore KEPT_CHUNKS =
            new Semaphore((int) Math.min(100, Runtime.getRuntime().maxMemory() / 32 / CHUNK_BYTES));

    /** A worker that has passed its check. {@code kept} is null if it must be encoded again. */
    private record Candidate<S>(
            String name, S state, long bytes, @Nullable CheckedWorker kept) {}

    /** Enlists the workers whose names are free, and returns their number. Checks all before it enlists any. */
    long enlist(Map<String, S> states) {
        List<Candidate<S>> all = new ArrayList<>(states.size());
        long bytes = 0;
        int keptChunks = 0;
        try {
            for (Map.Entry<String, S> entry : states.entrySet()) {
                CheckedWorker worker = encoder.check(entry.getKey(), entry.getValue());
                long size = ShardBytes.ofWorker(worker.name(), worker.state());
                bytes += size;
                if (bytes / CHUNK_BYTES == keptChunks + 1 && KEPT_CHUNKS.tryAcquire()) {
                    keptChunks++;
                }
                all.add(new Candidate<>(
                        worker.name(), entry.getValue(), size, bytes / CHUNK_BYTES <= keptChunks ? worker : null));
            }
            return enlistInChunks(all, bytes);
        } finally {
            KEPT_CHUNKS.release(keptChunks);
        }
    }

    /** Returns false if the name is taken. */
    boolean enlistForPut(String name, S state) {
        NewWorker worker = encoder.check(name, state)
                .enlistedAt(clock.millis(), 0, encoder.kind().trace());
        reserve(worker);
        return shards.change(name, new WorkerCommand.EnlistForPut(UUID.randomUUID(), worker, clock.millis())) > 0;
    }

    private long enlistInChunks(List<Candidate<S>> all, long bytes) {
        if (bytes > CHUNK_BYTES) {
            // In another order, the save of each chunk would write pages all over the table
            all.sort(Comparator.comparing(Candidate::name));
        }
        long reserved = reserve(all.stream().map(Candidate::name).toList(), bytes);
        // Other callers must not get the memory of the chunks that are not sent yet
        long held = Math.max(0, reserved - CHUNK_BYTES);
        shards.hold(held);
        long enlisted = 0;
        int from = 0;
        long chunkBytes = 0;
        try {
            for (int to = 1; to <= all.size(); to++) {
                chunkBytes += all.get(to - 1).bytes();
                if (chunkBytes >= CHUNK_BYTES || to == all.size()) {
                    enlisted += send(all.subList(from, to));
                    long released = Math.min(held, chunkBytes);
                    shards.hold(-released);
                    held -= released;
                    from = to;
                    chunkBytes = 0;
                }
            }
        } finally {
            shards.hold(-held);
        }
        return enlisted;
    }

    /**
     * Sends one command to each shard that gets new workers. Each chunk spreads its first turns from the present time,
     * or the later chunks would be overdue at once.
     */
    private int send(List<Candidate<S>> chunk) {
        long now = clock.millis();
        String trace = encoder.kind().trace();
        Map<Integer, ShardCommand<Integer>> commands = new HashMap<>();
        IntStream.range(0, chunk.size())
                .mapToObj(index -> encoded(chunk.get(index)).enlistedAt(now, (double) index / chunk.size(), trace))
                .collect(Collectors.groupingBy(worker -> shards.key(worker.name())))
                .forEach((key, part) -> commands.put(
                        key, new WorkerCommand.EnlistWorkers(UUID.randomUUID(), NewWorkers.of(part), clock.millis())));
        return shards.change(commands);
    }

    private CheckedWorker encoded(Candidate<S> worker) {
        return worker.kept() != null ? worker.kept() : encoder.check(worker.name(), worker.state());
    }

    /** Throws an {@link InsufficientMemoryException} unless this worker fits into the heaps of the cluster. */
    void reserve(NewWorker worker) {
        reserve(List.of(worker.name()), worker.heapBytes());
    }

    /**
     * Returns the reserved bytes. If the memory does not suffice, only new names count, because an application may
     * enlist all its workers at each start.
     */
    private long reserve(List<String> names, long bytes) {
        try {
            shards.reserve(bytes);
            return bytes;
        } catch (InsufficientMemoryException e) {
            long newNames = (long) names.size() - shards.finder().count(Selection.ALL.named(names));
            long newBytes = bytes / names.size() * newNames;
            shards.reserve(newBytes);
            return newBytes;
        }
    }
}
