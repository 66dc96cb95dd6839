package com.example.billing;

import dev.dispatch.worker.Kind;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.time.ZoneOffset;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Issues one invoice, and ends. If it fails, Dispatch retries it while the subscription goes on. */
@Component
@Kind("invoices")
class InvoiceWorker implements Worker<Invoice> {
    private final JdbcClient jdbc;

    InvoiceWorker(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @Override
    public Schedule schedule(Invoice invoice) {
        return Schedule.once();
    }

    @Override
    public Invoice turn(Invoice invoice, Turn turn) {
        // A crash can repeat this turn. Its id stays the same, so the primary key prevents a second invoice
        jdbc.sql("INSERT INTO invoices (id, customer, period_start, cents) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING")
                .params(turn.id(), invoice.customer(), invoice.periodStart().atOffset(ZoneOffset.UTC), invoice.cents())
                .update();
        turn.finish();
        return invoice;
    }
}
