package dev.dispatch.engine.store;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.settings.Terms;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads and saves the rosters of all kinds together. Round trips to the database and to other instances grow with the number of rows, not
 * with that of rosters. Not thread-safe.
 */
final class StoredRosters {
    private static final long RETRY_MILLIS = 60_000;
    private static final Logger log = LoggerFactory.getLogger(StoredRosters.class);

    private record Name(RosterId roster, String worker) {
        @Override
        public String toString() {
            return roster.kind().isEmpty() ? worker : worker + " of " + roster.kind();
        }
    }

    private final StoreTable table;
    private final InstantSource clock;
    private final Runnable progress;
    private volatile Map<String, Rosters> kinds = Map.of();

    /** Living workers that the store rejects. */
    private final Map<Name, WorkerSnapshot> rejected = new HashMap<>();

    private long retriedAt;

    /** Rosters to save whole, although they list their changes. */
    private final Set<RosterId> stale = new HashSet<>();

    /** Rosters take turns: the next batch begins after this one. */
    private RosterId cursor = new RosterId("", -1);

    /** A row of the last save, or another one that the store had. */
    private @Nullable Row latest;

    /** The latest row at the last check. If the store lacks it, others are lost as well; later saves cannot hide that. */
    private @Nullable Row witness;

    /** Where to look for a witness next, while this instance has saved nothing. */
    private final Deque<RosterId> candidates = new ConcurrentLinkedDeque<>();

    /** Calls {@code progress} after each batch. */
    StoredRosters(StoreTable table, InstantSource clock, Runnable progress) {
        this.table = table;
        this.clock = clock;
        this.progress = progress;
    }

    /** Any thread may call this. */
    void serve(Map<String, Rosters> kinds) {
        this.kinds = kinds;
    }

    /** The rosters that this instance owns. A local read, which any thread may call. */
    Set<RosterId> own() {
        return ids(Rosters::own);
    }

    private Set<RosterId> ids(Function<Rosters, Set<Integer>> keys) {
        Set<RosterId> ids = new HashSet<>();
        kinds.forEach((kind, rosters) -> keys.apply(rosters).forEach(key -> ids.add(new RosterId(kind, key))));
        return ids;
    }

    /** At most so many unsaved changes of each roster. Rosters that are not loaded have no answer. */
    Map<RosterId, UnsavedChanges> findUnsaved(Collection<RosterId> ids, int limit) {
        Map<String, Set<Integer>> keys = ids.stream()
                .collect(Collectors.groupingBy(RosterId::kind, Collectors.mapping(RosterId::key, Collectors.toSet())));
        Map<String, CompletionStage<Map<Integer, UnsavedChanges>>> answers = new HashMap<>();
        keys.forEach((kind, ofKind) -> answers.put(kind, rosters(kind).findUnsaved(ofKind, limit)));
        Map<RosterId, UnsavedChanges> unsaved = new HashMap<>();
        answers.forEach((kind, answer) ->
                await(answer).forEach((key, changes) -> unsaved.put(new RosterId(kind, key), changes)));
        return unsaved;
    }

    /** Creates rosters from the store, unless they exist. Leaves out the rest when {@code isCancelled}. */
    void load(Set<RosterId> ids, BooleanSupplier isCancelled) {
        try {
            table.load(ids, clock.millis(), loaded -> {
                if (isCancelled.getAsBoolean()) {
                    throw new CancellationException();
                }
                List<CompletionStage<Integer>> answers = new ArrayList<>();
                loaded.forEach((id, roster) -> {
                    int size = roster.size();
                    if (size > 0) {
                        candidates.addFirst(id);
                    }
                    answers.add(rosters(id.kind()).load(id.key(), roster).thenApply(isNew -> isNew ? size : 0));
                });
                progress.run();
                return answers.stream().mapToInt(StoredRosters::await).sum();
            });
        } catch (CancellationException e) {
            log.debug("Stopped loading", e);
        }
    }

    /** Forgets the rosters that have moved away, and returns how many workers of the others the store rejects. */
    int retain(Set<RosterId> own) {
        stale.retainAll(own);
        rejected.keySet().removeIf(name -> !own.contains(name.roster()));
        return rejected.size();
    }

    /** Has the next save include all workers of these rosters. */
    void refresh(Set<RosterId> ids) {
        stale.addAll(ids);
    }

    boolean hasStale() {
        return !stale.isEmpty();
    }

    /** Whether the store lacks a row that it had: somebody deleted it or restored a backup, or a replica that was behind has taken over. */
    boolean hasLostWitness(Set<RosterId> loaded) {
        boolean isLost = false;
        if (witness != null && loaded.contains(witness.roster())) {
            WorkerSnapshot saved = witness.worker();
            Database database = table.database();
            boolean isMissing = table.find(witness.roster(), saved.name())
                    .map(row -> database.replaces(row, saved) && !database.replaces(saved, row))
                    .orElse(true);
            // The row of a worker that ended long ago may be deleted
            isLost = isMissing && (saved.lives() || clock.millis() - saved.endedAt() <= StoreTable.ENDS_MILLIS);
            latest = isMissing ? null : latest;
        } else if (!loaded.isEmpty() && (latest == null || !loaded.contains(latest.roster()))) {
            latest = findSaved(loaded);
        }
        witness = latest;
        return isLost;
    }

    /** Looks into one roster at each call, as a copy can be large. */
    private @Nullable Row findSaved(Set<RosterId> loaded) {
        candidates.retainAll(loaded);
        if (candidates.isEmpty()) {
            candidates.addAll(loaded);
        }
        RosterId id = candidates.removeFirst();
        Roster roster = rosters(id.kind()).copy(id.key());
        return roster == null || roster.size() == 0
                ? null
                : table.find(id, roster.living().get(0).name())
                        .map(worker -> new Row(id, worker))
                        .orElse(null);
    }

    /**
     * Saves the next changes of own rosters, which have reported these. Ends after a batch if {@code isLate}.
     *
     * @return whether more can follow at once; not if no roster has recorded its save, as the next call would save the same
     */
    boolean saveNext(Map<RosterId, UnsavedChanges> reported, BooleanSupplier isLate) {
        Set<RosterId> whole = incomplete(reported);
        whole.addAll(stale);
        saveCopies(whole, true);
        boolean isRecorded = false;
        boolean hasMore = false;
        for (Iterator<List<RosterId>> batches = batches(reported).iterator(); batches.hasNext(); ) {
            List<RosterId> batch = batches.next();
            Map<RosterId, UnsavedChanges> changes = findUnsaved(batch, table.batchSize());
            write(workers(changes));
            Collection<UnsavedChanges> recorded = markSaved(changes, false);
            cursor = batch.get(batch.size() - 1);
            isRecorded |= !recorded.isEmpty();
            hasMore |= recorded.stream().anyMatch(each -> each.upTo() < each.end());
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

    /**
     * Saves all that the store lacks of own rosters. Also saves what this instance may have changed at others: those that stop at the same
     * time may have saved their rest already.
     */
    void saveRest() {
        saveCopies(own(), true);
        Map<RosterId, UnsavedChanges> reported = findUnsaved(ids(Rosters::all), 0);
        for (List<RosterId> batch : batches(reported)) {
            write(workers(findUnsaved(batch, Integer.MAX_VALUE)));
        }
        saveCopies(incomplete(reported), false);
    }

    private static Set<RosterId> incomplete(Map<RosterId, UnsavedChanges> reported) {
        return reported.entrySet().stream()
                .filter(roster -> roster.getValue().incomplete())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Groups the rosters that list all their changes. A group has the changes for one statement, or is a single roster. */
    private List<List<RosterId>> batches(Map<RosterId, UnsavedChanges> reported) {
        List<Map.Entry<RosterId, UnsavedChanges>> changed = reported.entrySet().stream()
                .filter(roster ->
                        roster.getValue().waiting() > 0 && !roster.getValue().incomplete())
                .sorted(Map.Entry.comparingByKey(
                        Comparator.<RosterId, Boolean>comparing(id -> id.compareTo(cursor) <= 0)
                                .thenComparing(id -> id)))
                .toList();
        List<List<RosterId>> batches = new ArrayList<>();
        long rows = 0;
        for (Map.Entry<RosterId, UnsavedChanges> roster : changed) {
            long waiting = roster.getValue().waiting();
            if (batches.isEmpty() || rows + waiting > table.batchSize()) {
                batches.add(new ArrayList<>());
                rows = 0;
            }
            batches.get(batches.size() - 1).add(roster.getKey());
            rows += waiting;
        }
        return batches;
    }

    /** Saves all that the store may lack of rosters, also turns that they do not list. */
    private void saveCopies(Set<RosterId> ids, boolean areOwn) {
        Iterator<RosterId> rest = new TreeSet<>(ids).iterator();
        while (rest.hasNext()) {
            long now = clock.millis();
            Map<RosterId, UnsavedChanges> batch = new HashMap<>();
            for (int rows = 0; rest.hasNext() && rows < table.batchSize(); ) {
                RosterId id = rest.next();
                Roster roster = rosters(id.kind()).copy(id.key());
                if (roster != null) {
                    UnsavedChanges changes = withUnlisted(roster, stale.contains(id), now);
                    batch.put(id, changes);
                    rows += changes.workers().size();
                }
            }
            write(workers(batch));
            // Of another instance's roster, a worker that the copy lacks may be a new one that its owner has just saved
            if (areOwn) {
                endMissing(batch, now);
                markSaved(batch, true);
                stale.removeAll(batch.keySet());
            }
        }
    }

    /** All changes of a roster, after the living workers that the store may lack. */
    private static UnsavedChanges withUnlisted(Roster roster, boolean isStale, long now) {
        UnsavedChanges listed = roster.unsaved(Integer.MAX_VALUE);
        Stream<WorkerSnapshot> unlisted = roster.living().stream()
                .filter(worker -> isStale
                        || listed.incomplete()
                        || worker.nextTurnAt() <= now + 2 * WorkerRoster.MERGED_TURNS_MILLIS);
        return new UnsavedChanges(
                listed.from(),
                listed.upTo(),
                listed.end(),
                listed.incomplete(),
                listed.overflowed(),
                Stream.concat(unlisted, listed.workers().stream()).toList());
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

    private static Map<RosterId, List<WorkerSnapshot>> workers(Map<RosterId, UnsavedChanges> changes) {
        return changes.entrySet().stream()
                .filter(roster -> !roster.getValue().workers().isEmpty())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, roster -> roster.getValue().workers()));
    }

    private void write(Map<RosterId, List<WorkerSnapshot>> workers) {
        // No crash may take back what is saved: an end is final, and a row ignores a namesake with an earlier time.
        // A command that changes nothing reaches the backups after the changes
        List<CompletionStage<@Nullable Boolean>> backups = new ArrayList<>();
        workers.keySet().forEach(id -> backups.add(rosters(id.kind()).markSaved(id.key(), 0, false)));
        backups.forEach(StoredRosters::await);
        Map<Row, String> rejections = table.save(workers);
        Set<Name> known = Set.copyOf(rejected.keySet());
        if (!known.isEmpty()) {
            workers.forEach((id, saved) -> saved.forEach(worker -> rejected.remove(new Name(id, worker.name()))));
        }
        Set<Name> refused = new HashSet<>();
        rejections.forEach((row, reason) -> {
            Name name = new Name(row.roster(), row.worker().name());
            refused.add(name);
            if (row.worker().lives()) {
                rejected.put(name, row.worker());
            }
            if (!known.contains(name)) {
                log.warn(
                        Terms.of("{} rejects {}, which {} when all instances stop: {}"),
                        table.database().place,
                        name,
                        row.worker().lives() ? "is lost" : "may live again",
                        reason);
            }
        });
        workers.forEach((id, saved) -> saved.stream()
                .filter(worker -> !refused.contains(new Name(id, worker.name())))
                .findFirst()
                .ifPresent(worker -> latest = new Row(id, worker)));
        progress.run();
    }

    /** Returns the changes whose rosters have recorded it. */
    private Collection<UnsavedChanges> markSaved(Map<RosterId, UnsavedChanges> saved, boolean areCopies) {
        Map<RosterId, CompletionStage<@Nullable Boolean>> answers = new HashMap<>();
        saved.forEach((id, changes) -> answers.put(
                id, rosters(id.kind()).markSaved(id.key(), changes.upTo(), areCopies && changes.incomplete())));
        Map<RosterId, UnsavedChanges> recorded = new HashMap<>(saved);
        recorded.keySet().removeIf(id -> !Boolean.TRUE.equals(await(Objects.requireNonNull(answers.get(id)))));
        return recorded.values();
    }

    private static <T extends @Nullable Object> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
    }

    private Rosters rosters(String kind) {
        return Objects.requireNonNull(kinds.get(kind));
    }
}
