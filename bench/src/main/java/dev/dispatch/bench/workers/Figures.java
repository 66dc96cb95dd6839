package dev.dispatch.bench.workers;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * What instances have measured since they were last asked. Histograms are in microseconds, with three significant
 * digits.
 *
 * @param lateness of each turn
 * @param calls the duration of each successful call
 * @param nanos for how long they have measured, summed over the instances
 * @param newWorkers the lateness of each turn of the {@linkplain Workload#secondKind second kind}
 */
public record Figures(Histogram lateness, Histogram calls, long failedCalls, long nanos, Histogram newWorkers) {

    private static final int DIGITS = 3;

    /**
     * Has a fixed range. A recorder that grows while several threads use it can give a histogram that {@link #decode}
     * cannot read.
     */
    static Recorder newRecorder() {
        return new Recorder(TimeUnit.DAYS.toMicros(1), DIGITS);
    }

    public Figures plus(Figures other) {
        return new Figures(
                sum(lateness, other.lateness),
                sum(calls, other.calls),
                failedCalls + other.failedCalls,
                nanos + other.nanos,
                sum(newWorkers, other.newWorkers));
    }

    static Figures of(Histogram lateness, Histogram calls, long failedCalls, long nanos) {
        return new Figures(lateness, calls, failedCalls, nanos, new Histogram(DIGITS));
    }

    Figures withSecondKind(Figures second) {
        return new Figures(lateness, calls, failedCalls + second.failedCalls, nanos, second.lateness);
    }

    private static Histogram sum(Histogram one, Histogram other) {
        Histogram sum = new Histogram(DIGITS);
        sum.add(one);
        sum.add(other);
        return sum;
    }

    String encode() {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES
                + lateness.getNeededByteBufferCapacity()
                + calls.getNeededByteBufferCapacity()
                + newWorkers.getNeededByteBufferCapacity());
        bytes.putLong(failedCalls).putLong(nanos);
        lateness.encodeIntoByteBuffer(bytes);
        calls.encodeIntoByteBuffer(bytes);
        newWorkers.encodeIntoByteBuffer(bytes);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), bytes.position()));
    }

    public static Figures decode(String text) {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(text));
        long failedCalls = bytes.getLong();
        long nanos = bytes.getLong();
        Histogram lateness = Histogram.decodeFromByteBuffer(bytes, 0);
        Histogram calls = Histogram.decodeFromByteBuffer(bytes, 0);
        return new Figures(lateness, calls, failedCalls, nanos, Histogram.decodeFromByteBuffer(bytes, 0));
    }
}
