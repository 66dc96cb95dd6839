package dev.dispatch.engine.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.member.transport.EntryId;
import dev.dispatch.grid.member.transport.Transport;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.Roster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The rosters of one kind of an application. The {@link Transport} sends the commands for single rosters in batches.
 */
public class BatchingRosters extends Rosters {
    private final Transport transport;
    private final Map<Integer, EntryId> entries = new HashMap<>();
    private volatile boolean isServed = true;

    public BatchingRosters(
            HazelcastInstance hazelcast,
            Transport transport,
            Instances instances,
            String map,
            boolean stored,
            String whyMissing) {
        super(hazelcast, instances, map, stored, whyMissing);
        this.transport = transport;
        partitionOfKey.forEach((key, partition) -> entries.put(key, new EntryId(map, key, partition.getPartitionId())));
    }

    /** Empty while this instance does not {@linkplain #setServed serve} the kind. */
    @Override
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

    /**
     * Ends attempts of a roster, and begins others if this instance owns the roster. The stage completes when backups
     * have done the same.
     */
    public CompletionStage<Exchange.Answer> exchange(int key, Exchange exchange, Exchange.Watcher watcher) {
        WorkerCommand.ExchangeOperation command =
                new WorkerCommand.ExchangeOperation(new WorkerCommand.ExchangeTurns(exchange, !areStored()), watcher);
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

    @Override
    public <R extends @Nullable Object> CompletionStage<R> submit(
            int key, EntryProcessor<Integer, Roster, R> processor) {
        return guarded(() -> transport.submit(Objects.requireNonNull(entries.get(key)), processor));
    }

    /** Passes an object to its handler at a member. The handler must not block. Best effort. */
    public void tell(Member target, Object body) {
        transport.tell(target, body);
    }

    /** How long a message of {@link #tell} has recently waited to be sent, as a moving average. */
    public long lagNanos() {
        return transport.lagNanos();
    }

    /** The members with a replica of a roster. A local read. */
    public List<UUID> holders(int key, int replicas) {
        return transport.holders(Objects.requireNonNull(entries.get(key)), replicas);
    }
}
