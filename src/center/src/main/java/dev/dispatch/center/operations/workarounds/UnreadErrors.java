package dev.dispatch.center.operations.workarounds;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Does for standard error what Logback's {@code neverBlock} does for the log. Libraries and the JDK write there during
 * a shutdown, which would otherwise wait for a reader forever. While somebody reads, each write is complete when it
 * returns, so an exit loses nothing.
 */
final class UnreadErrors extends OutputStream {
    private static final int KEPT_WRITES = 1_000;
    private static final long PATIENCE_MILLIS = 1_000;

    private final PrintStream target;
    private final ThreadPoolExecutor writer;

    /** Whether a write has timed out, and the writer has not completed one since. */
    private volatile boolean isBlocked;

    UnreadErrors(PrintStream target) {
        this.target = target;
        CustomizableThreadFactory daemons = new CustomizableThreadFactory("standard-error-");
        daemons.setDaemon(true);
        this.writer = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(KEPT_WRITES), daemons);
        // The error to report may be that no thread can be started
        writer.prestartCoreThread();
    }

    /** Puts itself before standard error. */
    static void install() {
        System.setErr(new PrintStream(new UnreadErrors(System.err), false, Charset.defaultCharset()));
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
        if (writer.getQueue().remainingCapacity() == 0) {
            countDroppedLines(copy);
            return;
        }
        CountDownLatch written = new CountDownLatch(1);
        writer.execute(() -> {
            target.writeBytes(copy);
            target.flush();
            isBlocked = false;
            written.countDown();
        });
        try {
            if (!isBlocked && !written.await(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
                isBlocked = true;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void countDroppedLines(byte[] text) {
        for (byte character : text) {
            if (character == '\n') {
                Workarounds.DROPPED_LINES.incrementAndGet();
            }
        }
    }
}
