package dev.dispatch.starter;

import static dev.dispatch.starter.BillingCluster.PERIOD_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.NeedsNetworks;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the billing example through faults, with the jar that users get. No expected balance comes from a worker: the
 * payments are those that the provider has sent, and the renewals are the rows in the table of invoices.
 */
@NeedsNetworks
@Nightly
class BillingIT {
    private static final List<String> CUSTOMERS =
            IntStream.range(0, 12).mapToObj(number -> "customer-" + number).toList();
    private static final long PRICE = 997;
    private static final int PAYMENTS_AFTER_EACH_FAULT = 20;
    private static final String EVEN_SECONDS = "0/2 * * * * *";
    private static final String ODD_SECONDS = "1/2 * * * * *";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    @AutoClose
    private final BillingCluster cluster = new BillingCluster(folder.resolve("billing/target/billing.jar"), folder);

    BillingIT() throws IOException {}

    @BeforeAll
    static void build() throws IOException, InterruptedException {
        Maven.packageExample("billing", folder);
    }

    @Test
    void everyBalanceEqualsItsDistinctPaymentsMinusItsRenewals() throws Exception {
        cluster.start(3, EVEN_SECONDS);
        eventually("the start", () -> cluster.assertActing(3));
        for (String customer : CUSTOMERS) {
            eventually("a subscription", () -> subscribe(customer));
        }

        try (PaymentProvider provider = cluster.startPaying(CUSTOMERS)) {
            goThroughFaults(provider);
            provider.finish();
            for (String customer : CUSTOMERS) {
                eventually(
                        "a cancellation",
                        () -> assertThat(cluster.request("DELETE", customer)
                                        .get("cancelled")
                                        .asBoolean())
                                .isTrue());
            }

            awaitRest();
            eventually("the books", () -> assertBooksAgree(provider));
            eventually(
                    "the last report",
                    () -> assertThat(lastReport("invoiced_cents"))
                            .isEqualTo(cluster.query("SELECT count(*) * %d FROM invoices".formatted(PRICE))));

            // The control: the check notices one cent that the provider has not paid
            cluster.request("POST", CUSTOMERS.get(0) + "/payments?id=control&cents=1");
            eventually(
                    "the control",
                    () -> assertThatThrownBy(() -> assertBooksAgree(provider))
                            .hasMessageContaining("balance of " + CUSTOMERS.get(0)));
        }
    }

    /** Safe to retry, also after a request that failed but took effect. */
    private void subscribe(String customer) throws IOException {
        if (cluster.query("SELECT name FROM dispatch_workers WHERE name = '%s'".formatted(customer))
                .isEmpty()) {
            cluster.request("POST", customer + "?price=" + PRICE);
        }
    }

    private void goThroughFaults(PaymentProvider provider) throws Exception {
        awaitProgress("the start", 3, provider);

        cluster.split();
        awaitProgress("the split", 2, provider);
        cluster.heal();
        awaitProgress("the end of the split", 3, provider);

        provider.payNow();
        cluster.killOldest();
        awaitProgress("the kill of one instance", 2, provider);

        for (int i = 0; i < 2; i++) {
            cluster.start(1, ODD_SECONDS);
            eventually("a join", () -> cluster.assertActing(3));
            cluster.stopOldest();
        }
        awaitProgress("the rolling deploy", 2, provider);
        eventually(
                "the new schedule of the report",
                () -> assertThat(lastReport("extract(second FROM due_at)::int % 2"))
                        .containsExactly("1"));

        provider.payNow();
        cluster.killAll();
        cluster.start(1, ODD_SECONDS);
        awaitProgress("the kill of all instances", 1, provider);
    }

    /**
     * Waits until so many instances act, and then for new payments, a new invoice of each customer, and a new report.
     */
    private void awaitProgress(String event, int instances, PaymentProvider provider) {
        eventually("the members after " + event, () -> cluster.assertActing(instances));
        Instant now = Instant.now();
        int payments = provider.count();
        eventually("progress after " + event, () -> {
            assertThat(provider.count()).as("payments").isGreaterThan(payments + PAYMENTS_AFTER_EACH_FAULT);
            assertThat(cluster.query("SELECT customer FROM invoices WHERE period_start > '%s'".formatted(now)))
                    .containsAll(CUSTOMERS);
            assertThat(lastReport("due_at > '%s'".formatted(now)))
                    .as("a new report")
                    .containsExactly("t");
        });
    }

    /**
     * Waits until nothing is on its way, so that no duplicate can arrive after the check. A dead letter fails this
     * wait.
     */
    private void awaitRest() {
        eventually(
                "the last messages and invoices",
                () -> assertThat(cluster.query("""
                SELECT o::text FROM dispatch_outbox o
                UNION ALL SELECT m::text FROM dispatch_messages m
                UNION ALL SELECT w::text FROM dispatch_workers w WHERE kind = 'invoices' AND ended_at IS NULL""")).isEmpty());
    }

    private void assertBooksAgree(PaymentProvider provider) throws IOException {
        for (String customer : CUSTOMERS) {
            List<String> periods = cluster.query("""
                    SELECT extract(epoch FROM period_start - min(period_start) OVER ())::int
                    FROM invoices WHERE customer = '%s' ORDER BY 1""".formatted(customer));
            assertThat(periods)
                    .as("invoiced periods of %s, in seconds from the first", customer)
                    .isEqualTo(LongStream.range(0, periods.size())
                            .mapToObj(period -> "" + period * PERIOD_SECONDS)
                            .toList());
            assertThat(cluster.request("GET", customer).get("balance").asLong())
                    .as("balance of %s", customer)
                    .isEqualTo(provider.paidBy(customer) - periods.size() * PRICE);
        }
    }

    private List<String> lastReport(String column) {
        return cluster.query("SELECT %s FROM reports ORDER BY due_at DESC LIMIT 1".formatted(column));
    }

    /** Also retries failed requests, because a call can time out on a busy machine. */
    private static void eventually(String what, ThrowingRunnable assertion) {
        await("%s; the logs are in %s".formatted(what, folder))
                .atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .ignoreException(IOException.class)
                .untilAsserted(assertion);
    }
}
