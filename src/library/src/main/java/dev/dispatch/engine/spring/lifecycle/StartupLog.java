package dev.dispatch.engine.spring.lifecycle;

import dev.dispatch.engine.background.TaskThread;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.support.TaskUtils;

/** Logs at an interval what a slow start is doing. Thread-safe. */
public final class StartupLog {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Duration interval;
    private volatile Supplier<String> step = () -> "connecting to the store";

    public StartupLog(Duration interval) {
        this.interval = interval;
    }

    /** Runs the steps on this thread. Another thread logs, because they can block in a driver or in Hazelcast. */
    public void during(Runnable steps) {
        TaskThread timer = new TaskThread("dispatch-start-log-", true, TaskUtils.LOG_AND_SUPPRESS_ERROR_HANDLER);
        try {
            var _ = timer.repeat(() -> log.info("Still starting: {}", step.get()), interval, interval);
            steps.run();
        } finally {
            timer.stop();
        }
    }

    /** Names the step that begins now, such as "loading the workers". The supplier must not block. */
    public void beginStep(Supplier<String> next) {
        step = next;
    }
}
