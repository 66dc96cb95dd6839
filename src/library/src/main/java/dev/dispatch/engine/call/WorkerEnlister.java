package dev.dispatch.engine.call;

import dev.dispatch.engine.cluster.protocol.HeapRegions;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.value.NewWorker;
import dev.dispatch.engine.model.value.NewWorkers;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.registry.RosterCommand;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.worker.InsufficientMemoryException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Enlists new workers of one kind. It reserves their memory, and sends a large batch in chunks. Thread-safe. */
final class WorkerEnlister<S> {

    /** The size of a chunk, which holds some 20,000 small workers. A larger chunk would delay due turns. */
    private static final int CHUNK_BYTES = 5_000_000;

    private final WorkerEncoder<S> encoder;
    private final RosterClient rosters;
    private final InstantSource clock;

    WorkerEnlister(WorkerEncoder<S> encoder, RosterClient rosters, InstantSource clock) {
        this.encoder = encoder;
        this.rosters = rosters;
        this.clock = clock;
    }

    /**
     * Enlists the workers whose names are free, and returns their number. It checks all workers before it enlists any.
     * To bound its memory, it keeps only the first chunk encoded after that check, and encodes the other workers again.
     */
    long enlist(Map<String, S> states) {
        long now = clock.millis();
        String trace = encoder.kind().trace();
        List<Map.Entry<String, S>> entries = new ArrayList<>(states.entrySet());
        IntFunction<NewWorker> encode = index -> encoder.newWorker(
                entries.get(index).getKey(),
                entries.get(index).getValue(),
                now,
                (double) index / entries.size(),
                trace);
        List<NewWorker> firstChunk = new ArrayList<>();
        List<String> names = new ArrayList<>();
        long bytes = 0;
        for (int index = 0; index < entries.size(); index++) {
            NewWorker worker = encode.apply(index);
            names.add(worker.name());
            bytes += HeapRegions.bytesOf(worker);
            if (bytes <= CHUNK_BYTES) {
                firstChunk.add(worker);
            }
        }
        long reserved = reserve(names, bytes);
        long held = Math.max(0, reserved - CHUNK_BYTES); // for the chunks after the one that is being sent
        rosters.hold(held);

        long enlisted = 0;
        List<NewWorker> chunk = new ArrayList<>();
        long chunkBytes = 0;
        try {
            for (int index = 0; index < entries.size(); index++) {
                NewWorker worker = index < firstChunk.size() ? firstChunk.get(index) : encode.apply(index);
                chunk.add(worker);
                chunkBytes += HeapRegions.bytesOf(worker);
                if (chunkBytes >= CHUNK_BYTES || index == entries.size() - 1) {
                    enlisted += send(chunk);
                    long released = Math.min(held, chunkBytes);
                    rosters.hold(-released);
                    held -= released;
                    chunk.clear();
                    chunkBytes = 0;
                }
            }
        } finally {
            rosters.hold(-held);
        }
        return enlisted;
    }

    void reserve(NewWorker worker) {
        reserve(List.of(worker.name()), HeapRegions.bytesOf(worker));
    }

    /**
     * Returns the reserved bytes. If the memory does not suffice, only new names count, because an application may
     * enlist all its workers at each start.
     */
    private long reserve(List<String> names, long bytes) {
        try {
            rosters.reserve(bytes);
            return bytes;
        } catch (InsufficientMemoryException e) {
            long newNames = (long) names.size()
                    - rosters.count(WorkerSelection.named(names)).workers();
            long newBytes = bytes / names.size() * newNames;
            rosters.reserve(newBytes);
            return newBytes;
        }
    }

    private int send(List<NewWorker> workers) {
        Map<Integer, RosterCommand<Integer>> commands = new HashMap<>();
        workers.stream()
                .collect(Collectors.groupingBy(worker -> rosters.key(worker.name())))
                .forEach((key, part) -> commands.put(
                        key, new WorkerCommand.EnlistWorkers(UUID.randomUUID(), NewWorkers.of(part), clock.millis())));
        return rosters.change(commands);
    }
}
