package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.superhero.Career;
import dev.dispatch.center.superhero.HeroEvent;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRandom;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Gatherers;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/** Enlists one chunk of a batch in each turn. A batch that is over stays for a minute, to answer repeated requests. */
@Component
@Kind("batches")
record BatchWorker(
        Workers<Superhero> heroes, WorkerInstances instances, InstantSource clock, ApplicationEventPublisher events)
        implements Worker<Batch> {

    private static final Duration KEPT = Duration.ofMinutes(1);

    /** The heroes of a chunk take their turns together, so a larger one would make those turns late. */
    private static final int CHUNK_SIZE = 5_000;

    /** Concurrent lookups share their round trips. */
    private static final int CONCURRENT_LOOKUPS = 250;

    @Override
    public Batch turn(Batch batch, Turn turn) {
        if (batch.isOver()) {
            turn.finish();
            return batch;
        }
        Map<String, Superhero> chunk = nextChunk(batch);
        Batch next;
        try {
            next = batch.afterChunk(chunk.size(), enlist(chunk), clock.instant());
        } catch (InsufficientMemoryException e) {
            return batch.with(clock.instant(), e.getMessage());
        }
        if (next.isOver()) {
            events.publishEvent(new HeroEvent.BatchEnlisted(next.count(), instances.ownName()));
        } else {
            turn.next(Duration.ZERO);
        }
        return next;
    }

    @Override
    public Schedule schedule(Batch batch) {
        return batch.isOver() ? Schedule.at(batch.touchedAt().plus(KEPT)) : Schedule.once();
    }

    /** Each attempt of a turn gets the same names, and the same seed for each name. */
    private Map<String, Superhero> nextChunk(Batch batch) {
        long seed = batch.seed() + batch.chunks();
        HeroNameGenerator generator = new HeroNameGenerator(seed);
        int size = Math.min(CHUNK_SIZE, batch.count() - batch.enlisted());
        long now = clock.millis();
        Map<String, Superhero> chunk = new HashMap<>();
        for (String name : batch.isNumbered() ? generator.numbered(size) : generator.plain(size)) {
            chunk.put(
                    name, Superhero.newcomer(Career.begin(TurnRandom.seed(name, seed), heroes.instanceOf(name), now)));
        }
        return chunk;
    }

    /** Returns how many heroes of a chunk are enlisted, also by an attempt that has failed afterwards. */
    private int enlist(Map<String, Superhero> chunk) {
        long added = heroes.enlist(chunk);
        if (added == chunk.size()) {
            return chunk.size();
        }
        long found = chunk.entrySet().stream()
                .gather(Gatherers.mapConcurrent(CONCURRENT_LOOKUPS, own -> isEnlisted(own.getKey(), own.getValue())))
                .filter(Boolean::booleanValue)
                .count();
        return (int) Math.max(added, found); // some may have fallen already
    }

    /** The seed tells a hero of an earlier attempt from a stranger with the same name. */
    private boolean isEnlisted(String name, Superhero own) {
        return heroes.find(name)
                .filter(hero -> hero.state().career().seed() == own.career().seed())
                .isPresent();
    }
}
