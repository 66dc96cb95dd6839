package dev.dispatch.engine.background;

import java.util.concurrent.ThreadFactory;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Creates daemon threads, for work that may hang and must not keep the process alive. */
public final class Daemons {
    private Daemons() {}

    /** A factory for a pool. The name of each thread is the prefix and a number. */
    public static ThreadFactory named(String prefix) {
        CustomizableThreadFactory threads = new CustomizableThreadFactory(prefix);
        threads.setDaemon(true);
        return threads;
    }

    /** Runs one task on a new thread. */
    public static void start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }
}
