package dev.dispatch.worker;

/**
 * An application event: Dispatch has given up on a turn. It is published in three cases:
 *
 * <ul>
 *   <li>The turn has failed {@code max-attempts} times. The worker is paused now. A kind with a {@link GiveUpHandler}
 *       has this event only if the handler fails.
 *   <li>A {@link Recurring} job has skipped a failing run, and waits for its next time.
 *   <li>An instance has crashed or run out of memory during the turn, three times in a row. The worker is paused now,
 *       even if it is a job.
 * </ul>
 *
 * <p>The instance that owns the worker publishes the event, on one thread for all listeners. So a slow listener delays
 * other events, but no turn. Delivery is best effort: a crash can lose or repeat an event, and at most 50,000 events
 * wait.
 *
 * @param name of the worker
 * @param attempts how many attempts have failed, or have crashed, in a row
 * @param failure why the last attempt failed
 */
public record WorkerGaveUpEvent(String kind, String name, int attempts, String failure) {}
