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
        assertThat(audits.find("2026").orElseThrow().state()).isEqualTo(new Audit(10, 7, 700, false));

        audits.pass(Duration.ofDays(365));
        assertThat(audits.find("2026").orElseThrow().state()).isEqualTo(new Audit(10, 10, 905, false));
        verify(ledger, times(11)).centsOnPage(any(), anyInt());
    }

    @Test
    void cancelStopsTheAuditHalfway() throws Exception {
        when(ledger.centsOnPage(any(), anyInt())).thenReturn(100L);
        audits.enlist("2026", Audit.of(4));
        audits.step();
        audits.step();

        audits.send("2026", new LongTask.Cancel());
        audits.pass(Duration.ofDays(1));

        assertThat(audits.find("2026").orElseThrow().state()).isEqualTo(new Audit(4, 2, 200, true));
        verify(ledger, times(2)).centsOnPage(any(), anyInt());
    }

    @Test
    void lateCancelLeavesTheResult() {
        audits.enlist("2026", Audit.of(4));
        audits.pass(Duration.ZERO);

        assertThat(audits.call("2026", new LongTask.Cancel())).isEqualTo(new Audit(4, 4, 0, false));
    }

    @Test
    void emptyAuditReadsNothing() throws Exception {
        audits.enlist("2026", Audit.of(0));

        audits.pass(Duration.ofDays(1));

        verify(ledger, never()).centsOnPage(any(), anyInt());
    }
}
