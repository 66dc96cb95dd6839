package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.settings.CountFormat;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.TurnRules;
import dev.dispatch.grid.registry.HeapCapacity;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.registry.RosterQuery;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.registry.SnapshotPage;
import dev.dispatch.grid.registry.WorkerPager;
import dev.dispatch.grid.roster.WorkerLookupResult;
import dev.dispatch.grid.roster.WorkerName;
import dev.dispatch.grid.roster.WorkerOrder;
import dev.dispatch.grid.roster.WorkerSearch;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.grid.roster.WorkerSnapshot;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/**
 * Enlists, finds and terminates heroes, from any center. In the article, this is Horde's registry.
 *
 * <p>There is no table of names. The hash of a name selects a roster, and the registry sends a command or a query to
 * the center that owns this roster. The roster executes one command at a time, so names are unique without a lock.
 *
 * <p>A change returns once the owner and its backups have executed it, and the store has it. Each method that asks
 * other centers throws {@link WorkersUnavailableException} if they do not answer within ten seconds. A change also
 * throws it while there are too few centers, or while the store is unavailable.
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
 * </ul>
 *
 * <p>A termination that can still be undone is not done yet, so its heroes can live on after a full stop.
 *
 * <p>A request that searches all heroes takes longer as their number grows, and has a timeout of 10 s.
 */
@Component
public class HeroRegistry {
    /** Maximum number of heroes in a batch. */
    public static final int MAX_BATCH = 1_000_000;

    /** How many heroes of a batch enlist at once. Their turns are due together, so a large batch is split. */
    private static final int CHUNK_SIZE = 20_000;

    /** A batch up to this size gets names without a number, as long as most of those names are free. */
    private static final int MAX_PLAIN = 1_000;

    /** A termination of up to this many heroes publishes an event for each hero, and a larger one a single event. */
    private static final int MAX_SINGLE_EVENTS = 3;

    /** The memory for one copy of a hero. Measurements gave 149 to 161 bytes. */
    static final int BYTES_PER_COPY = 165;

    private final Rosters rosters;
    private final HeroRosterClient client;
    private final WorkerPager pager;
    private final HeapCapacity capacity;
    private final TurnRules rules;
    private final InstantSource clock;
    private final ApplicationEventPublisher events;
    private final HeroNameGenerator names = new HeroNameGenerator(new SecureRandom().nextLong());

    HeroRegistry(
            Rosters rosters,
            HeroRosterClient client,
            HeapCapacity capacity,
            TurnRules rules,
            InstantSource clusterClock,
            ApplicationEventPublisher events) {
        this.rosters = rosters;
        this.client = client;
        this.pager = new WorkerPager(client, Superhero.SORT_KEYS);
        this.capacity = capacity;
        this.rules = rules;
        this.clock = clusterClock;
        this.events = events;
    }

    /**
     * Enlists a hero.
     *
     * @throws NameTakenException if a hero of that name is alive
     */
    public LocatedWorker enlist(WorkerName name) {
        return enlistIfFree(name).orElseThrow(() -> new NameTakenException(name.value()));
    }

    /** Enlists a hero with a generated name. */
    public LocatedWorker enlist() {
        return names.withFree(name -> enlistIfFree(new WorkerName(name)));
    }

    private Optional<LocatedWorker> enlistIfFree(WorkerName name) {
        client.requireStore();
        int key = rosters.key(name.value());
        HeroCommand.EnlistOne command =
                new HeroCommand.EnlistOne(UUID.randomUUID(), name.value(), clock.millis(), rules);
        WorkerSnapshot enlisted = client.execute(key, command).worker();
        if (enlisted == null) {
            return Optional.empty();
        }
        LocatedWorker hero = rosters.locate(enlisted);
        events.publishEvent(new HeroEvent.Enlisted(name.value(), hero.instance()));
        return Optional.of(hero);
    }

    /** Finds a living hero by any {@linkplain WorkerName#spellings spelling} of its name. */
    public Optional<LocatedWorker> find(String name) {
        return WorkerName.spellings(name)
                .flatMap(each -> Stream.ofNullable(lookUp(each).worker()))
                .findFirst()
                .map(rosters::locate);
    }

    /**
     * Looks up the living hero of exactly this name, or else its latest tombstone, in one round trip. Tombstones are
     * kept for one hour.
     */
    public WorkerLookupResult lookUp(String name) {
        return client.lookUp(WorkerName.normalize(name));
    }

    /** Says at which center a hero lives, as far as this center knows. Asks no other center. */
    public LocatedWorker locate(WorkerSnapshot worker) {
        return rosters.locate(worker);
    }

    /**
     * Returns a page of the heroes whose names contain {@code search}, ignoring case. An empty search matches all
     * heroes. Pages are counted from 0, and have a size of at least 1.
     */
    public SnapshotPage page(String search, WorkerOrder order, boolean descending, int page, int size) {
        return pager.page(new WorkerSearch(search, order, descending, null), page, size);
    }

    /** Counts the living heroes of the cluster. */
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

    WorkerSelection.Count count(WorkerSelection selection) {
        return client.count(selection);
    }

    /** Terminates a hero for good, and returns whether there was one. */
    public boolean terminate(String name) {
        // A name can have two spellings. Choose one, so that a repeated call does not terminate the other hero
        String known = WorkerName.spellings(name)
                .reduce((given, spaced) -> lookUp(given).equals(WorkerLookupResult.UNKNOWN) ? spaced : given)
                .orElseThrow();
        return terminate(WorkerSelection.named(List.of(known))) > 0;
    }

    /** Terminates the selected heroes for good, and returns how many there were. */
    public int terminate(WorkerSelection selection) {
        client.requireStore();
        int terminated = terminate(UUID.randomUUID(), selection);
        publishTermination(selection, terminated);
        return terminated;
    }

    /** Terminates heroes without an event. Idempotent: a repeated command returns the same count. */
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

    /** Enlists a batch of heroes without an idempotency key. */
    public int enlist(int count) {
        return enlist(count, null);
    }

    /**
     * Enlists 1 to {@link #MAX_BATCH} heroes with generated names, and returns how many.
     *
     * <p>A batch is enlisted in chunks, so it can fail in the middle. The exception then says how many heroes are
     * enlisted. The names and the ids of the commands derive from the key and the count, so a retry with the same key
     * goes on where the batch failed. Rosters remember the commands for at least a minute after the last request with
     * this key has ended.
     *
     * @param idempotencyKey null if the caller will not retry the batch
     * @throws InsufficientMemoryException if the missing heroes would probably not fit into the memory of the cluster
     */
    public int enlist(int count, @Nullable String idempotencyKey) {
        if (count < 1 || count > MAX_BATCH) {
            throw new IllegalArgumentException("count must be 1 to %s, not %s"
                    .formatted(CountFormat.number(MAX_BATCH), CountFormat.number(count)));
        }
        client.requireStore();
        boolean repeatable = idempotencyKey != null;
        String seed =
                repeatable ? idempotencyKey + ":" + count : UUID.randomUUID().toString();
        HeroNameGenerator batch = new HeroNameGenerator(idOf(seed).getMostSignificantBits());
        int missing = repeatable ? count - renew(seed, count) : count;
        if (missing == 0) {
            return count;
        }
        requireMemory(missing);
        boolean plain = count <= MAX_PLAIN;
        int enlisted = 0;
        try {
            for (int number = 0; enlisted < count; number++) {
                int size = Math.min(CHUNK_SIZE, count - enlisted);
                List<String> chunk = plain ? batch.plain(size) : batch.numbered(size);
                int successful = enlist(idOf(seed + ":" + number), chunk);
                enlisted += successful;
                plain &= 2 * successful >= chunk.size();
                if (repeatable) {
                    renew(seed, count);
                }
            }
            events.publishEvent(new HeroEvent.BatchEnlisted(count, rosters.localInstanceName()));
        } catch (WorkersUnavailableException e) {
            throw new WorkersUnavailableException(
                    "%s. At least %s of %s were enlisted"
                            .formatted(e.getMessage(), CountFormat.number(enlisted), CountFormat.superheroes(count)),
                    e);
        }
        return count;
    }

    /**
     * Enlists the heroes whose names are free, and returns how many. Idempotent: a repeated command returns the same
     * count.
     */
    public int enlist(UUID command, List<String> names) {
        long now = clock.millis();
        Map<Integer, HeroCommand.Enlist> commands = new HashMap<>();
        names.stream()
                .collect(Collectors.groupingBy(rosters::key))
                .forEach((key, part) -> commands.put(key, new HeroCommand.Enlist(command, part, now, rules)));
        return client.change(commands);
    }

    /** Refuses a batch that would probably not fit into the memory of the cluster, and says how many heroes would. */
    private void requireMemory(int heroes) {
        long free = capacity.bytes() / BYTES_PER_COPY - count();
        if (heroes > free) {
            throw new InsufficientMemoryException(String.format(
                    Locale.ENGLISH,
                    "%s do not fit into the heaps of the centers; %,d more would fit",
                    CountFormat.superheroes(heroes),
                    Math.max(0, free)));
        }
    }

    /**
     * Lets the rosters remember the commands of a batch for as long as if they were executed now. Returns how many
     * heroes these commands have enlisted so far.
     */
    private int renew(String seed, int count) {
        // A batch needs some more chunks if names were taken
        int chunks = count / CHUNK_SIZE + 10;
        List<UUID> commands = IntStream.range(0, chunks)
                .mapToObj(number -> idOf(seed + ":" + number))
                .toList();
        HeroCommand.RenewBatch renew = new HeroCommand.RenewBatch(commands, clock.millis());
        return client.change(rosters.all().stream().collect(Collectors.toMap(key -> key, key -> renew)));
    }

    private static UUID idOf(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
