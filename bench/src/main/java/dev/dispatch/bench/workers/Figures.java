package dev.dispatch.bench.workers;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import org.HdrHistogram.Histogram;

/**
 * What instances have measured since they were last asked. Histograms are in microseconds, with three significant digits.
 *
 * @param lateness of each turn
 * @param calls the duration of each successful call
 * @param partitionNanos the processor time of Hazelcast's partition threads since the start of the process
 */
public record Figures(Histogram lateness, Histogram calls, long failedCalls, long partitionNanos) {

    static final int DIGITS = 3;

    /** Asks the JVM, because {@code /proc} cuts the names of threads at 15 characters. */
    static long partitionThreadNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(Objects::nonNull)
                .filter(thread -> thread.getThreadName().contains(".partition-operation."))
                .mapToLong(thread -> threads.getThreadCpuTime(thread.getThreadId()))
                .sum();
    }

    public Figures plus(Figures other) {
        return new Figures(
                sum(lateness, other.lateness),
                sum(calls, other.calls),
                failedCalls + other.failedCalls,
                partitionNanos + other.partitionNanos);
    }

    private static Histogram sum(Histogram one, Histogram other) {
        Histogram sum = new Histogram(DIGITS);
        sum.add(one);
        sum.add(other);
        return sum;
    }

    String encode() {
        ByteBuffer bytes = ByteBuffer.allocate(
                2 * Long.BYTES + lateness.getNeededByteBufferCapacity() + calls.getNeededByteBufferCapacity());
        bytes.putLong(failedCalls).putLong(partitionNanos);
        lateness.encodeIntoByteBuffer(bytes);
        calls.encodeIntoByteBuffer(bytes);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), bytes.position()));
    }

    public static Figures decode(String text) {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(text));
        long failedCalls = bytes.getLong();
        long partitionNanos = bytes.getLong();
        Histogram lateness = Histogram.decodeFromByteBuffer(bytes, 0);
        return new Figures(lateness, Histogram.decodeFromByteBuffer(bytes, 0), failedCalls, partitionNanos);
    }
}
