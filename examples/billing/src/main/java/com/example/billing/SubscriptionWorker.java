package com.example.billing;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Receiver;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Renews a subscription, and takes its messages. A worker does one thing at a time, so it needs no lock. */
@Component
@Kind("subscriptions")
class SubscriptionWorker implements Receiver<Subscription, Subscription.Message> {
    private final Workers<Invoice> invoices;
    private final Duration period;

    SubscriptionWorker(Workers<Invoice> invoices, @Value("${billing.period}") Duration period) {
        this.invoices = invoices;
        this.period = period;
    }

    @Override
    public Schedule schedule(Subscription subscription) {
        // Unlike every(), this schedule makes up for each renewal that was missed in a downtime
        return subscription.cancelled() ? Schedule.never() : Schedule.at(subscription.renewsAt());
    }

    @Override
    public Subscription turn(Subscription subscription, Turn turn) {
        if (subscription.cancelled()) {
            return subscription; // "Run now" in the console causes a turn whatever the schedule says
        }
        Invoice invoice = new Invoice(turn.name(), subscription.renewsAt(), subscription.price());
        // The invoice worker starts if and only if this renewal commits
        invoices.afterTurn(turn).enlist(turn.id(), invoice);
        return subscription.renew(period);
    }

    @Override
    public Subscription receive(Subscription subscription, Subscription.Message message, Turn turn) {
        return switch (message) {
            case Subscription.Payment payment -> subscription.credit(payment.cents());
            case Subscription.Cancellation _ -> subscription.cancel();
        };
    }
}
