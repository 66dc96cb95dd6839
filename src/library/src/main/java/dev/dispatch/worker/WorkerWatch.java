package dev.dispatch.worker;

/** A subscription to one worker; see {@link Workers#watch}. Thread-safe. */
public interface WorkerWatch extends AutoCloseable {
    /**
     * Ends the watch, and does nothing if it has ended. The listener may call this method too. It does not wait, so the
     * listener can still get one value that is under way.
     */
    @Override
    void close();
}
