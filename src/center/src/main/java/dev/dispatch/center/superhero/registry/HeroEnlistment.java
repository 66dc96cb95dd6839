package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.settings.CountFormat;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.roster.WorkerName;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/** Enlists heroes with given or generated names. {@link HeroRegistry} does everything else with them. */
@Component
public class HeroEnlistment {
    /** Maximum number of heroes in a batch. */
    public static final int MAX_BATCH = 1_000_000;

    /** Heroes that enlist at the same moment. Their turns are due together, so a large batch is split. */
    private static final int CHUNK_SIZE = 20_000;

    /** Up to this number, the heroes of a batch get names without a number, while these are free. */
    private static final int MAX_PLAIN = 1_000;

    private final HeroRegistry workers;
    private final Instances centers;
    private final ApplicationEventPublisher events;
    private final HeroNameGenerator names = new HeroNameGenerator(new SecureRandom().nextLong());

    public HeroEnlistment(HeroRegistry workers, Instances centers, ApplicationEventPublisher events) {
        this.workers = workers;
        this.centers = centers;
        this.events = events;
    }

    /** Enlists a hero; throws {@link NameTakenException} if a hero of that name is alive. */
    public LocatedWorker enlist(WorkerName name) {
        return workers.enlist(name).orElseThrow(() -> new NameTakenException(name.value()));
    }

    /** Enlists a hero with a generated name. */
    public LocatedWorker enlist() {
        return names.withFree(name -> workers.enlist(new WorkerName(name)));
    }

    /** Enlists a batch that is not to be repeated. */
    public int enlist(int count) {
        return enlist(count, null);
    }

    /**
     * Enlists 1 to {@link #MAX_BATCH} heroes with generated names, and returns how many. A batch is enlisted in chunks,
     * so it can fail in the middle; the message says how many are enlisted. Names and commands derive from the key and
     * the count: a repeated batch goes on where it failed. Rosters remember the commands for at least a minute after
     * the last request with this key has ended.
     *
     * @param idempotencyKey null if the batch is not to be repeated
     * @throws InsufficientMemoryException if the heroes that are missing would probably not fit into the memory of the
     *     cluster
     */
    public int enlist(int count, @Nullable String idempotencyKey) {
        if (count < 1 || count > MAX_BATCH) {
            throw new IllegalArgumentException("count must be 1 to %s, not %s"
                    .formatted(CountFormat.number(MAX_BATCH), CountFormat.number(count)));
        }
        boolean repeatable = idempotencyKey != null;
        String seed =
                repeatable ? idempotencyKey + ":" + count : UUID.randomUUID().toString();
        HeroNameGenerator batch = new HeroNameGenerator(idOf(seed).getMostSignificantBits());
        int missing = repeatable ? count - renew(seed, count) : count;
        if (missing == 0) {
            return count;
        }
        workers.requireMemory(missing);
        boolean plain = count <= MAX_PLAIN;
        int enlisted = 0;
        try {
            for (int number = 0; enlisted < count; number++) {
                int size = Math.min(CHUNK_SIZE, count - enlisted);
                List<String> chunk = plain ? batch.plain(size) : batch.numbered(size);
                int successful = workers.enlist(idOf(seed + ":" + number), chunk);
                enlisted += successful;
                plain &= 2 * successful >= chunk.size();
                if (repeatable) {
                    renew(seed, count);
                }
            }
            events.publishEvent(
                    new HeroEvent.BatchEnlisted(count, centers.self().name()));
        } catch (WorkersUnavailableException e) {
            throw new WorkersUnavailableException(
                    "%s. At least %s of %s were enlisted"
                            .formatted(e.getMessage(), CountFormat.number(enlisted), CountFormat.superheroes(count)),
                    e);
        }
        return count;
    }

    /** Has the rosters remember a batch, and returns how many of its heroes have been enlisted. */
    private int renew(String seed, int count) {
        // chunks become smaller and more if names are taken
        int chunks = count / CHUNK_SIZE + 10;
        return workers.renew(IntStream.range(0, chunks)
                .mapToObj(number -> idOf(seed + ":" + number))
                .toList());
    }

    private static UUID idOf(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
