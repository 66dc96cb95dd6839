package dev.dispatch.center.operations.workarounds;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * Keeps a center going while nobody reads its log, for example after Ctrl-S in its terminal. Otherwise each thread that
 * logs would wait for a reader. Entries are kept until there is one; if there are too many, further ones are dropped
 * and counted.
 */
public final class UnreadLog extends AsyncAppender {
    private static final int KEPT_ENTRIES = 1_000;

    /** The number of entries that were dropped since the start. */
    public static final AtomicLong DROPPED = new AtomicLong();

    private final AtomicLong unreported = new AtomicLong();

    UnreadLog(Appender<ILoggingEvent> console) {
        setContext(console.getContext());
        setNeverBlock(true);
        setQueueSize(KEPT_ENTRIES);
        setDiscardingThreshold(0);
        addAppender(console);
        start();
    }

    /** Puts itself between the loggers and the console. */
    static void install() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Appender<ILoggingEvent> console = root.getAppender("CONSOLE");
        if (console != null) {
            root.detachAppender(console);
            root.addAppender(new UnreadLog(console));
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (getRemainingCapacity() == 0) {
            DROPPED.incrementAndGet();
            unreported.incrementAndGet();
            return;
        }
        long dropped = getNumberOfElementsInQueue() == 0 ? unreported.getAndSet(0) : 0;
        if (dropped > 0) {
            Logger log = (Logger) LoggerFactory.getLogger(UnreadLog.class);
            String message = "Dropped {} lines of this log, because nobody read it";
            super.append(new LoggingEvent("", log, Level.WARN, message, null, new Object[] {dropped}));
        }
        super.append(event);
    }
}
