package dev.dispatch.engine.store;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import java.util.ArrayList;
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
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads and saves the rosters of all kinds together. Round trips to the database and to other instances grow with the number of rows, not
 * with that of rosters. Not thread-safe.
 */
public final class WorkerRosters {
    private final Map<String, Rosters> kinds;
    private final WorkerTable table;
    private final Runnable progress;

    /** Calls {@code progress} after each batch. */
    WorkerRosters(Map<String, Rosters> kinds, WorkerTable table, Runnable progress) {
        this.kinds = kinds;
        this.table = table;
        this.progress = progress;
    }

    boolean hasKind(String kind) {
        return kinds.containsKey(kind);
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
    Map<RosterId, UnsavedChanges> findUnsaved(Set<RosterId> ids, int limit) {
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
        table.load(ids, System.currentTimeMillis(), loaded -> {
            List<CompletionStage<Boolean>> answers = new ArrayList<>();
            loaded.forEach((id, roster) -> answers.add(rosters(id.kind()).load(id.key(), roster)));
            answers.forEach(WorkerRosters::await);
            progress.run();
            return !isCancelled.getAsBoolean();
        });
    }

    /** Saves the next changes of own rosters, which have reported these, and returns whether more can follow at once. */
    boolean saveNext(Map<RosterId, UnsavedChanges> reported) {
        saveCopies(incomplete(reported), true);
        boolean hasMore = false;
        for (Set<RosterId> batch : batches(reported)) {
            Map<RosterId, UnsavedChanges> changes = findUnsaved(batch, table.batchSize());
            write(changes);
            hasMore |= markSaved(changes, false);
        }
        return hasMore;
    }

    /**
     * Saves all that the store lacks of own rosters. Also saves what this instance may have changed at others: those that stop at the same
     * time may have saved their rest already.
     */
    void saveRest() {
        saveCopies(own(), true);
        Map<RosterId, UnsavedChanges> reported = findUnsaved(ids(Rosters::all), 0);
        for (Set<RosterId> batch : batches(reported)) {
            write(findUnsaved(batch, Integer.MAX_VALUE));
        }
        saveCopies(incomplete(reported), false);
    }

    private static Set<RosterId> incomplete(Map<RosterId, UnsavedChanges> reported) {
        return reported.entrySet().stream()
                .filter(roster -> roster.getValue().incomplete())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Groups the rosters that list all their changes. A group has the changes for one statement, or is a single roster. */
    private List<Set<RosterId>> batches(Map<RosterId, UnsavedChanges> reported) {
        List<Set<RosterId>> batches = new ArrayList<>();
        long rows = 0;
        for (Map.Entry<RosterId, UnsavedChanges> roster : new TreeMap<>(reported).entrySet()) {
            long waiting = roster.getValue().waiting();
            if (waiting > 0 && !roster.getValue().incomplete()) {
                if (batches.isEmpty() || rows + waiting > table.batchSize()) {
                    batches.add(new HashSet<>());
                    rows = 0;
                }
                batches.get(batches.size() - 1).add(roster.getKey());
                rows += waiting;
            }
        }
        return batches;
    }

    /** Saves all that the store may lack of rosters, also turns that they do not list. */
    private void saveCopies(Set<RosterId> ids, boolean areOwn) {
        Iterator<RosterId> rest = new TreeSet<>(ids).iterator();
        while (rest.hasNext()) {
            long now = System.currentTimeMillis();
            Map<RosterId, UnsavedChanges> batch = new HashMap<>();
            for (int rows = 0; rest.hasNext() && rows < table.batchSize(); ) {
                RosterId id = rest.next();
                Roster roster = rosters(id.kind()).copy(id.key());
                if (roster != null) {
                    UnsavedChanges changes = withUnlisted(roster, now);
                    batch.put(id, changes);
                    rows += changes.workers().size();
                }
            }
            write(batch);
            // Of another instance's roster, a worker that the copy lacks may be a new one that its owner has just saved
            if (areOwn) {
                endMissing(batch, now);
                markSaved(batch, true);
            }
        }
    }

    /** All changes of a roster, after the living workers that may have unlisted ones. */
    private static UnsavedChanges withUnlisted(Roster roster, long now) {
        UnsavedChanges listed = roster.unsaved(Integer.MAX_VALUE);
        Stream<WorkerSnapshot> unlisted = roster.living().stream()
                .filter(worker ->
                        listed.incomplete() || worker.nextTurnAt() <= now + 2 * WorkerRoster.MERGED_TURNS_MILLIS);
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
                Set<String> living = copy.workers().stream()
                        .filter(WorkerSnapshot::lives)
                        .map(WorkerSnapshot::name)
                        .collect(Collectors.toSet());
                table.endMissing(id, living, copiedAt);
            }
        });
    }

    private void write(Map<RosterId, UnsavedChanges> batch) {
        Map<RosterId, List<WorkerSnapshot>> workers = new HashMap<>();
        List<CompletionStage<@Nullable Boolean>> backups = new ArrayList<>();
        batch.forEach((id, changes) -> {
            workers.put(id, changes.workers());
            // No crash may take back what is saved: an end is final, and a row ignores a namesake with an earlier time.
            // A command that changes nothing reaches the backups after the changes
            if (!changes.workers().isEmpty()) {
                backups.add(rosters(id.kind()).markSaved(id.key(), 0, false));
            }
        });
        backups.forEach(WorkerRosters::await);
        table.save(workers);
        progress.run();
    }

    /** Returns whether a roster has recorded it, and has more changes. */
    private boolean markSaved(Map<RosterId, UnsavedChanges> saved, boolean areCopies) {
        Map<RosterId, CompletionStage<@Nullable Boolean>> answers = new HashMap<>();
        saved.forEach((id, changes) -> answers.put(
                id, rosters(id.kind()).markSaved(id.key(), changes.upTo(), areCopies && changes.incomplete())));
        boolean hasMore = false;
        for (Map.Entry<RosterId, UnsavedChanges> roster : saved.entrySet()) {
            Boolean isRecorded = await(Objects.requireNonNull(answers.get(roster.getKey())));
            hasMore |= Boolean.TRUE.equals(isRecorded)
                    && roster.getValue().upTo() < roster.getValue().end();
        }
        return hasMore;
    }

    public static <T extends @Nullable Object> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
    }

    private Rosters rosters(String kind) {
        return Objects.requireNonNull(kinds.get(kind));
    }
}
