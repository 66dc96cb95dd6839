package dev.dispatch.engine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.dispatch.engine.background.Meters;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.testing.LoggedWarnings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class OutageDetectorTests {

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(OutageDetector.class);

    @RegisterExtension
    final LoggedWarnings statusWarnings = new LoggedWarnings(StoreStatus.class);

    private long seconds;
    private final StoreStatus status = new StoreStatus(
            Meters.NONE, DispatchProperties.Acknowledge.PREFER_STORED, () -> TimeUnit.SECONDS.toNanos(seconds));
    private final OutageDetector outages = status.outages;

    @BeforeEach
    void watch() {
        outages.watchThisThread();
    }

    @Test
    void manyShortWaitsAreNoSilence() {
        for (int statement = 0; statement < 20; statement++) {
            outages.beginWait();
            seconds++;
            assertThat(outages.outage()).isNull();
            outages.endWait();
            seconds += 3;
            assertThat(outages.outage()).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"17, 18, 1", "17, 17, 0", "2, 18, 0", "-60, 18, 0"})
    void onlyAStatementThatOutlastsAnOutageIsAborted(long answersSince, long now, int aborts) throws SQLException {
        Connection connection = mock();
        outages.use(connection);
        outages.beginWait();
        seconds = now;

        outages.abortStalledStatement(TimeUnit.SECONDS.toNanos(answersSince), Runnable::run);
        outages.abortStalledStatement(TimeUnit.SECONDS.toNanos(answersSince), Runnable::run);

        verify(connection, times(aborts)).abort(any());
    }

    @Test
    void connectionThatIsBackInItsPoolIsNotAborted() {
        Connection connection = mock();
        outages.use(connection);
        outages.beginWait();
        seconds = 18;

        outages.abortStalledStatement(TimeUnit.SECONDS.toNanos(17), abort -> {
            outages.use(null);
            abort.run();
        });

        verifyNoInteractions(connection);
    }

    @Test
    void firstCommitEndsAnOutage() {
        outages.failed("refused");
        outages.committed();

        assertThat(outages.outage()).isNull();
    }

    @Test
    void storeIsAwayFromItsSecondFailureUntilItsNextSuccess() {
        outages.succeeded();
        outages.failed("refused");
        assertThat(outages.outage()).isNull();

        outages.failed("refused");
        assertThat(outages.outage()).contains("not durable", "refused");

        outages.succeeded();
        assertThat(outages.outage()).isNull();
    }

    @Test
    void failureAtTheStartIsAnOutageAtOnce(CapturedOutput output) {
        outages.failed("refused");

        assertThat(outages.outage()).contains("refused").isSubstringOf(output);
    }

    @Test
    void freezeOfThisProcessIsNoOutage(CapturedOutput output) {
        outages.succeeded();
        outages.beginWait();
        seconds += 30;

        assertThat(outages.outage()).isNull();
        outages.endWait();
        outages.failed("The server has ended the idle session");

        assertThat(outages.outage()).isNull();
        assertThat(output).doesNotContain("not durable");
    }

    @Test
    void eachOutageHasOneWarning(CapturedOutput output) {
        for (int outage = 0; outage < 2; outage++) {
            status.succeeded();
            List.of("Connection lost.", "Connection refused.", "Starting up.").forEach(status::failed);
            assertThat(status.outage()).endsWith("Starting up");
        }

        assertThat(output.getAll().lines())
                .filteredOn(line -> line.contains("; retrying"))
                .hasSize(2)
                .allMatch(
                        line -> line.contains("not durable, because the store is away: Connection refused; retrying"));
    }

    @Test
    void shortSilencesAreLoggedOnceAndEachLongOneAgain(CapturedOutput output) {
        for (int length : List.of(3, 3, 20, 3, 20)) {
            outages.beginWait();
            for (int second = 1; second <= length; second++) {
                seconds++;
                assertThat(outages.outage() != null).isEqualTo(second > 2);
            }
            outages.succeeded();
            outages.endWait();
        }

        assertThat(output.getAll().lines())
                .filteredOn(line -> line.contains("has not answered"))
                .hasSize(3);
    }
}
