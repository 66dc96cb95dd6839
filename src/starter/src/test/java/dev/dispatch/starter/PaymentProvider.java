package dev.dispatch.starter;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.springframework.util.function.ThrowingSupplier;

/** Calls the webhook of the billing example at least once for each payment, and keeps its own books. Thread-safe. */
final class PaymentProvider implements AutoCloseable {
    private static final long PAUSE_MILLIS = 250;

    private record Payment(String customer, int id, long cents) {
        /** The database refuses a negative amount, after the transaction has sent its message. */
        Payment rolledBack() {
            return new Payment(customer, id, -cents);
        }

        int expectedStatus() {
            return cents > 0 ? 200 : 400;
        }
    }

    private final Network.Host host;
    private final List<String> customers;
    private final Supplier<String> loadBalancer;
    private final Random random = new Random();
    private final List<Payment> payments = new CopyOnWriteArrayList<>();

    /** Makes all calls, so no other thread touches {@link #unanswered}. */
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();

    private final List<Payment> unanswered = new ArrayList<>();
    private final Future<?> paying;

    /**
     * Starts to pay.
     *
     * @param loadBalancer returns the URL of the subscriptions at some instance, which may be down
     */
    PaymentProvider(Network.Host host, List<String> customers, Supplier<String> loadBalancer) {
        this.host = host;
        this.customers = customers;
        this.loadBalancer = loadBalancer;
        this.paying = sender.scheduleWithFixedDelay(this::pay, 0, PAUSE_MILLIS, MILLISECONDS);
    }

    /** Returns right after some calls of the webhook, while their messages are likely still on the way. */
    void payNow() throws ExecutionException, InterruptedException {
        sender.submit(this::pay).get();
    }

    /** Makes no more payments, and waits until all are acknowledged. */
    void finish() throws ExecutionException, InterruptedException {
        if (!paying.cancel(false)) {
            paying.get(); // throws what has ended it
        }
        await().atMost(2, MINUTES)
                .untilAsserted(
                        () -> assertThat(sender.submit(this::deliver).get()).isEmpty());
    }

    int count() {
        return payments.size();
    }

    long paidBy(String customer) {
        return payments.stream()
                .filter(payment -> payment.customer().equals(customer))
                .mapToLong(Payment::cents)
                .sum();
    }

    private void pay() {
        if (unanswered.isEmpty()) {
            // A repeat would hide the loss of a message, so only payments with an even id have repeats
            Payment repeated = newPayment();
            Payment single = newPayment();
            Payment old = payments.get(2 * random.nextInt(payments.size() / 2));
            unanswered.addAll(List.of(single.rolledBack(), repeated, repeated, old, single));
        }
        deliver();
    }

    private Payment newPayment() {
        Payment payment = new Payment(
                customers.get(random.nextInt(customers.size())), payments.size(), random.nextInt(1, 1_000_000));
        payments.add(payment);
        return payment;
    }

    /** Makes all unanswered calls at once, and returns those that need a retry. */
    private List<Payment> deliver() {
        List<Payment> batch = List.copyOf(unanswered);
        StringBuilder curl = new StringBuilder(
                BillingCluster.CURL + " --parallel --parallel-immediate -X POST -w '%{urlnum} %{http_code}\\n'");
        for (Payment payment : batch) {
            curl.append(" -o /dev/null '%s/%s/payments?id=%d&cents=%d'"
                    .formatted(loadBalancer.get(), payment.customer(), payment.id(), payment.cents()));
        }
        List<String> answers = ThrowingSupplier.of(() -> host.run(curl + " 2>/dev/null || true"))
                .get()
                .lines()
                .toList();
        assertThat(answers).as("answers to %s", curl).hasSameSizeAs(batch);
        for (int i = 0; i < batch.size(); i++) {
            if (answers.contains(i + " " + batch.get(i).expectedStatus())) {
                unanswered.remove(batch.get(i));
            }
        }
        return List.copyOf(unanswered);
    }

    @Override
    public void close() {
        sender.shutdownNow();
    }
}
