package dev.dispatch.center.store;

import static dev.dispatch.engine.store.WorkerRosters.await;

import dev.dispatch.center.registry.HeroEvent;
import dev.dispatch.center.replay.Kind;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.Roster.UnsavedChanges;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.store.StoreConfiguration;
import dev.dispatch.engine.store.StoreException;
import dev.dispatch.engine.store.StoreFile;
import dev.dispatch.engine.store.StoreStatus;
import dev.dispatch.engine.store.WorkerRosters;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/**
 * Loads this center's rosters from the store before they take commands, and saves their changes. After a crash, some
 * saves are repeated, which is harmless. Not thread-safe.
 */
@Component
class RosterStore {
    /** Rosters with no more changes than this are saved together. */
    private static final int FEW_CHANGES = 200;

    /** Bounds the memory of one save to some 4 MB. */
    private static final int MAX_CHANGES = 20_000;

    /** Heroes are saved again after the time of so many turns. A cold start replays the turns since then. */
    private static final int TURNS_BETWEEN_REFRESHES = 1_000;

    private static final long RETRY_MILLIS = 60_000;

    /** Long before any refresh. */
    private static final long NEVER = Long.MIN_VALUE / 2;

    private static final Logger log = LoggerFactory.getLogger(RosterStore.class);

    private final Rosters rosters;
    private final ClusterRun run;
    private final StoreFile file;
    private final InstantSource clock;
    private final boolean resumes;
    private final HeroDatabase database;
    private final StoreStatus status;
    private final ApplicationEventPublisher events;
    private final Kind<?> kind;
    private final long refreshMillis;
    private long refreshedAt;

    /** Living heroes that the store rejects, by name. */
    private final Map<String, WorkerSnapshot> rejected = new HashMap<>();

    private long retriedAt;

    /** A hero of the last save, or another one that the store had, with its roster. */
    private Map.@Nullable Entry<Integer, WorkerSnapshot> latest;

    /** The latest hero at the last heartbeat. If the store lacks it, others are lost as well; later saves cannot hide that. */
    private Map.@Nullable Entry<Integer, WorkerSnapshot> witness;

    private int restored;

    RosterStore(
            Rosters rosters,
            ClusterRun run,
            StoreFile file,
            Kind<?> kind,
            InstantSource clusterClock,
            CenterProperties properties,
            HeroDatabase database,
            StoreStatus status,
            ApplicationEventPublisher events) {
        this.rosters = rosters;
        this.run = run;
        this.file = file;
        this.clock = clusterClock;
        this.resumes = properties.store().afterOutage() == CenterProperties.AfterOutage.RESUME;
        this.database = database;
        this.kind = kind;
        this.refreshMillis = TURNS_BETWEEN_REFRESHES * kind.turnInterval().toMillis();
        this.refreshedAt = clusterClock.millis();
        this.status = status;
        this.events = events;
    }

    /**
     * Loads missing rosters, and saves the next changes of the others. May wait for the store.
     *
     * @return whether there is more to save
     */
    boolean loadAndSave() {
        Set<Integer> own = rosters.own();
        Map<Integer, UnsavedChanges> unsaved = await(rosters.findUnsaved(own, FEW_CHANGES));
        rejected.keySet().removeIf(name -> !own.contains(rosters.key(name)));
        status.report(unsaved, rejected.size(), System.nanoTime());
        if (run.heartbeat() && hasLostWitness(own)) {
            log.warn("{} has lost superheroes; saving all again", database.place);
            refreshedAt = NEVER;
        }
        if (file.isIncomplete()) {
            refreshedAt = NEVER;
        }
        run.announce();
        Set<Integer> missing = new HashSet<>(own);
        missing.removeAll(unsaved.keySet());
        load(missing);
        refresh(unsaved.keySet());
        boolean recorded = save(selectNext(unsaved));
        status.succeeded();
        // If nothing was recorded, such as with too few centers, the next attempt would save the same
        return recorded && unsaved.values().stream().anyMatch(changes -> changes.upTo() < changes.end());
    }

    /** Whether heroes that were saved are missing in the store, as far as this center knows. */
    boolean isIncomplete() {
        return refreshedAt == NEVER || file.isIncomplete();
    }

    /**
     * Selects all rosters with few changes, and the one with the most. The latter is saved at once, because neighboring rows share pages of
     * the table: each page is written once.
     */
    private Map<Integer, UnsavedChanges> selectNext(Map<Integer, UnsavedChanges> unsaved) {
        Map<Integer, UnsavedChanges> selected = new HashMap<>(unsaved);
        selected.values().removeIf(changes -> changes.upTo() < changes.end());
        unsaved.entrySet().stream()
                .filter(roster -> !selected.containsKey(roster.getKey()))
                .max(Comparator.comparing(roster -> roster.getValue().waiting()))
                .map(longest -> await(rosters.findUnsaved(Set.of(longest.getKey()), MAX_CHANGES)))
                .ifPresent(selected::putAll);
        return selected;
    }

    void load(Set<Integer> keys) {
        if (keys.isEmpty()) {
            return;
        }
        long start = System.nanoTime();
        // More threads than connections would only wait for a connection, and could time out
        ExecutorService threads = Executors.newFixedThreadPool(
                Math.min(Runtime.getRuntime().availableProcessors(), StoreConfiguration.MAX_CONNECTIONS));
        try {
            List<CompletableFuture<Integer>> loads = keys.stream()
                    .map(key -> CompletableFuture.supplyAsync(() -> load(key), threads))
                    .toList();
            loads.forEach(load -> restored += load.join());
        } catch (CompletionException e) {
            if (e.getCause() instanceof StoreException failure) {
                throw failure;
            }
            throw e;
        } finally {
            threads.shutdown();
        }
        if (restored > 0) {
            String place = database.place;
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            log.info("Restored {} from {} in {} ms", kind.count(restored), place, took.toMillis());
            events.publishEvent(new HeroEvent.Restored(restored, place, took, rosters.ownCity()));
            restored = 0;
        }
    }

    /** Returns the number of restored heroes. */
    int load(int key) {
        Roster roster = database.load(key, clock.millis(), resumes);
        int heroes = roster.size();
        return await(rosters.load(key, roster)) ? heroes : 0;
    }

    /** Returns whether a roster has recorded that its changes are saved. */
    private boolean save(Map<Integer, UnsavedChanges> unsaved) {
        boolean recorded = false;
        Map<Integer, List<WorkerSnapshot>> heroes = new HashMap<>();
        Map<Integer, Long> positions = new HashMap<>();
        for (Map.Entry<Integer, UnsavedChanges> roster : unsaved.entrySet()) {
            UnsavedChanges changes = roster.getValue();
            if (changes.incomplete()) {
                recorded |= saveWhole(roster.getKey());
            } else if (changes.upTo() > changes.from()) {
                heroes.put(roster.getKey(), changes.workers());
                positions.put(roster.getKey(), changes.upTo());
            }
        }
        write(heroes);
        List<CompletionStage<@Nullable Boolean>> answers = new ArrayList<>();
        positions.forEach((key, position) -> answers.add(rosters.markSaved(key, position, false)));
        for (CompletionStage<@Nullable Boolean> answer : answers) {
            recorded |= Boolean.TRUE.equals(await(answer));
        }
        return recorded;
    }

    /**
     * Whether the store lacks what it had: somebody deleted it or restored an older copy, or a replica that was behind has taken over.
     */
    private boolean hasLostWitness(Set<Integer> own) {
        Map.Entry<Integer, WorkerSnapshot> saved = witness;
        if (saved == null || !own.contains(saved.getKey())) {
            if (latest == null || !own.contains(latest.getKey())) {
                // This center has saved nothing yet. Looks into another roster each second, as some are empty
                own.stream()
                        .skip(clock.millis() / 1_000 % Math.max(1, own.size()))
                        .findFirst()
                        .ifPresent(this::findSaved);
            }
            witness = latest;
            return false;
        }
        WorkerSnapshot hero = saved.getValue();
        boolean present = database.find(saved.getKey(), hero.name())
                .filter(row -> !row.yieldsTo(hero) || row.equals(hero))
                .isPresent();
        // The row of a hero that ended long ago may be deleted
        boolean mayBeGone = !hero.lives() && clock.millis() - hero.endedAt() > ClusterRun.MIN_RETENTION.toMillis();
        latest = present ? latest : null;
        witness = latest;
        return !present && !mayBeGone;
    }

    private void findSaved(int key) {
        Roster roster = rosters.copy(key);
        if (roster != null && roster.size() > 0) {
            database.find(key, roster.living().get(0).name()).ifPresent(hero -> latest = Map.entry(key, hero));
        }
    }

    /**
     * Saves all living heroes of each roster once in the time of a thousand turns, at different times for most rosters. Rejected heroes are
     * tried again once a minute, because somebody may have mended the store.
     */
    private void refresh(Set<Integer> keys) {
        long now = clock.millis();
        for (int key : keys) {
            long delay = key * refreshMillis / rosters.all().size();
            if (Math.floorDiv(now - delay, refreshMillis) > Math.floorDiv(refreshedAt - delay, refreshMillis)) {
                Roster roster = rosters.copy(key);
                if (roster != null) {
                    write(Map.of(key, roster.living()));
                }
            }
        }
        refreshedAt = now;
        file.complete();
        if (now - retriedAt >= RETRY_MILLIS) {
            List<WorkerSnapshot> some =
                    rejected.values().stream().limit(HeroDatabase.MAX_REJECTED).toList();
            write(some.stream().collect(Collectors.groupingBy(hero -> rosters.key(hero.name()))));
            // The others follow at once if the store accepts these
            retriedAt = some.stream().anyMatch(hero -> rejected.containsKey(hero.name())) ? now : retriedAt;
        }
    }

    /**
     * Waits until the backups have all that was read from these rosters. Otherwise a crash of this center could take back a change whose
     * row cannot be replaced: an end is final, and a hero's row ignores a namesake that enlists at an earlier time.
     */
    private void awaitBackups(Set<Integer> keys) {
        // This command changes nothing, and reaches the backups after all earlier changes
        List<CompletionStage<@Nullable Boolean>> answers =
                keys.stream().map(key -> rosters.markSaved(key, 0, false)).toList();
        answers.forEach(WorkerRosters::await);
    }

    private void write(Map<Integer, List<WorkerSnapshot>> heroes) {
        awaitBackups(heroes.keySet());
        Set<String> known = Set.copyOf(rejected.keySet());
        Map<WorkerSnapshot, String> rejections = database.save(run.number(), heroes);
        heroes.values().forEach(saved -> saved.forEach(hero -> rejected.remove(hero.name())));
        rejections.forEach((hero, reason) -> {
            if (hero.lives()) {
                rejected.put(hero.name(), hero);
            }
            if (!known.contains(hero.name())) {
                String loss = hero.lives() ? "is lost" : "may live again";
                log.warn(
                        "{} rejects {}, which {} when all centers stop: {}", database.place, hero.name(), loss, reason);
            }
        });
        heroes.forEach((key, saved) -> saved.stream()
                .filter(hero -> !rejections.containsKey(hero))
                .findFirst()
                .ifPresent(hero -> latest = Map.entry(key, hero)));
    }

    /** Saves a roster whose changes were too many to list, or which was merged. Returns whether the roster has recorded that. */
    private boolean saveWhole(int key) {
        long copiedAt = clock.millis();
        Roster roster = rosters.copy(key);
        if (roster == null) {
            return false;
        }
        long position = roster.position();
        List<WorkerSnapshot> heroes = new ArrayList<>(roster.living());
        Map<String, Long> living =
                heroes.stream().collect(Collectors.toMap(WorkerSnapshot::name, WorkerSnapshot::enlistedAt));
        UnsavedChanges changes = roster.unsaved(Integer.MAX_VALUE);
        heroes.addAll(changes.workers()); // adds ends that are not saved yet; duplicates are harmless
        write(Map.of(key, heroes));
        // Their ends may be among the changes that were too many
        rejected.keySet().removeIf(name -> rosters.key(name) == key && !living.containsKey(name));
        if (changes.overflowed()) {
            database.endMissing(key, living, copiedAt, copiedAt);
        }
        return Boolean.TRUE.equals(await(rosters.markSaved(key, position, true)));
    }
}
