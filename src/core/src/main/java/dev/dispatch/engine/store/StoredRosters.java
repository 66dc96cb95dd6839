package dev.dispatch.engine.store;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.RosterCommand;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Receipt;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.WorkerOrder;
import dev.dispatch.engine.roster.WorkerQuery;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.settings.Terms;
import dev.dispatch.engine.store.StoreTable.Row;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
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
    private static final long HOLD_MILLIS = 1_000;

    /** Bounds the memory if the store rejects the ends of all workers. */
    private static final int MAX_REJECTED_ENDS = 100_000;

    private static final RosterQuery.SelectWorkers FIRST_WORKER =
            new RosterQuery.SelectWorkers(new WorkerQuery("", WorkerOrder.NAME, false, null), 1);

    private static final Logger log = LoggerFactory.getLogger(StoredRosters.class);

    private record Name(RosterId roster, String worker) {}

    private final StoreTable table;
    private final InstantSource clock;
    private final Runnable progress;
    volatile Map<String, Rosters> kinds = Map.of();

    /** Whether a roster with a rejected row does not count as saved, because somebody relies on that. */
    volatile boolean holdsRejected;

    /** Since when such rosters wait for their next attempt. */
    private final Map<RosterId, Long> heldAt = new HashMap<>();

    /** Workers and ends that the store rejects. */
    private final Map<Name, WorkerSnapshot> rejected = new HashMap<>();

    private long retriedAt;

    /** Rosters to save whole, although they list their changes. */
    final Set<RosterId> stale = new HashSet<>();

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
        Map<RosterId, UnsavedChanges> unsaved = new HashMap<>();
        askAll(keys, (kind, ofKind) -> rosters(kind).findUnsaved(ofKind, limit))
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
        if (size > 0) {
            candidates.addFirst(id);
        }
        return rosters(id.kind()).load(id.key(), roster).thenApply(isNew -> isNew ? size : 0);
    }

    /** Forgets the rosters that have moved away, and returns how many workers of the others the store rejects. */
    int retain(Set<RosterId> own) {
        stale.retainAll(own);
        rejected.keySet().removeIf(name -> !own.contains(name.roster()));
        return rejected.size();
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
            // The row of a worker that ended long ago proves nothing: it may be deleted at any time
            boolean isExpired = !saved.lives() && clock.millis() - saved.endedAt() > StoreTable.ENDS_MILLIS;
            isLost = isMissing && !isExpired;
            latest = isMissing || isExpired ? null : latest;
        } else if (!loaded.isEmpty() && (latest == null || !loaded.contains(latest.roster()))) {
            latest = findSaved(loaded);
        }
        witness = latest;
        return isLost;
    }

    /** Looks into one roster at each call. */
    private @Nullable Row findSaved(Set<RosterId> loaded) {
        candidates.retainAll(loaded);
        if (candidates.isEmpty()) {
            candidates.addAll(loaded);
        }
        RosterId id = candidates.removeFirst();
        Roster.Slice first = submit(Set.of(id), FIRST_WORKER).get(id);
        return first == null || first.workers().isEmpty()
                ? null
                : table.find(id, first.workers().get(0).name())
                        .map(worker -> new Row(id, worker))
                        .orElse(null);
    }

    /**
     * Saves the next changes of own rosters, which have reported these. Ends after a batch if {@code isLate}.
     *
     * @return whether more can follow at once; not if no roster has recorded its save, as the next call would save the same
     */
    boolean saveNext(Map<RosterId, UnsavedChanges> all, BooleanSupplier isLate) {
        heldAt.values().removeIf(since -> Math.abs(clock.millis() - since) >= HOLD_MILLIS);
        Map<RosterId, UnsavedChanges> reported = withoutHeld(all);
        Set<RosterId> whole = incomplete(reported);
        whole.addAll(stale);
        saveCopies(whole, true);
        boolean isRecorded = false;
        boolean hasMore = false;
        for (Iterator<List<RosterId>> batches = batches(reported).iterator(); batches.hasNext(); ) {
            List<RosterId> batch = batches.next();
            Map<RosterId, UnsavedChanges> changes = findUnsaved(batch, table.batchSize());
            write(changes, Map.of());
            Map<RosterId, Boolean> recorded = askAll(changes, (id, saved) -> record(id, saved.upTo(), false));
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

    /** Leaves out the rosters that wait because of a rejected row. */
    Map<RosterId, UnsavedChanges> withoutHeld(Map<RosterId, UnsavedChanges> all) {
        Map<RosterId, UnsavedChanges> others = new HashMap<>(all);
        others.keySet().removeAll(heldAt.keySet());
        return others;
    }

    /** Tries rejected workers again, because somebody may have mended the store: once a minute, or {@code atOnce}. */
    void retryRejected(boolean atOnce) {
        long now = clock.millis();
        if (!rejected.isEmpty() && (atOnce || Math.abs(now - retriedAt) >= RETRY_MILLIS)) {
            List<Name> some =
                    rejected.keySet().stream().limit(Database.MAX_REJECTED).toList();
            write(
                    some.stream()
                            .collect(Collectors.groupingBy(
                                    Name::roster, Collectors.mapping(rejected::get, Collectors.toList()))),
                    Map.of(),
                    Map.of());
            // The others follow at once if the store accepts these
            retriedAt = some.stream().anyMatch(rejected::containsKey) ? now : retriedAt;
        }
    }

    /**
     * Saves all that the store lacks of own rosters. Also saves what this instance may have changed at others: those that stop at the same
     * time may have saved their rest already.
     */
    void saveRest() {
        Map<RosterId, Long> ends = submit(own(), new WorkerCommand.ListRest());
        Map<RosterId, UnsavedChanges> behind = findUnsaved(ends.keySet(), 0);
        while (saveNext(behind, () -> false)) {
            behind = findUnsaved(behind.keySet(), 0);
            // Callers at other instances may add changes without end
            behind.entrySet().removeIf(each -> each.getValue().from() >= ends.getOrDefault(each.getKey(), 0L));
        }
        Map<RosterId, UnsavedChanges> reported = findUnsaved(ids(Rosters::all), 0);
        for (List<RosterId> batch : batches(reported)) {
            write(findUnsaved(batch, Integer.MAX_VALUE), Map.of());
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
        Map<RosterId, Long> changed = new TreeMap<>(
                Comparator.comparing((RosterId id) -> id.compareTo(cursor) <= 0).thenComparing(id -> id));
        reported.forEach((id, changes) -> {
            if (changes.waiting() > 0 && !changes.incomplete()) {
                changed.put(id, changes.waiting());
            }
        });
        List<List<RosterId>> batches = new ArrayList<>();
        long rows = 0;
        for (Map.Entry<RosterId, Long> roster : changed.entrySet()) {
            if (batches.isEmpty() || rows + roster.getValue() > table.batchSize()) {
                batches.add(new ArrayList<>());
                rows = 0;
            }
            batches.get(batches.size() - 1).add(roster.getKey());
            rows += roster.getValue();
        }
        return batches;
    }

    /** Saves rosters whole. */
    private void saveCopies(Set<RosterId> ids, boolean areOwn) {
        Iterator<RosterId> rest = new TreeSet<>(ids).iterator();
        while (rest.hasNext()) {
            long now = clock.millis();
            Map<RosterId, UnsavedChanges> batch = new HashMap<>();
            Map<RosterId, Long> earliestTerms = new HashMap<>();
            for (int rows = 0; rest.hasNext() && rows < table.batchSize(); ) {
                RosterId id = rest.next();
                Roster roster = rosters(id.kind()).copy(id.key());
                if (roster != null && !roster.isStale()) {
                    UnsavedChanges changes = withUnlisted(roster, stale.contains(id));
                    batch.put(id, changes);
                    earliestTerms.put(id, roster.earliestTerm());
                    rows += changes.workers().size();
                }
            }
            write(batch, earliestTerms);
            // Of another instance's roster, a worker that the copy lacks may be a new one that its owner has just saved
            if (areOwn) {
                endMissing(batch, now);
                askAll(batch, (id, copy) -> record(id, copy.upTo(), copy.incomplete()));
                stale.removeAll(batch.keySet());
            }
        }
    }

    /** All changes of a roster, after the living workers that the store may lack. */
    private static UnsavedChanges withUnlisted(Roster roster, boolean isStale) {
        UnsavedChanges listed = roster.unsaved(Integer.MAX_VALUE);
        Stream<WorkerSnapshot> unlisted = isStale || listed.incomplete() ? roster.living().stream() : Stream.empty();
        return listed.with(Stream.concat(unlisted, listed.workers().stream()).toList(), listed.receipts());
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

    private void write(Map<RosterId, UnsavedChanges> batch, Map<RosterId, Long> earliestTerms) {
        Map<RosterId, List<WorkerSnapshot>> workers = new HashMap<>();
        Map<RosterId, List<Receipt>> receipts = new HashMap<>();
        batch.forEach((id, changes) -> {
            if (!changes.workers().isEmpty() || !changes.receipts().isEmpty()) {
                workers.put(id, changes.workers());
                receipts.put(id, changes.receipts());
            }
        });
        write(workers, receipts, earliestTerms);
    }

    private void write(
            Map<RosterId, List<WorkerSnapshot>> workers,
            Map<RosterId, List<Receipt>> receipts,
            Map<RosterId, Long> earliestTerms) {
        // No crash may take back what is saved: an end is final, and a row ignores a namesake with an earlier time.
        // This barrier reaches the backups after the changes. It also raises the roster's term to that of the rows
        askAll(workers, (id, unused) -> markSaved(id, 0, false));
        Map<Row, String> rejections = table.save(workers, receipts, earliestTerms);
        Set<Name> refused = new HashSet<>();
        rejections.forEach((row, reason) -> refused.add(reject(row, reason)));
        workers.forEach((id, saved) -> saved.forEach(worker -> {
            Name name = new Name(id, worker.name());
            if (!refused.contains(name)) {
                rejected.remove(name);
                latest = new Row(id, worker);
            }
        }));
        progress.run();
    }

    private Name reject(Row row, String reason) {
        WorkerSnapshot worker = row.worker();
        Name name = new Name(row.roster(), worker.name());
        if (holdsRejected) {
            heldAt.put(row.roster(), clock.millis());
        }
        boolean isKept = worker.lives() || rejected.size() < MAX_REJECTED_ENDS;
        if ((isKept ? rejected.put(name, worker) : rejected.remove(name)) == null) {
            String who = worker.name()
                    + (row.roster().kind().isEmpty()
                            ? ""
                            : " of " + row.roster().kind());
            String loss = worker.lives() ? "is lost" : "may live again";
            String line = Terms.of("{} rejects {}, which {} when all instances stop: {}");
            log.warn(line, table.database().place, who, loss, reason);
        }
        return name;
    }

    /** Tells a roster what is saved, unless it is held. */
    private CompletionStage<Boolean> record(RosterId id, long position, boolean all) {
        return heldAt.containsKey(id) ? CompletableFuture.completedStage(false) : markSaved(id, position, all);
    }

    private CompletionStage<Boolean> markSaved(RosterId id, long position, boolean all) {
        return rosters(id.kind())
                .markSaved(id.key(), table.term(), position, all)
                .thenApply(Boolean.TRUE::equals);
    }

    /** Rosters that are not loaded have no answer. */
    private <R> Map<RosterId, R> submit(Set<RosterId> ids, RosterCommand<R> command) {
        Map<RosterId, Integer> keys = ids.stream().collect(Collectors.toMap(id -> id, RosterId::key));
        Map<RosterId, R> answers = askAll(keys, (id, key) -> rosters(id.kind()).submit(key, command));
        answers.values().removeIf(Objects::isNull);
        return answers;
    }

    /** Sends all questions before it waits for the first answer. */
    static <K, V, R extends @Nullable Object> Map<K, R> askAll(
            Map<K, V> subjects, BiFunction<K, V, CompletionStage<R>> question) {
        Map<K, CompletionStage<R>> pending = new HashMap<>();
        subjects.forEach((key, value) -> pending.put(key, question.apply(key, value)));
        Map<K, R> answers = new HashMap<>();
        pending.forEach((key, answer) -> answers.put(
                key,
                answer.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join()));
        return answers;
    }

    private Rosters rosters(String kind) {
        return Objects.requireNonNull(kinds.get(kind));
    }
}
