package com.example.billing;

import dev.dispatch.worker.WorkerMessage;
import java.time.Duration;
import java.time.Instant;

/** The state of a customer's worker. Amounts are in cents, and a negative balance is a debt. */
record Subscription(long price, long balance, Instant renewsAt, boolean cancelled) {

    sealed interface Message extends WorkerMessage<Subscription> {}

    /** The key is the provider's id of the payment, so a repeated webhook counts once. */
    record Payment(String idempotencyKey, long cents) implements Message {}

    record Cancellation() implements Message {}

    Subscription renew(Duration period) {
        return new Subscription(price, balance - price, renewsAt.plus(period), cancelled);
    }

    Subscription credit(long cents) {
        return new Subscription(price, Math.addExact(balance, cents), renewsAt, cancelled);
    }

    Subscription cancel() {
        return new Subscription(price, balance, renewsAt, true);
    }
}
