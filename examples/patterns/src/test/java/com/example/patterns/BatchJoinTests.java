package com.example.patterns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.reset;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

import com.example.patterns.BatchJoin.Batch;
import com.example.patterns.BatchJoin.Mail;
import dev.dispatch.worker.AutoConfigureTestWorkers;
import dev.dispatch.worker.TestWorkers;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest(classes = BatchJoin.class)
@AutoConfigureTestWorkers
class BatchJoinTests {
    @MockitoBean
    BatchJoin.Mailer mailer;

    @Autowired
    TestWorkers<Batch> batches;

    @Autowired
    TestWorkers<Mail> mails;

    @Test
    void lastStepRunsOnceAndLearnsWhichMailsHaveFailed() throws Exception {
        start(10_000, 13, 9_999);
        assertThat(news().ended()).isEqualTo(9_998);
        verify(mailer, never()).report(any(), any(), any());

        batches.pass(Duration.ofSeconds(8));
        batches.run("news");

        assertReportsOnce(13, 9_999);
        verify(mailer, times(9_998 + 2 * 3)).mail(any(), anyInt(), any());
    }

    @Test
    void terminatedMailHasFailedAndKeepsItsOutcome() throws Exception {
        start(5, 1, 2);
        reset(mailer);

        mails.terminate(news().id() + " 1");

        assertReportsOnce(1);
        assertThat(mails.findEnded(news().id() + " 1").orElseThrow().terminated())
                .isTrue();
    }

    @Test
    void mailsThatAnOperatorPausesDuringAnOutageAreSentAfterwards() throws Exception {
        start(3, 0, 1, 2);
        mails.stream().forEach(mail -> mails.pause(mail.name()));
        batches.pass(Duration.ofHours(1));

        reset(mailer);
        mails.stream().forEach(mail -> mails.resume(mail.name()));

        assertReportsOnce();
        verify(mailer, times(3)).mail(any(), anyInt(), any());
    }

    @Test
    void mailThatKeepsCrashingHasFailed() throws Exception {
        doThrow(new OutOfMemoryError()).when(mailer).mail(any(), eq(1), any());

        start(2);

        assertReportsOnce(1);
    }

    @Test
    void batchIgnoresTheMailsOfATerminatedOneWithItsName() throws Exception {
        start(1, 0);
        batches.pass(Duration.ofSeconds(1));
        batches.terminate("news");
        start(1);
        batches.pass(Duration.ofSeconds(2)); // the old mail reports its failure, and the new one has an attempt left
        reset(mailer);

        assertReportsOnce();
    }

    @Test
    void failedLastStepIsRetriedWithTheSameKey() throws Exception {
        doThrow(new IOException("Down")).doNothing().when(mailer).report(any(), any(), any());
        start(1);

        batches.pass(Duration.ofMinutes(1));

        verify(mailer, times(2)).report("news", new BitSet(), news().id().toString());
    }

    @Test
    void emptyBatchReports() throws Exception {
        start(0);

        assertReportsOnce();
    }

    @Test
    void badSizeIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> Batch.of(-1));
        assertThatIllegalArgumentException().isThrownBy(() -> Batch.of(100_001));
    }

    private void start(int size, int... bouncing) throws Exception {
        for (int recipient : bouncing) {
            doThrow(new IOException("Bounced")).when(mailer).mail(any(), eq(recipient), any());
        }
        batches.enlist("news", Batch.of(size));
        batches.pass(Duration.ZERO);
    }

    private void assertReportsOnce(int... failed) throws Exception {
        batches.pass(Duration.ofMinutes(1));
        ArgumentCaptor<BitSet> reported = ArgumentCaptor.captor();
        verify(mailer).report(eq("news"), reported.capture(), any());
        assertThat(reported.getValue().stream().toArray()).isEqualTo(failed);
        assertThat(mails.stream()).isEmpty();
    }

    private Batch news() {
        return batches.find("news").orElseThrow().state();
    }
}
