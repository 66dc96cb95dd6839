package dev.dispatch.engine.member.transport;

import java.util.concurrent.TimeUnit;

/**
 * Measures how long the runs of a {@link Lane} wait for a processor. The time that its thread spends on other work does
 * not count. Only that thread records, and any thread may ask.
 */
final class Starvation {

    /**
     * Caps a sample, so that a single pause, such as that of a garbage collection, moves the average by 3 ms at most.
     */
    private static final long MAX_SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(24);

    private static final int AVERAGED_RUNS = 8;

    private long cpuNanosAtLastRun;
    private volatile long nanos;

    /**
     * Notes the end of a run.
     *
     * @param lagNanos the time since the run was requested
     * @param cpuNanos the processor time of the thread since its start; negative if the JVM does not measure it
     */
    void record(long lagNanos, long cpuNanos) {
        long waited = cpuNanos < 0 ? 0 : lagNanos - (cpuNanos - cpuNanosAtLastRun);
        long average = nanos;
        nanos = average + (Math.clamp(waited, 0, MAX_SAMPLE_NANOS) - average) / AVERAGED_RUNS;
        cpuNanosAtLastRun = cpuNanos;
    }

    /** The moving average. */
    long nanos() {
        return nanos;
    }
}
