package dev.dispatch.center.superhero.registry;

import dev.dispatch.center.settings.CountFormat;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.worker.InsufficientMemoryException;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.NoSuchElementException;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Begins batches of heroes with generated names, and waits for them. A {@link BatchWorker} does the work. */
@Component
public class Batches {
    /** Maximum number of heroes in a batch. */
    public static final int MAX_COUNT = 1_000_000;

    /** The heap for one copy of a hero that has moved a few times. */
    static final int BYTES_PER_HERO = 500;

    /** How long a request waits for the next chunk. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final Workers<Batch> batches;
    private final ClusterMember member;
    private final InstantSource clock;

    Batches(Workers<Batch> batches, ClusterMember member, InstantSource clock) {
        this.batches = batches;
        this.member = member;
        this.clock = clock;
    }

    /**
     * Enlists 1 to {@link #MAX_COUNT} heroes, and returns how many. A batch that has begun goes on by itself, even if
     * this method throws, or if all centers restart. A request with the same key and count waits for the same batch,
     * until a minute after its end or the last such request.
     *
     * @param idempotencyKey null if the caller will not repeat the request
     * @param onBegin runs when a new batch has begun, and not for a repeated request
     * @throws InsufficientMemoryException if the heroes would probably not fit into the memory of the cluster
     */
    public int enlist(int count, @Nullable String idempotencyKey, Runnable onBegin) {
        if (count < 1 || count > MAX_COUNT) {
            throw new IllegalArgumentException("count must be 1 to %s, not %s"
                    .formatted(CountFormat.number(MAX_COUNT), CountFormat.number(count)));
        }
        // A key can be longer than the name of a worker
        UUID id = idempotencyKey == null
                ? UUID.randomUUID()
                : UUID.nameUUIDFromBytes((idempotencyKey + ":" + count).getBytes(StandardCharsets.UTF_8));
        if (!renew(id.toString())) {
            requireMemory(count);
            Batch batch = Batch.of(UUID.randomUUID().getLeastSignificantBits(), count, clock.instant());
            if (batches.enlist(id.toString(), batch)) {
                onBegin.run();
            }
        }
        await(id.toString(), count);
        return count;
    }

    /** Keeps a batch for another minute, and resumes it if memory was short. False if there is no such batch. */
    private boolean renew(String id) {
        try {
            batches.update(id, batch -> batch.with(clock.instant(), null));
            return true;
        } catch (NoSuchElementException e) {
            return false;
        }
    }

    private void requireMemory(int count) {
        long fitting = member.freeBytes() / BYTES_PER_HERO;
        if (count > fitting) {
            throw new InsufficientMemoryException("%s do not fit into the heaps of the centers; %s more would fit"
                    .formatted(CountFormat.superheroes(count), CountFormat.number(fitting)));
        }
    }

    private void await(String id, int count) {
        int enlisted = 0;
        try {
            for (long progressAt = System.nanoTime(); enlisted < count; ) {
                Status<Batch> status = batches.find(id)
                        .orElseThrow(
                                () -> new WorkersUnavailableException("The batch was lost with its centers", null));
                Batch batch = status.state();
                if (batch.refusal() != null) {
                    throw new InsufficientMemoryException(withProgress(batch.refusal(), batch.enlisted(), count));
                }
                if (batch.enlisted() > enlisted) {
                    enlisted = batch.enlisted();
                    progressAt = System.nanoTime();
                } else if (System.nanoTime() - progressAt > PATIENCE.toNanos()) {
                    throw new WorkersUnavailableException("The batch is slow, and goes on by itself", null);
                } else {
                    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                }
            }
        } catch (InsufficientMemoryException e) {
            throw e; // a subclass of the next one, which a client would retry at once
        } catch (WorkersUnavailableException e) {
            throw new WorkersUnavailableException(withProgress(e.getMessage(), enlisted, count), e);
        }
    }

    private static String withProgress(@Nullable String reason, int enlisted, int count) {
        return "%s. At least %s of %s were enlisted"
                .formatted(reason, CountFormat.number(enlisted), CountFormat.superheroes(count));
    }
}
