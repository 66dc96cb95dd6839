package dev.dispatch.worker;

/**
 * An application event: a turn has failed {@code max-attempts} times. The worker is paused now, or waits for its next
 * time if it is a {@link Recurring} job.
 *
 * <p>The instance that owns the worker publishes the event, on one thread for all listeners. So a slow listener
 * delays other events, but no turn. Delivery is best effort: a crash can lose or repeat an event, and at most 50,000
 * events wait.
 *
 * @param name of the worker
 * @param failure why the last attempt failed
 */
public record WorkerGaveUpEvent(String kind, String name, int attempts, String failure) {}
