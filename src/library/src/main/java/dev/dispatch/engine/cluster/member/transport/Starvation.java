package dev.dispatch.engine.cluster.member.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how long the runs of a {@link Lane} wait for a processor. The time that its thread spends on other work does
 * not count. Only that thread records, and any thread may ask.
 *
 * <p>Reading the processor time is a system call, at which a busy machine often preempts the thread. So the lane reads
 * that time only for 2 s after each call of {@link #nanos}.
 */
final class Starvation {

    /**
     * Caps a sample, so that a single pause, such as that of a garbage collection, moves the average by 3 ms at most.
     */
    private static final long MAX_SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(24);

    private static final int AVERAGED_RUNS = 8;
    private static final long MEASURING_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long UNKNOWN = -1;

    private final LongSupplier cpuNanos;
    private final LongSupplier nanoTime;
    private long cpuNanosAtLastRun = UNKNOWN;
    private volatile long measuresUntil;
    private volatile long nanos;

    /** {@code cpuNanos} is the processor time of the calling thread, or -1 if the JVM does not measure it. */
    Starvation(LongSupplier cpuNanos, LongSupplier nanoTime) {
        this.cpuNanos = cpuNanos;
        this.nanoTime = nanoTime;
        this.measuresUntil = nanoTime.getAsLong();
    }

    /** Notes the end of a run, with the time since it was requested. */
    void record(long lagNanos) {
        long cpu = nanoTime.getAsLong() - measuresUntil < 0 ? cpuNanos.getAsLong() : UNKNOWN;
        if (cpu == UNKNOWN || cpuNanosAtLastRun == UNKNOWN) {
            nanos = 0;
        } else {
            long waited = Math.clamp(lagNanos - (cpu - cpuNanosAtLastRun), 0, MAX_SAMPLE_NANOS);
            long average = nanos;
            nanos = average + (waited - average) / AVERAGED_RUNS;
        }
        cpuNanosAtLastRun = cpu;
    }

    /** Returns the moving average, and keeps the measurement going. A run that was not measured resets it to 0. */
    long nanos() {
        measuresUntil = nanoTime.getAsLong() + MEASURING_NANOS;
        return nanos;
    }
}
