package dev.dispatch.engine.cluster;

import com.hazelcast.map.EntryProcessor;
import dev.dispatch.engine.model.WorkerRoster;
import dev.dispatch.engine.model.roster.RosterId;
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

/** The rosters of all kinds that a {@link CommitLoop} loads and saves. Thread-safe. */
public final class ServedRosters {

    private volatile Map<String, Rosters> kinds = Map.of();

    /** The caller may add kinds to the map later. */
    public void serve(Map<String, Rosters> kinds) {
        this.kinds = kinds;
    }

    public boolean hasKind(String kind) {
        return kinds.containsKey(kind);
    }

    public Rosters of(String kind) {
        return Objects.requireNonNull(kinds.get(kind));
    }

    /** The rosters that this instance owns. A local read. */
    public Set<RosterId> own() {
        return ids(Rosters::own);
    }

    /** Tells the turn loops of these rosters that they are loaded. */
    public void announceLoad(Collection<RosterId> loaded) {
        loaded.stream().map(RosterId::kind).distinct().forEach(kind -> of(kind).announceLoad());
    }

    /** Whether this instance owns any roster. Cheaper than {@link #own}. */
    public boolean ownsAny() {
        return kinds.values().stream().anyMatch(rosters -> !rosters.own().isEmpty());
    }

    public Set<RosterId> all() {
        return ids(Rosters::all);
    }

    private Set<RosterId> ids(Function<Rosters, Set<Integer>> keys) {
        Set<RosterId> ids = new HashSet<>();
        kinds.forEach((kind, rosters) -> keys.apply(rosters).forEach(key -> ids.add(new RosterId(kind, key))));
        return ids;
    }

    public <R extends @Nullable Object> CompletionStage<R> submit(
            RosterId id, EntryProcessor<Integer, WorkerRoster, R> command) {
        return of(id.kind()).submit(id.key(), command);
    }

    /**
     * Groups rosters in the given order, each with its number of rows. A group has at most {@code size} rows, or is a
     * single roster.
     */
    public static List<List<RosterId>> batches(Map<RosterId, Long> changed, int size) {
        List<List<RosterId>> batches = new ArrayList<>();
        long rows = 0;
        for (Map.Entry<RosterId, Long> roster : changed.entrySet()) {
            if (batches.isEmpty() || rows + roster.getValue() > size) {
                batches.add(new ArrayList<>());
                rows = 0;
            }
            batches.getLast().add(roster.getKey());
            rows += roster.getValue();
        }
        return batches;
    }
}
