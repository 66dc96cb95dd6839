package dev.dispatch.center.store;

import dev.dispatch.center.superhero.registry.HeroCommand;
import dev.dispatch.center.superhero.roster.HeroRoster;
import dev.dispatch.center.superhero.roster.UnsavedChanges;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.roster.RosterId;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.grid.sql.Database;
import dev.dispatch.grid.store.LostRowCheck;
import dev.dispatch.grid.store.ServedRosters;
import dev.dispatch.grid.store.StoreLoop;
import dev.dispatch.grid.store.StoreTable.Row;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Saves the rosters of a {@link WriteBehindLoop}. The changes of several rosters share a transaction. Not thread-safe.
 */
final class WriteBehindRosters {
    private static final long RETRY_MILLIS = 60_000;

    /** Bounds the memory if the store rejects the ends of all workers. */
    private static final int MAX_REJECTED_ENDS = 100_000;

    private record Name(RosterId roster, String worker) {}

    private final HeroTable table;
    private final Rosters rosters;
    private final LostRowCheck lostRows;
    private final InstantSource clock;
    private final Runnable progress;

    /** The living and ended workers that the store rejects. */
    private final Map<Name, WorkerSnapshot> rejected = new HashMap<>();

    private long retriedAt;

    /** Rosters that need a full save because of the store, such as after it has lost rows. */
    private final Set<RosterId> pendingFullSaves = new HashSet<>();

    /** Rosters are saved round-robin. The next batch begins after this roster. */
    private RosterId cursor = new RosterId(HeroDatabase.KIND, -1);

    /** Calls {@code progress} after each batch. */
    WriteBehindRosters(
            HeroTable table, Rosters rosters, LostRowCheck lostRows, InstantSource clock, Runnable progress) {
        this.table = table;
        this.rosters = rosters;
        this.lostRows = lostRows;
        this.clock = clock;
        this.progress = progress;
    }

    void requireFullSave(Set<RosterId> ids) {
        pendingFullSaves.addAll(ids);
    }

    boolean hasPendingFullSaves() {
        return !pendingFullSaves.isEmpty();
    }

    /** Up to {@code limit} unsaved changes of each roster. Rosters that are not loaded have no answer. */
    Map<RosterId, UnsavedChanges> findUnsaved(Collection<RosterId> ids, int limit) {
        Map<RosterId, UnsavedChanges> unsaved = new HashMap<>();
        if (!ids.isEmpty()) {
            Set<Integer> keys = ids.stream().map(RosterId::key).collect(Collectors.toSet());
            await(rosters.submit(keys, new HeroCommand.FindUnsaved(limit)))
                    .forEach((key, changes) -> unsaved.put(new RosterId(HeroDatabase.KIND, key), changes));
        }
        return unsaved;
    }

    /** Forgets the rosters that have moved away, and returns how many workers of the others the store rejects. */
    int retain(Set<RosterId> own) {
        pendingFullSaves.retainAll(own);
        rejected.keySet().removeIf(name -> !own.contains(name.roster()));
        return rejected.size();
    }

    /**
     * Saves the next part of the {@code reported} changes, in batches. It returns between two batches if {@code isLate}
     * says so.
     *
     * @return whether to call again at once. False if no roster has recorded its save, because the next call would only
     *     repeat it
     */
    boolean saveNext(Map<RosterId, UnsavedChanges> reported, BooleanSupplier isLate) {
        for (RosterId id : new TreeSet<>(reported.keySet())) {
            if (pendingFullSaves.contains(id)
                    || Objects.requireNonNull(reported.get(id)).incomplete()) {
                saveFully(id);
            }
        }
        boolean isRecorded = false;
        boolean hasMore = false;
        for (Iterator<List<RosterId>> batches = batches(reported).iterator(); batches.hasNext(); ) {
            List<RosterId> batch = batches.next();
            Map<RosterId, UnsavedChanges> changes = findUnsaved(batch, table.batchSize());
            writeChanges(changes);
            Map<RosterId, Boolean> recorded = askAll(changes, (id, saved) -> markSaved(id, saved, false));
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

    /**
     * Saves all listed changes of the {@code reported} rosters, which other centers may own. Only its home can record
     * the save of a roster, so the home may save these changes again.
     */
    void saveWithoutRecording(Map<RosterId, UnsavedChanges> reported) {
        Map<RosterId, Long> changed = new TreeMap<>();
        reported.forEach((id, changes) -> changed.put(id, changes.waiting()));
        for (List<RosterId> batch : ServedRosters.batches(changed, table.batchSize())) {
            writeChanges(findUnsaved(batch, Integer.MAX_VALUE));
        }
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
     * Groups the rosters that list all their changes. A group has the changes for one statement, or is a single roster.
     */
    private List<List<RosterId>> batches(Map<RosterId, UnsavedChanges> reported) {
        Map<RosterId, Long> changed = new TreeMap<>(
                Comparator.comparing((RosterId id) -> id.compareTo(cursor) <= 0).thenComparing(id -> id));
        reported.forEach((id, changes) -> {
            if (changes.waiting() > 0 && !changes.incomplete()) {
                changed.put(id, changes.waiting());
            }
        });
        return ServedRosters.batches(changed, table.batchSize());
    }

    /** Saves all workers of a roster, whether they have changed or not. */
    private void saveFully(RosterId id) {
        long copiedAt = clock.millis();
        if (!(rosters.copy(id.key()) instanceof HeroRoster copy)) {
            return;
        }
        UnsavedChanges listed = copy.unsaved(Integer.MAX_VALUE);
        List<WorkerSnapshot> living = copy.living();
        write(Map.of(
                id, Stream.concat(living.stream(), listed.workers().stream()).toList()));
        if (listed.overflowed()) { // the log has forgotten which workers ended
            Map<String, Long> enlistedAt =
                    living.stream().collect(Collectors.toMap(WorkerSnapshot::name, WorkerSnapshot::enlistedAt));
            rejected.keySet().removeIf(name -> name.roster().equals(id) && !enlistedAt.containsKey(name.worker()));
            table.endMissing(id, enlistedAt, copiedAt);
        }
        await(markSaved(id, listed, listed.incomplete()));
        pendingFullSaves.remove(id);
    }

    private void writeChanges(Map<RosterId, UnsavedChanges> changes) {
        Map<RosterId, List<WorkerSnapshot>> workers = new HashMap<>();
        changes.forEach((id, unsaved) -> workers.put(id, unsaved.workers()));
        workers.values().removeIf(List::isEmpty);
        write(workers);
    }

    private void write(Map<RosterId, List<WorkerSnapshot>> workers) {
        // The backups must have the changes before the store does, because a saved end or enlistment cannot be undone.
        // This empty command reaches the backups after the changes, so its answer confirms them
        askAll(
                workers,
                (id, unused) -> submit(id, new HeroCommand.MarkSaved(rosters.localInstanceId(), 0, false, false)));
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

        boolean isKept = worker.isAlive() || rejected.size() < MAX_REJECTED_ENDS;
        if ((isKept ? rejected.put(name, worker) : rejected.remove(name)) == null) {
            StoreLoop.logRejection(table, row, reason);
        }
        return name;
    }

    private CompletionStage<Boolean> markSaved(RosterId id, UnsavedChanges saved, boolean all) {
        boolean hasRejections = !rejected.isEmpty()
                && saved.workers().stream().anyMatch(worker -> rejected.containsKey(new Name(id, worker.name())));
        return submit(id, new HeroCommand.MarkSaved(rosters.localInstanceId(), saved.upTo(), all, hasRejections));
    }

    private CompletionStage<Boolean> submit(RosterId id, HeroCommand.MarkSaved command) {
        return rosters.submit(id.key(), command).thenApply(Boolean.TRUE::equals);
    }

    /** Sends all questions before it waits for the first answer. */
    private static <K, V, R extends @Nullable Object> Map<K, R> askAll(
            Map<K, V> subjects, BiFunction<K, V, CompletionStage<R>> question) {
        Map<K, CompletionStage<R>> pending = new HashMap<>();
        subjects.forEach((key, value) -> pending.put(key, question.apply(key, value)));
        Map<K, R> answers = new HashMap<>();
        pending.forEach((key, answer) -> answers.put(key, await(answer)));
        return answers;
    }

    static <R extends @Nullable Object> R await(CompletionStage<R> answer) {
        return answer.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
    }
}
