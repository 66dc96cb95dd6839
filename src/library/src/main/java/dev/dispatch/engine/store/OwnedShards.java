package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.Permit;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.cluster.protocol.ShardQuery;
import dev.dispatch.engine.cluster.shards.ServedShards;
import dev.dispatch.engine.cluster.shards.ShardRequests;
import dev.dispatch.engine.cluster.shards.ShardRequests.Answers;
import dev.dispatch.engine.shard.SaveLog.Summary;
import dev.dispatch.engine.shard.common.ShardId;
import dev.dispatch.engine.shard.common.ShardVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the commit loop knows about the shards that its instance owns: their summaries as of the last {@link #refresh},
 * and the versions of their last saves. Only the thread of the loop calls it, except for {@link #savedNumber}.
 */
final class OwnedShards {

    /** Longer than the drain before a shutdown, during which shards move away. */
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ServedShards shards;
    private final ShardRequests requests;
    private final StoreStatus status;
    private final LongSupplier nanoTime;

    /** The shards that this instance owns, in their order. Each keeps its summary here for as long as it is idle. */
    private Map<ShardId, AtomicReference<@Nullable Summary>> caches = Map.of();

    private long refreshedAt;

    /** The latest summary of each shard. A shard that answers late keeps its earlier summary. */
    private final Map<ShardId, Summary> summaries = new HashMap<>();

    private Set<ShardId> loaded = Set.of();

    /** The {@code nanoTime} at which this instance last owned each shard that has moved away. */
    private final Map<ShardId, Long> ownedAt = new HashMap<>();

    /**
     * The version of each shard's last save, so that the relay of the outbox need not ask for it before each read. A
     * version is dropped when it is in doubt. An outdated one is safe: the shard refuses the rows, and a pass applies
     * them after the next review.
     */
    private final Map<ShardId, ShardVersion> versions = new HashMap<>();

    /** The {@link #versions} count only as long as the instance has this permit. */
    private Permit permitOfVersions = Permit.PENDING;

    /** How far this instance has saved each shard. Unlike a version, that is never in doubt, and turn loops read it. */
    private final Map<ShardId, Long> savedNumbers = new ConcurrentHashMap<>();

    OwnedShards(ServedShards shards, ShardRequests requests, StoreStatus status, LongSupplier nanoTime) {
        this.shards = shards;
        this.requests = requests;
        this.status = status;
        this.nanoTime = nanoTime;
    }

    /**
     * Asks the shards that may have changed for their summaries, and reports the unsaved changes to the
     * {@link StoreStatus}. An idle shard is not asked, unless it has yet to be compared in this epoch. Returns the
     * answers that came in time.
     */
    Answers<ShardId, Summary> refresh(long epoch) {
        updateOwn();
        List<ShardId> asked = new ArrayList<>();
        caches.forEach((id, cache) -> {
            Summary idle = cache.get();
            // A cache that differs from the latest summary was filled by a late answer
            if (idle == null || idle.comparedIn() < epoch || !Objects.equals(idle, summaries.get(id))) {
                asked.add(id);
            }
        });
        Answers<ShardId, Summary> answers =
                requests.ask(asked, id -> new ShardRequests.Request<>(id, new SaveCommand.Summarize(caches.get(id))));
        summaries.putAll(answers.given());
        answers.absent().forEach(summaries::remove);
        updateLoaded(asked);
        forgetUnconfirmedVersions(asked, answers.given());
        Map<ShardId, Summary> active = new HashMap<>();
        asked.forEach(id -> active.computeIfAbsent(id, summaries::get));
        status.report(active, nanoTime.getAsLong());
        return answers;
    }

    private void updateLoaded(List<ShardId> asked) {
        List<ShardId> changed = asked.stream()
                .filter(id -> loaded.contains(id) != matches(id, Summary::isLoaded))
                .toList();
        if (!changed.isEmpty()) {
            loaded = select(Summary::isLoaded);
            shards.announceLoad(changed.stream().filter(loaded::contains).toList());
        }
    }

    private void updateOwn() {
        Set<ShardId> own = shards.own();
        if (!own.equals(caches.keySet())) {
            Map<ShardId, AtomicReference<@Nullable Summary>> former = caches;
            former.keySet().forEach(id -> ownedAt.put(id, refreshedAt));
            caches = new LinkedHashMap<>();
            own.stream().sorted().forEach(id -> caches.put(id, former.getOrDefault(id, new AtomicReference<>())));
            summaries.keySet().retainAll(own);
            versions.keySet().retainAll(own);
            loaded = loaded.stream().filter(own::contains).collect(Collectors.toCollection(LinkedHashSet::new));
        }
        refreshedAt = nanoTime.getAsLong();
    }

    /**
     * Refreshes the summaries of all shards, including the idle ones. A shard does not clear its cache when Hazelcast
     * replaces it by a copy.
     */
    Answers<ShardId, Summary> refreshAll(long epoch) {
        caches.values().forEach(cache -> cache.set(null));
        return refresh(epoch);
    }

    Set<ShardId> ids() {
        return caches.keySet();
    }

    Set<ShardId> loaded() {
        return loaded;
    }

    boolean areAllLoaded() {
        return loaded.size() == caches.size();
    }

    Set<ShardId> withRejectedWorkers() {
        return select(summary -> summary.rejected() > 0);
    }

    private Set<ShardId> select(Predicate<Summary> condition) {
        return ids().stream().filter(id -> matches(id, condition)).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private boolean matches(ShardId id, Predicate<Summary> condition) {
        Summary summary = summaries.get(id);
        return summary != null && condition.test(summary);
    }

    boolean wasOwnedRecently(ShardId id) {
        Long time = caches.containsKey(id) ? Long.valueOf(refreshedAt) : ownedAt.get(id);
        return time != null && nanoTime.getAsLong() - time < RECENT_NANOS;
    }

    /**
     * Notes a save. The store must have committed the version, or a later read of the outbox could still find the rows
     * that this save deletes.
     */
    void recordSave(ShardId id, ShardVersion version, Permit permit) {
        forgetVersionsOfOtherPermit(permit);
        versions.put(id, version);
        savedNumbers.put(id, version.number());
    }

    long savedNumber(ShardId id) {
        return savedNumbers.getOrDefault(id, 0L);
    }

    /**
     * Returns the version of each shard's last save. Leaves out the shards that are missing, late, or not compared
     * since the last loss of an instance.
     */
    Map<ShardId, ShardVersion> findVersions(Set<ShardId> wanted, Permit permit) {
        forgetVersionsOfOtherPermit(permit);
        List<ShardId> unknown =
                wanted.stream().filter(id -> !versions.containsKey(id)).sorted().toList();
        // A request for summaries could get a late answer to the same request of the review
        versions.putAll(requests.submit(
                unknown, id -> new ShardQuery.IfCompared<>(permit.since(), new ShardQuery.FindStoredVersion())));
        // A late answer may be outdated, so the next review must confirm it
        unknown.stream().map(caches::get).filter(Objects::nonNull).forEach(cache -> cache.set(null));
        Map<ShardId, ShardVersion> found = new HashMap<>();
        wanted.forEach(id -> found.computeIfAbsent(id, versions::get));
        return found;
    }

    void forgetVersions(Set<ShardId> inDoubt) {
        inDoubt.forEach(versions::remove);
    }

    /** Keeps only the versions that the answers confirm, because another instance may have saved a shard. */
    private void forgetUnconfirmedVersions(List<ShardId> asked, Map<ShardId, Summary> answers) {
        for (ShardId id : asked) {
            Summary summary = answers.get(id);
            if (summary == null || !summary.stored().equals(versions.get(id))) {
                versions.remove(id);
            }
        }
    }

    private void forgetVersionsOfOtherPermit(Permit permit) {
        if (!permit.equals(permitOfVersions)) {
            versions.clear();
            permitOfVersions = permit;
        }
    }
}
