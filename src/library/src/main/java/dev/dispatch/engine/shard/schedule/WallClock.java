package dev.dispatch.engine.shard.schedule;

import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A clock that counts how often it was set back. It compares each reading with the last one, so it also notices a wrong
 * time that only one deadline has seen. Thread-safe.
 */
public final class WallClock implements InstantSource {

    /** Workers wait out a smaller step back, because a correction would repeat their last periods. */
    static final long TOLERANCE_MILLIS = 10_000;

    private final InstantSource source;
    private final AtomicInteger stepsBack = new AtomicInteger();
    private volatile long lastReading;

    public WallClock(InstantSource source) {
        this.source = source;
    }

    @Override
    public Instant instant() {
        long before = lastReading;
        Instant now = source.instant();
        compare(before, now.toEpochMilli());
        return now;
    }

    @Override
    public long millis() {
        long before = lastReading;
        long now = source.millis();
        compare(before, now);
        return now;
    }

    private void compare(long before, long now) {
        if (now != before) {
            lastReading = now;
        }
        if (now < before - TOLERANCE_MILLIS) {
            stepsBack.incrementAndGet();
        }
    }

    /** A number that rises when this clock is set back. */
    public int stepsBack() {
        var _ = instant();
        return stepsBack.get();
    }
}
