package dev.dispatch.engine.save;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.testing.LoggedWarnings;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class OutageDetectorTests {

    @RegisterExtension
    final LoggedWarnings warnings = new LoggedWarnings(OutageDetector.class);

    private long seconds;
    private final OutageDetector outages =
            new OutageDetector(DispatchProperties.Acknowledge.PREFER_STORED, () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void storeIsAwayFromItsSecondFailureUntilItsNextSuccess() {
        outages.failed("refused");
        assertThat(outages.outage()).isNull();

        outages.failed("refused");
        assertThat(outages.outage()).contains("not durable", "refused");

        outages.succeeded();
        assertThat(outages.outage()).isNull();
    }

    @Test
    void shortSilencesAreLoggedOnceAndEachLongOneAgain(CapturedOutput output) {
        for (int length : List.of(3, 3, 20, 3, 20)) {
            outages.beginWait();
            for (int second = 1; second <= length; second++) {
                seconds++;
                assertThat(outages.outage() != null).isEqualTo(second > 2);
            }
            outages.endWait();
        }

        assertThat(output.getAll().lines())
                .filteredOn(line -> line.contains("has not answered"))
                .hasSize(3);
    }
}
