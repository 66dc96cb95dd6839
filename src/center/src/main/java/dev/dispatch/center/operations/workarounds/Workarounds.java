package dev.dispatch.center.operations.workarounds;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;

/** Applies the workarounds of a center's process, in the order that they need. */
public final class Workarounds {
    /** How many lines of the log and of standard error were dropped since the start, because nobody read them. */
    public static final AtomicLong DROPPED_LINES = new AtomicLong();

    private static final int KEPT_LOG_ENTRIES = 1_000;
    private static final String PARALLELISM = "java.util.concurrent.ForkJoinPool.common.parallelism";

    private Workarounds() {}

    /** Changes settings of the whole JVM. Must be called first, because most of them are read only once. */
    public static void prepareJvm(String[] arguments) {
        ignoreSettingsOfOtherPrograms();
        PrecomputedBeans.switchOffIfUnfit(arguments);
        // Spring Boot would prepare parts in the background, among them a second JSON library, which only the API
        // description uses
        System.setProperty("spring.backgroundpreinitializer.ignore", "true");
        // The JVM would remember for 10 s that the name of another center was unknown
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        // With one or two processors, Hazelcast starts a thread for each answer of another center
        // instead of using the common pool. That tripled the cost of enlisting a superhero.
        if (System.getProperty(PARALLELISM) == null && Runtime.getRuntime().availableProcessors() <= 2) {
            System.setProperty(PARALLELISM, "2");
        }
        UnreadErrors.install(); // only now: its waiting thread creates the common pool
    }

    /** Runs the application with a log that never blocks, and a shutdown hook that does not interrupt the start. */
    public static void run(SpringApplication application, String[] arguments) {
        application.addInitializers(context -> neverBlockOnConsole());
        new ShutdownHook().run(application, arguments);
    }

    /**
     * Keeps a center going while nobody reads its log, for example after Ctrl-S in its terminal. This is not in a
     * {@code logback.xml}, because that file would replace Spring Boot's settings for log files and formats.
     */
    private static void neverBlockOnConsole() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Appender<ILoggingEvent> console = root.getAppender("CONSOLE");
        if (console == null) {
            return;
        }
        AsyncAppender queue = new AsyncAppender() {
            @Override
            protected void append(ILoggingEvent event) {
                if (getRemainingCapacity() == 0) { // Logback does not count what it drops
                    DROPPED_LINES.incrementAndGet();
                }
                super.append(event);
            }
        };
        queue.setContext(root.getLoggerContext());
        queue.setNeverBlock(true);
        queue.setQueueSize(KEPT_LOG_ENTRIES);
        queue.setDiscardingThreshold(0);
        queue.addAppender(console);
        queue.start();
        root.detachAppender(console);
        root.addAppender(queue);
    }

    /**
     * All texts are English, and programs read most of them, so numbers must not follow the language of the machine.
     * Variables named DEBUG and TRACE are usually meant for other programs; with Spring Boot they would flood the log.
     */
    private static void ignoreSettingsOfOtherPrograms() {
        Locale.setDefault(Locale.ENGLISH);
        for (String name : List.of("debug", "trace")) {
            if (System.getProperty(name) == null) {
                System.setProperty(name, "false");
            }
        }
    }
}
