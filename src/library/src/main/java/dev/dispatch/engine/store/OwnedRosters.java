package dev.dispatch.engine.store;

import dev.dispatch.engine.cluster.RosterRequests;
import dev.dispatch.engine.cluster.RosterRequests.Answers;
import dev.dispatch.engine.cluster.ServedRosters;
import dev.dispatch.engine.cluster.protocol.RosterQuery;
import dev.dispatch.engine.cluster.protocol.SaveCommand;
import dev.dispatch.engine.instances.Permit;
import dev.dispatch.engine.model.SaveLog.Summary;
import dev.dispatch.engine.model.roster.RosterId;
import dev.dispatch.engine.model.value.Mark;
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
 * What the commit loop knows about the rosters that its instance owns: their summaries as of the last {@link #refresh},
 * and the marks of their last saves. Only the thread of the loop calls it, except for {@link #savedNumber}.
 */
final class OwnedRosters {

    /** Longer than the drain before a shutdown, during which rosters move away. */
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ServedRosters rosters;
    private final RosterRequests requests;
    private final StoreStatus status;
    private final LongSupplier nanoTime;

    /** The rosters that this instance owns, in their order. Each keeps its summary here for as long as it is idle. */
    private Map<RosterId, AtomicReference<@Nullable Summary>> caches = Map.of();

    private long refreshedAt;

    /** The latest summary of each roster. A roster that answers late keeps its earlier summary. */
    private final Map<RosterId, Summary> summaries = new HashMap<>();

    private Set<RosterId> loaded = Set.of();

    /** The {@code nanoTime} at which this instance last owned each roster that has moved away. */
    private final Map<RosterId, Long> ownedAt = new HashMap<>();

    /**
     * The mark of each roster's last save, so that the relay of the outbox need not ask for it before each read. A mark
     * is dropped when it is in doubt. An outdated one is safe: the roster refuses the rows, and a pass applies them
     * after the next review.
     */
    private final Map<RosterId, Mark> marks = new HashMap<>();

    /** The {@link #marks} count only as long as the instance has this permit. */
    private Permit permitOfMarks = Permit.PENDING;

    /** How far this instance has saved each roster. Unlike a mark, that is never in doubt, and turn loops read it. */
    private final Map<RosterId, Long> savedNumbers = new ConcurrentHashMap<>();

    OwnedRosters(ServedRosters rosters, RosterRequests requests, StoreStatus status, LongSupplier nanoTime) {
        this.rosters = rosters;
        this.requests = requests;
        this.status = status;
        this.nanoTime = nanoTime;
    }

    /**
     * Asks the rosters that may have changed for their summaries, and reports the unsaved changes to the
     * {@link StoreStatus}. An idle roster is not asked, unless it has yet to be compared in this epoch. Returns the
     * answers that came in time.
     */
    Answers<RosterId, Summary> refresh(long epoch) {
        updateOwn();
        List<RosterId> asked = new ArrayList<>();
        caches.forEach((id, cache) -> {
            Summary idle = cache.get();
            // A cache that differs from the latest summary was filled by a late answer
            if (idle == null || idle.comparedIn() < epoch || !Objects.equals(idle, summaries.get(id))) {
                asked.add(id);
            }
        });
        Answers<RosterId, Summary> answers =
                requests.ask(asked, id -> new RosterRequests.Request<>(id, new SaveCommand.Summarize(caches.get(id))));
        summaries.putAll(answers.given());
        answers.absent().forEach(summaries::remove);
        updateLoaded(asked);
        forgetUnconfirmedMarks(asked, answers.given());
        Map<RosterId, Summary> active = new HashMap<>();
        asked.forEach(id -> active.computeIfAbsent(id, summaries::get));
        status.report(active, nanoTime.getAsLong());
        return answers;
    }

    private void updateLoaded(List<RosterId> asked) {
        List<RosterId> changed = asked.stream()
                .filter(id -> loaded.contains(id) != matches(id, Summary::isLoaded))
                .toList();
        if (!changed.isEmpty()) {
            loaded = select(Summary::isLoaded);
            rosters.announceLoad(changed.stream().filter(loaded::contains).toList());
        }
    }

    private void updateOwn() {
        Set<RosterId> own = rosters.own();
        if (!own.equals(caches.keySet())) {
            Map<RosterId, AtomicReference<@Nullable Summary>> former = caches;
            former.keySet().forEach(id -> ownedAt.put(id, refreshedAt));
            caches = new LinkedHashMap<>();
            own.stream().sorted().forEach(id -> caches.put(id, former.getOrDefault(id, new AtomicReference<>())));
            summaries.keySet().retainAll(own);
            marks.keySet().retainAll(own);
            loaded = loaded.stream().filter(own::contains).collect(Collectors.toCollection(LinkedHashSet::new));
        }
        refreshedAt = nanoTime.getAsLong();
    }

    /**
     * Refreshes the summaries of all rosters, including the idle ones. A roster does not clear its cache when Hazelcast
     * replaces it by a copy.
     */
    Answers<RosterId, Summary> refreshAll(long epoch) {
        caches.values().forEach(cache -> cache.set(null));
        return refresh(epoch);
    }

    Set<RosterId> ids() {
        return caches.keySet();
    }

    Set<RosterId> loaded() {
        return loaded;
    }

    boolean areAllLoaded() {
        return loaded.size() == caches.size();
    }

    Set<RosterId> withRejectedWorkers() {
        return select(summary -> summary.rejected() > 0);
    }

    private Set<RosterId> select(Predicate<Summary> condition) {
        return ids().stream().filter(id -> matches(id, condition)).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private boolean matches(RosterId id, Predicate<Summary> condition) {
        Summary summary = summaries.get(id);
        return summary != null && condition.test(summary);
    }

    boolean wasOwnedRecently(RosterId id) {
        Long time = caches.containsKey(id) ? Long.valueOf(refreshedAt) : ownedAt.get(id);
        return time != null && nanoTime.getAsLong() - time < RECENT_NANOS;
    }

    /**
     * Notes a save. The store must have committed the mark, or a later read of the outbox could still find the rows
     * that this save deletes.
     */
    void recordSave(RosterId id, Mark mark, Permit permit) {
        forgetMarksOfOtherPermit(permit);
        marks.put(id, mark);
        savedNumbers.put(id, mark.number());
    }

    long savedNumber(RosterId id) {
        return savedNumbers.getOrDefault(id, 0L);
    }

    /**
     * Returns the mark of each roster's last save. Leaves out the rosters that are missing, late, or not compared since
     * the last loss of an instance.
     */
    Map<RosterId, Mark> findMarks(Set<RosterId> wanted, Permit permit) {
        forgetMarksOfOtherPermit(permit);
        List<RosterId> unknown =
                wanted.stream().filter(id -> !marks.containsKey(id)).sorted().toList();
        // A request for summaries could get a late answer to the same request of the review
        marks.putAll(requests.submit(
                unknown, id -> new RosterQuery.IfCompared<>(permit.since(), new RosterQuery.FindStoredMark())));
        // A late answer may be outdated, so the next review must confirm it
        unknown.stream().map(caches::get).filter(Objects::nonNull).forEach(cache -> cache.set(null));
        Map<RosterId, Mark> found = new HashMap<>();
        wanted.forEach(id -> found.computeIfAbsent(id, marks::get));
        return found;
    }

    void forgetMarks(Set<RosterId> inDoubt) {
        inDoubt.forEach(marks::remove);
    }

    /** Keeps only the marks that the answers confirm, because another instance may have saved a roster. */
    private void forgetUnconfirmedMarks(List<RosterId> asked, Map<RosterId, Summary> answers) {
        for (RosterId id : asked) {
            Summary summary = answers.get(id);
            if (summary == null || !summary.stored().equals(marks.get(id))) {
                marks.remove(id);
            }
        }
    }

    private void forgetMarksOfOtherPermit(Permit permit) {
        if (!permit.equals(permitOfMarks)) {
            marks.clear();
            permitOfMarks = permit;
        }
    }
}
