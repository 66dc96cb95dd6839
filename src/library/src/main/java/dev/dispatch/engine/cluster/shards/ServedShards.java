package dev.dispatch.engine.cluster.shards;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.shard.Shard;
import dev.dispatch.engine.shard.common.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The shards of all kinds that a {@link CommitLoop} loads and saves. Thread-safe. */
public final class ServedShards {

    private volatile Map<String, Shards> kinds = Map.of();

    /** The caller may add kinds to the map later. */
    public void serve(Map<String, Shards> kinds) {
        this.kinds = kinds;
    }

    public boolean hasKind(String kind) {
        return kinds.containsKey(kind);
    }

    public Shards of(String kind) {
        return Objects.requireNonNull(kinds.get(kind));
    }

    /** The shards that this instance owns. A local read. */
    public Set<ShardId> own() {
        return ids(Shards::own);
    }

    /** Tells the turn loops of these shards that they are loaded. */
    public void announceLoad(Collection<ShardId> loaded) {
        loaded.stream().map(ShardId::kind).distinct().forEach(kind -> of(kind).announceLoad());
    }

    /** Whether this instance owns any shard. Cheaper than {@link #own}. */
    public boolean ownsAny() {
        return kinds.values().stream().anyMatch(shards -> !shards.own().isEmpty());
    }

    public Set<ShardId> all() {
        return ids(Shards::all);
    }

    private Set<ShardId> ids(Function<Shards, Set<Integer>> keys) {
        Set<ShardId> ids = new HashSet<>();
        kinds.forEach((kind, shards) -> keys.apply(shards).forEach(key -> ids.add(new ShardId(kind, key))));
        return ids;
    }

    public <R extends @Nullable Object> CompletionStage<R> submit(
            ShardId id, EntryProcessor<Integer, Shard, R> command) {
        return of(id.kind()).submit(id.key(), command);
    }

    /**
     * Groups shards in the given order, each with its number of rows. A group has at most {@code size} rows, or is a
     * single shard.
     */
    public static List<List<ShardId>> batches(Map<ShardId, Long> changed, int size) {
        List<List<ShardId>> batches = new ArrayList<>();
        long rows = 0;
        for (Map.Entry<ShardId, Long> shard : changed.entrySet()) {
            if (batches.isEmpty() || rows + shard.getValue() > size) {
                batches.add(new ArrayList<>());
                rows = 0;
            }
            batches.getLast().add(shard.getKey());
            rows += shard.getValue();
        }
        return batches;
    }
}
