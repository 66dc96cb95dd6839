package dev.dispatch.engine.observation;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Shares the stack traces of a kind's failures with all instances. Each is kept once, however many workers have it, and is sent at most once
 * a minute. Thread-safe.
 */
public final class StackTraces {
    private static final int PER_MINUTE = 50;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Set<Integer> sent = new HashSet<>();
    private long minuteSince = System.nanoTime();
    private volatile BiConsumer<Integer, String> cluster = (fingerprint, text) -> {};

    /** The receiver gets the {@link Causes#fingerprint} with the text, and must not block. */
    public void sendTo(BiConsumer<Integer, String> receiver) {
        cluster = receiver;
    }

    public void add(Causes causes) {
        int fingerprint = causes.fingerprint();
        if (admits(fingerprint)) {
            cluster.accept(fingerprint, causes.stackTrace());
        }
    }

    private synchronized boolean admits(int fingerprint) {
        if (System.nanoTime() - minuteSince > MINUTE_NANOS) {
            minuteSince = System.nanoTime();
            sent.clear();
        }
        return sent.size() < PER_MINUTE && sent.add(fingerprint);
    }
}
