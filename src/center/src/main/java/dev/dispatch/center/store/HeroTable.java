package dev.dispatch.center.store;

import dev.dispatch.center.registry.HeroEvent;
import dev.dispatch.center.replay.Kind;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.store.Database;
import dev.dispatch.engine.store.RosterId;
import dev.dispatch.engine.store.Row;
import dev.dispatch.engine.store.StoreException;
import dev.dispatch.engine.store.StoreLoop;
import dev.dispatch.engine.store.StoreTable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/** The heroes and the runs of the cluster, as the {@link StoreLoop} sees them. */
@Component
class HeroTable implements StoreTable {
    /** Heroes are saved again after the time of so many turns. A cold start replays the turns since then. */
    private static final int TURNS_BETWEEN_REFRESHES = 1_000;

    /** Each needs a connection. */
    private static final int MAX_LOADERS = 4;

    private static final Logger log = LoggerFactory.getLogger(HeroTable.class);

    private final Rosters rosters;
    private final ClusterRun run;
    private final HeroDatabase database;
    private final Kind<?> kind;
    private final boolean resumes;
    private final ApplicationEventPublisher events;
    private final AtomicInteger restored = new AtomicInteger();
    private long refreshedAt;

    /** Is told why the store refuses this center. */
    volatile Consumer<StoreException> onRefusal = refusal -> {};

    HeroTable(
            Rosters rosters,
            ClusterRun run,
            HeroDatabase database,
            Kind<?> kind,
            InstantSource clusterClock,
            CenterProperties properties,
            ApplicationEventPublisher events) {
        this.rosters = rosters;
        this.run = run;
        this.database = database;
        this.kind = kind;
        this.resumes = properties.store().afterOutage() == CenterProperties.AfterOutage.RESUME;
        this.refreshedAt = clusterClock.millis();
        this.events = events;
    }

    @Override
    public Database database() {
        return database;
    }

    @Override
    public void open() {
        try {
            run.open();
        } catch (StoreException e) {
            if (e.isPermanent()) {
                onRefusal.accept(e);
            }
            throw e;
        }
    }

    /** Refreshes each roster once in the time of a thousand turns, at different times for most rosters. */
    @Override
    public Set<RosterId> maintain(Set<RosterId> loaded, long now) {
        run.heartbeat();
        run.announce(!loaded.isEmpty());
        long period = TURNS_BETWEEN_REFRESHES * kind.turnInterval().toMillis();
        Set<RosterId> due = new HashSet<>(loaded);
        due.removeIf(id -> {
            long delay = id.key() * period / rosters.all().size();
            return Math.floorDiv(now - delay, period) <= Math.floorDiv(refreshedAt - delay, period);
        });
        refreshedAt = now;
        return due;
    }

    @Override
    public boolean createsFile(Set<RosterId> own) {
        return run.isOldest();
    }

    @Override
    public boolean replaysTurns() {
        return true;
    }

    @Override
    public int batchSize() {
        return HeroDatabase.SAVE_SIZE;
    }

    @Override
    public void load(Set<RosterId> ids, long now, ToIntFunction<Map<RosterId, Roster>> receiver) {
        run.announce(true);
        long start = System.nanoTime();
        forEach(ids, id -> restored.addAndGet(receiver.applyAsInt(Map.of(id, database.load(id.key(), now, resumes)))));
        int heroes = restored.getAndSet(0);
        if (heroes > 0) {
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            log.info("Restored {} from {} in {} ms", kind.count(heroes), database.place, took.toMillis());
            events.publishEvent(new HeroEvent.Restored(heroes, database.place, took, rosters.ownCity()));
        }
    }

    /** Works in parallel, as a replay takes processor time. */
    void forEach(Set<RosterId> ids, Consumer<RosterId> action) {
        ExecutorService threads =
                Executors.newFixedThreadPool(Math.min(Runtime.getRuntime().availableProcessors(), MAX_LOADERS));
        try {
            ids.stream()
                    .map(id -> CompletableFuture.runAsync(() -> action.accept(id), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            threads.shutdownNow();
        }
    }

    @Override
    public Map<Row, String> save(Map<RosterId, List<WorkerSnapshot>> heroes) {
        return database.save(run.number(), heroes);
    }

    @Override
    public Optional<WorkerSnapshot> find(RosterId roster, String name) {
        return database.find(roster.key(), name);
    }

    @Override
    public void endMissing(RosterId roster, Map<String, Long> living, long now) {
        database.endMissing(roster.key(), living, now, now);
    }
}
