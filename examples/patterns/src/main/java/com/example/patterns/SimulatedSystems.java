package com.example.patterns;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Plays the systems that the patterns call. It only logs and waits, and some requests always fail. */
@Component
class SimulatedSystems implements TenantLimit.Exporter, BatchJoin.Mailer, TripSaga.Agency, LongTask.Ledger {
    private static final Logger log = LoggerFactory.getLogger(SimulatedSystems.class);

    private final Duration latency;

    SimulatedSystems(@Value("${patterns.latency}") Duration latency) {
        this.latency = latency;
    }

    @Override
    public void export(String tenant, String report, String idempotencyKey) throws IOException, InterruptedException {
        if (report.equals("broken")) {
            throw new IOException("The report is broken");
        }
        serve("export", tenant, report);
    }

    @Override
    public void mail(String batch, int recipient, String idempotencyKey) throws IOException, InterruptedException {
        if (recipient % 500 == 13) {
            throw new IOException("The mail has bounced");
        }
        serve("mail", batch, recipient);
    }

    @Override
    public void report(String batch, BitSet failedRecipients, String idempotencyKey) throws InterruptedException {
        serve("report", batch, failedRecipients);
    }

    @Override
    public boolean book(String item, String destination, String reference) throws InterruptedException {
        serve("book", reference, item);
        return !(item.equals("car") && destination.equals("Venice"));
    }

    @Override
    public void cancel(String item, String reference) throws InterruptedException {
        serve("cancel", reference, item);
    }

    @Override
    public long centsOnPage(String audit, int page) throws InterruptedException {
        serve("read", audit, page);
        return 100L * page;
    }

    private void serve(String action, String subject, Object detail) throws InterruptedException {
        Instant start = Instant.now();
        Thread.sleep(latency.toMillis());
        log.info("Served {} {}: {} from {} to {}", action, subject, detail, start, Instant.now());
    }
}
