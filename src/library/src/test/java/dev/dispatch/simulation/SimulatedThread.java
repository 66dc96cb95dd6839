package dev.dispatch.simulation;

import dev.dispatch.engine.shard.worker.Deadline;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/** Repeats a task of an instance. The task returns its next pause in milliseconds. */
final class SimulatedThread {
    private final VirtualTime time;
    private final BiConsumer<Long, Runnable> scheduler;
    private final LongSupplier task;
    private long nextAt = Deadline.NEVER;
    private boolean isBusy;
    private boolean isStopped;

    SimulatedThread(VirtualTime time, BiConsumer<Long, Runnable> scheduler, LongSupplier task) {
        this.time = time;
        this.scheduler = scheduler;
        this.task = task;
    }

    /** Ends the present or next pause. */
    void wake() {
        runIn(0);
    }

    /** Begins no further run. */
    void stop() {
        isStopped = true;
    }

    boolean isBusy() {
        return isBusy;
    }

    private void runIn(long millis) {
        long at = time.now() + millis;
        if (at < nextAt) {
            nextAt = at;
            scheduler.accept(millis, () -> {
                if (nextAt == at && !isBusy && !isStopped) {
                    run();
                }
            });
        }
    }

    private void run() {
        nextAt = Deadline.NEVER;
        isBusy = true;
        long pause = task.getAsLong();
        isBusy = false;
        boolean wasWoken = nextAt != Deadline.NEVER;
        nextAt = Deadline.NEVER;
        runIn(wasWoken ? 0 : pause);
    }
}
