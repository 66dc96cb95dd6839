package com.example.billing;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.billing.Subscription.Cancellation;
import com.example.billing.Subscription.Payment;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SubscriptionWorkerTests {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
    private static final Duration PERIOD = Duration.ofDays(30);

    private final List<Invoice> issued = new ArrayList<>();

    private final Worker<Invoice> issuer = new Worker<>() {
        @Override
        public Invoice turn(Invoice invoice, Turn turn) {
            issued.add(invoice);
            return invoice;
        }

        @Override
        public Schedule schedule(Invoice invoice) {
            return Schedule.once();
        }
    };

    // Both kinds share one clock
    private final TestWorkers<Invoice> invoices = new TestWorkers<>(issuer, Invoice.class, START);
    private final TestWorkers<Subscription> subscriptions =
            new TestWorkers<>(new SubscriptionWorker(invoices, PERIOD), Subscription.class, invoices);

    @BeforeEach
    void subscribe() {
        subscriptions.enlist("Ada", new Subscription(900, 0, START, false));
    }

    @Test
    void repeatedPaymentCountsOnce() {
        subscriptions.send("Ada", new Payment("pay-1", 2000));
        subscriptions.pass(Duration.ofDays(1));
        subscriptions.send("Ada", new Payment("pay-1", 2000));
        subscriptions.send("Ada", new Payment("pay-2", 50));
        subscriptions.pass(Duration.ofDays(1));

        assertThat(subscriptions.find("Ada").orElseThrow().state().balance()).isEqualTo(2000 + 50 - 900);
    }

    @Test
    void eachRenewalHasOneInvoiceUntilTheCancellation() {
        subscriptions.pass(Duration.ofDays(45));
        assertThat(subscriptions.call("Ada", new Cancellation()).balance()).isEqualTo(-1800);
        subscriptions.pass(Duration.ofDays(365));

        assertThat(issued).containsExactly(new Invoice("Ada", START, 900), new Invoice("Ada", START.plus(PERIOD), 900));
    }

    @Test
    void turnThatAnOperatorRunsDoesNotChargeACancelledSubscription() {
        subscriptions.pass(Duration.ofDays(1));
        Subscription cancelled = subscriptions.call("Ada", new Cancellation());

        subscriptions.run("Ada");
        subscriptions.pass(Duration.ofDays(1));

        assertThat(subscriptions.find("Ada").orElseThrow().state()).isEqualTo(cancelled);
        assertThat(issued).hasSize(1);
    }
}
