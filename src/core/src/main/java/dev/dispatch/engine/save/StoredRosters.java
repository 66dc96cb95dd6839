package dev.dispatch.engine.save;

import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.RosterId;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.save.StoreTable.Row;
import dev.dispatch.engine.sql.Database;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads and saves the rosters of a {@link WriteBehindLoop}. Round trips to the database and to other instances grow with the number of rows, not
 * with that of rosters. Not thread-safe.
 */
final class StoredRosters {
    private static final long RETRY_MILLIS = 60_000;

    /** Bounds the memory if the store rejects the ends of all workers. */
    private static final int MAX_REJECTED_ENDS = 100_000;

    private static final Logger log = LoggerFactory.getLogger(StoredRosters.class);

    private record Name(RosterId roster, String worker) {}

    private final WriteBehindTable table;
    private final KindRosters rosters;
    private final LostRowCheck lostRows;
    private final InstantSource clock;
    private final Runnable progress;

    /** Workers and ends that the store rejects. */
    private final Map<Name, WorkerSnapshot> rejected = new HashMap<>();

    private long retriedAt;

    /** Rosters to save whole, although they list their changes. */
    final Set<RosterId> stale = new HashSet<>();

    /** Rosters take turns: the next batch begins after this one. */
    private RosterId cursor = new RosterId("", -1);

    /** Calls {@code progress} after each batch. */
    StoredRosters(
            WriteBehindTable table,
            KindRosters rosters,
            LostRowCheck lostRows,
            InstantSource clock,
            Runnable progress) {
        this.table = table;
        this.rosters = rosters;
        this.lostRows = lostRows;
        this.clock = clock;
        this.progress = progress;
    }

    /** At most so many unsaved changes of each roster. Rosters that are not loaded have no answer. */
    Map<RosterId, UnsavedChanges> findUnsaved(Collection<RosterId> ids, int limit) {
        Map<String, Set<Integer>> keys = KindRosters.keysByKind(ids);
        Map<RosterId, UnsavedChanges> unsaved = new HashMap<>();
        askAll(keys, (kind, ofKind) -> rosters.of(kind).findUnsaved(ofKind, limit))
                .forEach((kind, answer) ->
                        answer.forEach((key, changes) -> unsaved.put(new RosterId(kind, key), changes)));
        return unsaved;
    }

    /** Creates rosters from the store, unless they exist. Leaves out the rest when {@code isCancelled}. */
    void load(Set<RosterId> ids, BooleanSupplier isCancelled) {
        try {
            table.load(ids, clock.millis(), loaded -> {
                if (isCancelled.getAsBoolean()) {
                    throw new CancellationException();
                }
                progress.run();
                return askAll(loaded, this::load).values().stream().reduce(0, Integer::sum);
            });
        } catch (CancellationException e) {
            log.debug("Stopped loading", e);
        }
    }

    private CompletionStage<Integer> load(RosterId id, Roster roster) {
        int size = roster.size();
        lostRows.loaded(id, roster);
        return rosters.of(id.kind()).load(id.key(), roster).thenApply(isNew -> isNew ? size : 0);
    }

    /** Forgets the rosters that have moved away, and returns how many workers of the others the store rejects. */
    int retain(Set<RosterId> own) {
        stale.retainAll(own);
        rejected.keySet().removeIf(name -> !own.contains(name.roster()));
        return rejected.size();
    }

    /**
     * Saves the next changes of own rosters, which have reported these. Ends after a batch if {@code isLate}.
     *
     * @return whether more can follow at once; not if no roster has recorded its save, as the next call would save the same
     */
    boolean saveNext(Map<RosterId, UnsavedChanges> reported, BooleanSupplier isLate) {
        Set<RosterId> whole = incomplete(reported);
        whole.addAll(stale);
        saveCopies(whole);
        boolean isRecorded = false;
        boolean hasMore = false;
        for (Iterator<List<RosterId>> batches = batches(reported).iterator(); batches.hasNext(); ) {
            List<RosterId> batch = batches.next();
            Map<RosterId, UnsavedChanges> changes = findUnsaved(batch, table.batchSize());
            writeChanges(changes);
            Map<RosterId, Boolean> recorded = askAll(changes, (id, saved) -> markSaved(id, saved.upTo(), false));
            changes.keySet().removeIf(id -> !recorded.getOrDefault(id, false));
            cursor = batch.get(batch.size() - 1);
            isRecorded |= !changes.isEmpty();
            hasMore |= changes.values().stream().anyMatch(each -> each.upTo() < each.end());
            if (isRecorded && batches.hasNext() && isLate.getAsBoolean()) {
                return true;
            }
        }
        return hasMore;
    }

    /** Tries rejected workers again, because somebody may have mended the store: once a minute, or {@code atOnce}. */
    void retryRejected(boolean atOnce) {
        long now = clock.millis();
        if (!rejected.isEmpty() && (atOnce || Math.abs(now - retriedAt) >= RETRY_MILLIS)) {
            List<Name> some =
                    rejected.keySet().stream().limit(Database.MAX_REJECTED).toList();
            write(some.stream()
                    .collect(Collectors.groupingBy(
                            Name::roster, Collectors.mapping(rejected::get, Collectors.toList()))));
            // The others follow at once if the store accepts these
            retriedAt = some.stream().anyMatch(rejected::containsKey) ? now : retriedAt;
        }
    }

    private static Set<RosterId> incomplete(Map<RosterId, UnsavedChanges> reported) {
        return reported.entrySet().stream()
                .filter(roster -> roster.getValue().incomplete())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Groups the rosters that list all their changes. A group has the changes for one statement, or is a single roster. */
    private List<List<RosterId>> batches(Map<RosterId, UnsavedChanges> reported) {
        Map<RosterId, Long> changed = new TreeMap<>(
                Comparator.comparing((RosterId id) -> id.compareTo(cursor) <= 0).thenComparing(id -> id));
        reported.forEach((id, changes) -> {
            if (changes.waiting() > 0 && !changes.incomplete()) {
                changed.put(id, changes.waiting());
            }
        });
        return KindRosters.batches(changed, table.batchSize());
    }

    /** Saves rosters whole. */
    private void saveCopies(Set<RosterId> ids) {
        Iterator<RosterId> rest = new TreeSet<>(ids).iterator();
        while (rest.hasNext()) {
            long now = clock.millis();
            Map<RosterId, UnsavedChanges> batch = new HashMap<>();

            for (int rows = 0; rest.hasNext() && rows < table.batchSize(); ) {
                RosterId id = rest.next();
                Roster roster = rosters.of(id.kind()).copy(id.key());
                if (roster != null) {
                    UnsavedChanges changes = withUnlisted(roster, stale.contains(id));
                    batch.put(id, changes);

                    rows += changes.workers().size();
                }
            }
            writeChanges(batch);
            endMissing(batch, now);
            askAll(batch, (id, copy) -> markSaved(id, copy.upTo(), copy.incomplete()));
            stale.removeAll(batch.keySet());
        }
    }

    /** All changes of a roster, after the living workers that the store may lack. */
    private static UnsavedChanges withUnlisted(Roster roster, boolean isStale) {
        UnsavedChanges listed = roster.unsaved(Integer.MAX_VALUE);
        Stream<WorkerSnapshot> unlisted = isStale || listed.incomplete() ? roster.living().stream() : Stream.empty();
        return listed.with(Stream.concat(unlisted, listed.workers().stream()).toList());
    }

    /** A roster that has overflowed may not list all ends, and its copy has all living workers. */
    private void endMissing(Map<RosterId, UnsavedChanges> copies, long copiedAt) {
        copies.forEach((id, copy) -> {
            if (copy.overflowed()) {
                Map<String, Long> living = copy.workers().stream()
                        .filter(WorkerSnapshot::lives)
                        .collect(Collectors.toMap(WorkerSnapshot::name, WorkerSnapshot::enlistedAt, Math::max));
                rejected.keySet().removeIf(name -> name.roster().equals(id) && !living.containsKey(name.worker()));
                table.endMissing(id, living, copiedAt);
            }
        });
    }

    private void writeChanges(Map<RosterId, UnsavedChanges> batch) {
        Map<RosterId, List<WorkerSnapshot>> workers = new HashMap<>();

        batch.forEach((id, changes) -> {
            if (!changes.workers().isEmpty()) {
                workers.put(id, changes.workers());
            }
        });
        write(workers);
    }

    private void write(Map<RosterId, List<WorkerSnapshot>> workers) {
        // No crash may take back what is saved: an end is final, and a row ignores a namesake with an earlier time.
        // This barrier reaches the backups after the changes
        askAll(workers, (id, unused) -> markSaved(id, 0, false));
        Map<Row, String> rejections = table.save(workers);
        Set<Name> refused = new HashSet<>();
        rejections.forEach((row, reason) -> refused.add(reject(row, reason)));
        workers.forEach((id, saved) -> saved.forEach(worker -> {
            Name name = new Name(id, worker.name());
            if (!refused.contains(name)) {
                rejected.remove(name);
                lostRows.saved(id, worker);
            }
        }));
        progress.run();
    }

    private Name reject(Row row, String reason) {
        WorkerSnapshot worker = row.worker();
        Name name = new Name(row.roster(), worker.name());

        boolean isKept = worker.lives() || rejected.size() < MAX_REJECTED_ENDS;
        if ((isKept ? rejected.put(name, worker) : rejected.remove(name)) == null) {
            StoreLoop.logRejection(table, row, reason);
        }
        return name;
    }

    private CompletionStage<Boolean> markSaved(RosterId id, long position, boolean all) {
        return rosters.of(id.kind()).markSaved(id.key(), position, all).thenApply(Boolean.TRUE::equals);
    }

    /** Sends all questions before it waits for the first answer. */
    private static <K, V, R extends @Nullable Object> Map<K, R> askAll(
            Map<K, V> subjects, BiFunction<K, V, CompletionStage<R>> question) {
        Map<K, CompletionStage<R>> pending = new HashMap<>();
        subjects.forEach((key, value) -> pending.put(key, question.apply(key, value)));
        Map<K, R> answers = new HashMap<>();
        pending.forEach((key, answer) -> answers.put(
                key,
                answer.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join()));
        return answers;
    }
}
