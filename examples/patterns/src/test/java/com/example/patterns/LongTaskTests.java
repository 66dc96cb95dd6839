package com.example.patterns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import com.example.patterns.LongTask.Audit;
import dev.dispatch.worker.TestWorkers;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LongTaskTests {
    private final LongTask.Ledger ledger = mock();
    private final TestWorkers<Audit> audits = new TestWorkers<>(new LongTask(ledger), Audit.class, Instant.now());

    @Test
    void interruptRepeatsOnePageAndTheResultStays() throws Exception {
        when(ledger.centsOnPage(any(), anyInt())).thenReturn(100L);
        when(ledger.centsOnPage("2026", 7))
                .thenThrow(new InterruptedException())
                .thenReturn(5L);
        audits.enlist("2026", Audit.of(10));

        audits.pass(Duration.ZERO);
        assertThat(audits.find("2026").orElseThrow().state()).isEqualTo(new Audit(10, 7, 700));

        audits.pass(Duration.ofDays(365));
        assertThat(audits.find("2026").orElseThrow().state()).isEqualTo(new Audit(10, 10, 905));
        verify(ledger, times(11)).centsOnPage(any(), anyInt());
    }

    @Test
    void emptyAuditReadsNothing() throws Exception {
        audits.enlist("2026", Audit.of(0));

        audits.pass(Duration.ofDays(1));

        verify(ledger, never()).centsOnPage(any(), anyInt());
    }
}
