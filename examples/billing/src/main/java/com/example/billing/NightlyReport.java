package com.example.billing;

import dev.dispatch.worker.Recurring;
import dev.dispatch.worker.Turn;
import java.time.ZoneOffset;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Records the total of all invoices. One instance of the cluster runs it. */
@Component
class NightlyReport {
    private final JdbcClient jdbc;

    NightlyReport(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @Recurring(name = "report", cron = "${billing.report-cron}", zone = "UTC")
    void write(Turn turn) {
        jdbc.sql("""
                INSERT INTO reports (due_at, invoiced_cents)
                VALUES (?, (SELECT COALESCE(SUM(cents), 0) FROM invoices))
                ON CONFLICT DO NOTHING""").param(turn.dueAt().atOffset(ZoneOffset.UTC)).update();
    }
}
