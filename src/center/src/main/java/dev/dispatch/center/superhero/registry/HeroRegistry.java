package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.superhero.Career;
import dev.dispatch.center.superhero.HeroCount;
import dev.dispatch.center.superhero.HeroEvent;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRandom;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.worker.Ended;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.WorkerPage;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/**
 * Enlists, finds and terminates heroes, from any center. In the article, this is Horde's registry.
 *
 * <p>It takes names as people type them, and normalizes them. {@link Workers} states the guarantees and the exceptions.
 */
@Component
public class HeroRegistry {
    /** The longest name, in code points. */
    public static final int MAX_NAME = 64;

    private final Workers<Superhero> heroes;
    private final TurnRules rules;
    private final WorkerInstances instances;
    private final InstantSource clock;
    private final ApplicationEventPublisher events;
    private final HeroNameGenerator names = new HeroNameGenerator(new SecureRandom().nextLong());

    HeroRegistry(
            Workers<Superhero> heroes,
            TurnRules rules,
            WorkerInstances instances,
            InstantSource clock,
            ApplicationEventPublisher events) {
        this.heroes = heroes;
        this.rules = rules;
        this.instances = instances;
        this.clock = clock;
        this.events = events;
    }

    /**
     * Enlists a hero.
     *
     * @throws NameTakenException if a hero of that name is alive
     * @throws IllegalArgumentException if the name is invalid
     */
    public Status<Superhero> enlist(String typed) {
        String name = Workers.normalize(typed);
        try {
            return enlistIfFree(name).orElseThrow(() -> new NameTakenException(name));
        } catch (IllegalArgumentException e) {
            // The library adds the name and the kind to the reason, but a form already shows the name
            throw e.getCause() instanceof IllegalArgumentException reason ? reason : e;
        }
    }

    /** Enlists a hero with a generated name. */
    public Status<Superhero> enlist() {
        return names.withFree(this::enlistIfFree);
    }

    private Optional<Status<Superhero>> enlistIfFree(String name) {
        long now = clock.millis();
        String city = heroes.instanceOf(name);
        Superhero hero = Superhero.newcomer(Career.begin(TurnRandom.seed(name, now), city, now));
        if (!heroes.enlist(name, hero)) {
            return Optional.empty();
        }
        events.publishEvent(new HeroEvent.Enlisted(name, city));
        return Optional.of(new Status<>(name, hero, city, rules.firstTurnOf(hero), false, null));
    }

    /** Finds a living hero. */
    public Optional<Status<Superhero>> find(String name) {
        return heroes.find(Workers.normalize(name));
    }

    /** Finds how the latest hero of a name has ended. */
    public Optional<Ended<Superhero>> findEnded(String name) {
        return heroes.findEnded(Workers.normalize(name));
    }

    /** Returns a page of the heroes that a query finds. Pages are counted from 0. */
    public WorkerPage<Superhero> page(WorkerQuery query, int number, int size) {
        return heroes.page(query, number, size);
    }

    /** Counts the living heroes of the cluster. */
    public long count() {
        return new HeroCount(heroes.countByInstance()).total();
    }

    /** Terminates a hero for good, and returns whether there was one. */
    public boolean terminate(String typed) {
        String name = Workers.normalize(typed);
        boolean existed = heroes.terminate(name);
        if (existed) {
            events.publishEvent(new HeroEvent.Terminated(name, heroes.instanceOf(name)));
        }
        return existed;
    }

    /** Terminates the heroes that a query finds for good, and returns how many there were. */
    public int terminateAll(WorkerQuery query) {
        int terminated = Math.toIntExact(heroes.terminateAll(query));
        if (terminated > 0) {
            events.publishEvent(new HeroEvent.BatchTerminated(terminated, instances.ownName()));
        }
        return terminated;
    }
}
