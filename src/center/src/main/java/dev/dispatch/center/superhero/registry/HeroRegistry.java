package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.settings.CountFormat;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.registry.HeapCapacity;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.registry.WorkerPage;
import dev.dispatch.grid.registry.WorkerPager;
import dev.dispatch.grid.roster.WorkerLookupResult;
import dev.dispatch.grid.roster.WorkerName;
import dev.dispatch.grid.roster.WorkerOrder;
import dev.dispatch.grid.roster.WorkerQuery;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.WorkersUnavailableException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/**
 * All workers of the cluster, from any center. A command returns once the owner and its backups have executed it. A
 * call to other centers that is not answered within ten seconds throws {@link WorkersUnavailableException}. Commands
 * also throw it while there are too few centers.
 *
 * <p>A split brain has these corner cases:
 *
 * <ul>
 *   <li>A hero that has ended on one side is gone after the merge only if that side still has its tombstone. A
 *       tombstone lasts one hour, or less if over 1.7 million heroes end in that time.
 *   <li>If two centers cannot reach each other, but both reach a third, one of the two leaves within 15 s, and rejoins
 *       later. Commands can get 503 meanwhile.
 *   <li>During a split or a freeze, an undo can fail, and the hero is terminated anyway.
 *   <li>If all centers of the smaller side stop before the merge, only their saved changes survive. These changes
 *       appear after the next full stop.
 *   <li>A center of the smaller side exits if its city is taken, or if a shared setting differs.
 *   <li>If the store was down during the split, avoid a full stop until the merged heroes are saved.
 * </ul>
 *
 * <p>A termination that can still be undone is not done yet, so its heroes can live on after a full stop.
 *
 * <p>A request that searches all heroes takes longer as their number grows, and has a timeout of 10 s.
 */
@Component
public class HeroRegistry {
    /** Up to this number, the workers of a termination are reported one by one. */
    private static final int MAX_SINGLE_EVENTS = 3;

    /** One copy of a hero: 149 to 161 bytes measured. */
    static final int BYTES_PER_COPY = 165;

    private final Rosters rosters;
    private final HeroRosterClient client;
    private final WorkerPager pager;
    private final HeapCapacity capacity;
    private final TurnRules rules;
    private final InstantSource clock;
    private final ApplicationEventPublisher events;

    HeroRegistry(
            Rosters rosters,
            HeroRosterClient client,
            HeapCapacity capacity,
            TurnRules rules,
            InstantSource clusterClock,
            ApplicationEventPublisher events) {
        this.rosters = rosters;
        this.client = client;
        this.pager = new WorkerPager(rosters, client, Superhero.SORT_KEYS);
        this.capacity = capacity;
        this.rules = rules;
        this.clock = clusterClock;
        this.events = events;
    }

    /** Enlists a worker; empty if one of that name is alive. */
    public Optional<LocatedWorker> enlist(WorkerName name) {
        int key = rosters.key(name.value());
        HeroCommand.EnlistOne command =
                new HeroCommand.EnlistOne(UUID.randomUUID(), name.value(), clock.millis(), rules);
        WorkerSnapshot enlisted = client.execute(key, command).worker();
        if (enlisted == null) {
            return Optional.empty();
        }
        LocatedWorker worker = rosters.locate(enlisted);
        events.publishEvent(new HeroEvent.Enlisted(name.value(), worker.instance()));
        return Optional.of(worker);
    }

    /**
     * Throws an exception if so many new workers would probably not fit into the memory of the cluster.
     *
     * @throws InsufficientMemoryException with the number that would fit
     */
    void requireMemory(int workers) {
        long free = capacity.bytes() / BYTES_PER_COPY - count();
        if (workers > free) {
            throw new InsufficientMemoryException(String.format(
                    Locale.ENGLISH,
                    "%s do not fit into the heaps of the centers; %,d more would fit",
                    CountFormat.superheroes(workers),
                    Math.max(0, free)));
        }
    }

    /**
     * Keeps the answers to these commands for as long as if they were executed now, and returns how many workers they
     * have enlisted.
     */
    int renew(List<UUID> commands) {
        HeroCommand.RenewBatch renew = new HeroCommand.RenewBatch(commands, clock.millis());
        return client.change(rosters.all().stream().collect(Collectors.toMap(key -> key, key -> renew)));
    }

    /**
     * Enlists workers whose names are free, and returns how many. A repeated command changes nothing and returns the
     * same.
     */
    public int enlist(UUID command, List<String> names) {
        long now = clock.millis();
        Map<Integer, HeroCommand.Enlist> commands = new HashMap<>();
        names.stream()
                .collect(Collectors.groupingBy(rosters::key))
                .forEach((key, part) -> commands.put(key, new HeroCommand.Enlist(command, part, now, rules)));
        return client.change(commands);
    }

    /** Terminates a worker for good, and returns whether there was one. */
    public boolean terminate(String name) {
        // One of two spellings at most: a repeated call must not terminate the other worker
        String known = WorkerName.spellings(name)
                .reduce((given, spaced) -> lookUp(given).equals(WorkerLookupResult.UNKNOWN) ? spaced : given)
                .orElseThrow();
        return terminate(WorkerSelection.named(List.of(known))) > 0;
    }

    /** Terminates the selected workers for good, and returns how many there were. */
    public int terminate(WorkerSelection selection) {
        int terminated = terminate(UUID.randomUUID(), selection);
        publishTermination(selection, terminated);
        return terminated;
    }

    /** Terminates without an event. A repeated command changes nothing and returns the same. */
    int terminate(UUID command, WorkerSelection selection) {
        return client.terminate(command, selection, clock.millis());
    }

    void publishTermination(WorkerSelection selection, int terminated) {
        List<String> selected = selection.names();
        if (selected.size() == terminated && terminated <= MAX_SINGLE_EVENTS) {
            selected.forEach(
                    name -> events.publishEvent(new HeroEvent.Terminated(name, rosters.ownerName(rosters.key(name)))));
        } else if (terminated > 0) {
            events.publishEvent(new HeroEvent.BatchTerminated(terminated, rosters.localInstanceName()));
        }
    }

    WorkerSelection.Count count(WorkerSelection selection) {
        return client.count(selection);
    }

    public Optional<LocatedWorker> find(String name) {
        return WorkerName.spellings(name)
                .flatMap(each -> Stream.ofNullable(lookUp(each).worker()))
                .findFirst()
                .map(rosters::locate);
    }

    /**
     * Looks up the living worker of exactly this name, or else its latest tombstone, in one round trip. Ends are kept
     * for one hour.
     */
    public WorkerLookupResult lookUp(String name) {
        return client.lookUp(WorkerName.normalize(name));
    }

    /** Says where a worker lives, as far as this center knows. A local read. */
    public LocatedWorker locate(WorkerSnapshot worker) {
        return rosters.locate(worker);
    }

    /** The number of living workers. */
    public long count() {
        return client
                .query(
                        rosters.all(),
                        new RosterQuery.Sweep(client.instances().self().id()))
                .values()
                .stream()
                .mapToLong(RosterQuery.SweepReport::workers)
                .sum();
    }

    /**
     * A page of the workers whose names contain {@code search}, case-insensitive; of all workers if it is empty. Pages
     * are counted from 0 and have a size of at least 1.
     */
    public WorkerPage page(String search, WorkerOrder order, boolean descending, int page, int size) {
        return pager.page(new WorkerQuery(search, order, descending, null), page, size);
    }
}
