package dev.dispatch.engine.turn.observation;

import com.hazelcast.map.IMap;
import dev.dispatch.worker.Workers;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares the stack traces of a kind's failures with all instances. Each is kept once, however many workers have it, and
 * is sent at most once a minute. Thread-safe.
 */
public final class StackTraceCache {
    private static final int PER_MINUTE = 50;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final String kind;
    private final Set<Integer> sent = new HashSet<>();
    private long minuteSince = System.nanoTime();
    private volatile @Nullable IMap<String, String> shared;

    public StackTraceCache(String kind) {
        this.kind = kind;
    }

    /** Sets the map that holds the stack traces of all kinds. Until then, no stack trace is kept. */
    public void shareIn(IMap<String, String> map) {
        shared = map;
    }

    /** Shares the stack trace of a failure, best effort. Does not block. */
    public void add(CauseChain causes) {
        IMap<String, String> map = shared;
        int fingerprint = causes.fingerprint();
        if (map != null && admits(fingerprint)) {
            var _ = map.setAsync(key(fingerprint), causes.stackTrace());
        }
    }

    /**
     * Looks up a {@link CauseChain#fingerprint}. Returns null if the stack trace has been evicted, or does not arrive
     * within a second.
     */
    public @Nullable String find(int fingerprint) {
        return Objects.requireNonNull(shared)
                .getAsync(key(fingerprint))
                .toCompletableFuture()
                .thenApply(Optional::ofNullable)
                .orTimeout(1, TimeUnit.SECONDS)
                .exceptionally(failure -> {
                    log.debug("A stack trace is out of reach", failure);
                    return Optional.empty();
                })
                .join()
                .orElse(null);
    }

    private String key(int fingerprint) {
        return kind + "/" + fingerprint;
    }

    private synchronized boolean admits(int fingerprint) {
        if (System.nanoTime() - minuteSince > MINUTE_NANOS) {
            minuteSince = System.nanoTime();
            sent.clear();
        }
        return sent.size() < PER_MINUTE && sent.add(fingerprint);
    }
}
