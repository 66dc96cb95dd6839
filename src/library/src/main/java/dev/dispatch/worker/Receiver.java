package dev.dispatch.worker;

import org.jspecify.annotations.Nullable;

/**
 * A worker that also takes messages. Without a schedule of its own, it takes no other turns.
 *
 * <pre>{@code
 * record Account(long cents) {}
 * record Payment(String idempotencyKey, long cents) implements WorkerMessage<Account> {}
 *
 * @Component
 * class Accounts implements Receiver<Account, Payment> {
 *     public Account receive(Account account, Payment payment, Turn turn) {
 *         return new Account(account.cents() + payment.cents());
 *     }
 * }
 * }</pre>
 *
 * <p>A worker handles one message or one scheduled turn at a time. The one that has been due for longer goes first. A
 * failing turn blocks no message until the worker gives up.
 *
 * <p>The turn of {@link Schedule#at} runs after all messages that were committed by its time, even if they arrive
 * later. It also waits for their retries. Those messages may fail because they need that turn, so the turn waits for no
 * further retries once a message has used up its attempts, or after {@link Workers#run}. Other turns never wait for a
 * failing message. During an outage of the store, the turn waits, unless its kind sets {@code await-store=false}. A
 * turn of {@code every} or {@code cron} does not wait for late messages.
 *
 * <p>An event can happen before a deadline, while its message is sent after it. So put the time of the event into the
 * message.
 *
 * <p>After a message, the next scheduled turn keeps its id. It also keeps its time and backoff, unless the schedule has
 * changed or {@link Turn#next} was called. So with {@link Schedule#once}, a message causes no turn. For an idle
 * timeout, use {@link Turn#next}, because {@code Schedule.at(now().plus(…))} does not count as another schedule.
 *
 * <p>The start is refused if the bean does not declare {@code M}, or if {@code M} is an interface that is neither
 * sealed nor has {@code @JsonSubTypes}. It is also refused if two message classes have the same simple name, or if the
 * bean overrides {@link #turn} but not {@link #schedule}.
 *
 * <p>Turns and messages share the settings of the kind, such as its {@code limit} and {@code timeout}.
 *
 * <p>Because a worker handles one message at a time, it can limit work by key. For a rate by key, use
 * {@link Turn#snooze}. For three exports at a time for each tenant, export in {@link #receive}, and send each export to
 * one of the workers {@code tenant/0} to {@code tenant/2}. An export then waits for its own worker, even if another is
 * free.
 *
 * @param <M> a record, or a sealed interface of records
 */
public interface Receiver<S, M extends WorkerMessage<S>> extends Worker<S> {

    /**
     * Handles one message, and returns the new state. Each message changes the state exactly once. What this method
     * does elsewhere can happen twice, so pass {@link Turn#id} as an idempotency key.
     *
     * <p>After an exception, the message is retried, and later messages wait. It becomes a dead letter after
     * {@code max-attempts}.
     *
     * <p>{@link Turn#attempt} and {@link Turn#failingFor} describe the message. A timeout counts as a failed attempt.
     * An interrupt by a shutdown or failover does not, so this method can run again even for {@link Workers#call}.
     * While the instance stops, an exception counts only if it rejects the message or follows {@link Turn#retryAfter}.
     *
     * @throws MessageRejectedException to make the message a dead letter at once
     */
    S receive(S state, M message, Turn turn) throws Exception;

    /**
     * Returns the state of a worker that a message creates, or null to refuse messages for unknown names. Dispatch may
     * ask in advance, even if the worker exists. So this method should be quick and free of side effects.
     *
     * <p>If no message of the new worker ever succeeds, Dispatch removes the worker again. The worker stays if it has
     * begun a scheduled turn, or if an update, a put, a run or a pause has found it. If an enlist has found the name
     * taken, the worker gets the state of that enlist instead of being removed. A scheduled turn, an update or a put
     * before then cancels that enlist.
     */
    default @Nullable S initial(String name) {
        return null;
    }

    @Override
    default S turn(S state, Turn turn) throws Exception {
        return state;
    }

    @Override
    default Schedule schedule(S state) {
        return Schedule.never();
    }
}
