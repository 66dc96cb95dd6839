package dev.dispatch.engine.turn.observation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class CauseChainTests {
    @Test
    void messageNamesEachCause() {
        Throwable failure = new IllegalStateException(
                "Could not send the reminder", new IOException(null, new ConnectException("refused\n again")));

        assertThat(CauseChain.of(failure).message())
                .isEqualTo(
                        "IllegalStateException: Could not send the reminder; caused by java.io.IOException; caused by ConnectException: refused; again");
    }

    @Test
    void causeThatItsWrapperRepeatsIsNamedOnce() {
        assertThat(CauseChain.of(new RuntimeException(new ConnectException("refused")))
                        .message())
                .isEqualTo("RuntimeException: java.net.ConnectException: refused");
    }

    @Test
    void cycleEnds() {
        Exception first = new Exception("first");
        first.initCause(new IOException("second", first));

        assertThat(CauseChain.of(first).message()).isEqualTo("Exception: first; caused by IOException: second");
    }

    @Test
    void longMessagesAndChainsDoNotHideTheRootCause() {
        Throwable failure = new ConnectException("refused");
        for (int i = 0; i < 50; i++) {
            failure = new IOException(i + "\0" + "😀".repeat(50_000), failure);
        }

        String message = CauseChain.of(failure).message();

        assertThat(message)
                .hasSizeLessThanOrEqualTo(1_001)
                .endsWith("caused by ConnectException: refused")
                .doesNotContain("\0");
        assertThat(StandardCharsets.UTF_8.newEncoder().canEncode(message)).isTrue();
    }
}
