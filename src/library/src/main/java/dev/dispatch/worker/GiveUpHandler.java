package dev.dispatch.worker;

/**
 * A worker that decides what happens when a turn has failed {@code max-attempts} times. Without this interface,
 * Dispatch pauses the worker. Without that setting, a turn is retried for ever, and the handler never runs.
 *
 * <pre>{@code
 * public Mail giveUp(Mail mail, String failure, Turn turn) {
 *     campaigns.afterTurn(turn).send(mail.campaign(), new Bounced(turn.name()));
 *     turn.finish();
 *     return mail.bounced();
 * }
 * }</pre>
 *
 * <p>The handler covers scheduled turns. A message still becomes a dead letter, and a worker that crashes instances is
 * still paused. During a deploy, an instance without the handler tries the turn once more, and then pauses the worker.
 *
 * <p>An event can get lost in a crash, so the handler is one more attempt, with the failover and the atomic commit of a
 * turn.
 */
public interface GiveUpHandler<S> extends Worker<S> {
    /**
     * Replaces a turn whose last attempt has failed, and returns the new state. It runs without a backoff, and commits
     * like a turn, together with {@link Turn#finish}, {@link Turn#next} and {@link Workers#afterTurn}. If the worker
     * does not finish, it follows its schedule, and its next turn has all attempts again.
     *
     * <p>Like a turn, this method can run twice. Its {@link Turn#id} stays the same then, but differs from the id of
     * the failed turn. If this method throws, Dispatch pauses the worker, and publishes a {@link WorkerGaveUpEvent}.
     *
     * <p>The worker can be changed between its last attempt and this method. After a termination, this method does not
     * run. After an update, a pause, or a message that changes the schedule, the turn gets all its attempts again.
     *
     * @param state as it was before the failed turn
     * @param failure such as {@code Gave up after 5 attempts: IOException: HTTP 503}
     */
    S giveUp(S state, String failure, Turn turn) throws Exception;
}
