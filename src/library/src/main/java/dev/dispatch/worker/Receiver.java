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
 * <p>A worker handles one message or one scheduled turn at a time.
 *
 * @param <M> a record, or a sealed interface of records
 */
public interface Receiver<S, M extends WorkerMessage<S>> extends Worker<S> {

    /**
     * Handles one message, and returns the new state. Each message changes the state exactly once. What this method does elsewhere
     * can happen twice, so pass {@link Turn#id} as an idempotency key.
     *
     * <p>After an exception, the message is retried, and later messages wait. It becomes a dead letter after {@code max-attempts}.
     *
     * @throws MessageRejectedException to make the message a dead letter at once
     */
    S receive(S state, M message, Turn turn) throws Exception;

    /**
     * Returns the state of a worker that a message creates, or null to refuse messages for unknown names. Dispatch may ask in advance,
     * even if the worker exists. So this method should be quick and free of side effects.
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
