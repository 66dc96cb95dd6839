package dev.dispatch.center.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.settings.ListenAddress;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.TestSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpAddressTests {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 127.0.0.1, http://localhost:4900",
        "127.0.0.2, 127.0.0.2, http://127.0.0.2:4900",
        "10.0.0.3, 10.0.0.3, http://10.0.0.3:4900",
        "0.0.0.0, 10.0.0.3, http://10.0.0.3:4900",
        "0.0.0.0, 127.0.0.1, http://localhost:4900",
        "::1%1, ::1%1, http://localhost:4900",
        "::, fd00::1, 'http://[fd00:0:0:0:0:0:0:1]:4900'",
    })
    void urlHasBindAddressOrThatOfTheMember(String bind, String member, String url) throws UnknownHostException {
        assertThat(HttpAddress.url(
                        TestSettings.of(CenterProperties.class),
                        ListenAddress.bindAddress(TestSettings.of("dispatch.bind-address=" + bind)),
                        InetAddress.getByName(member).getHostAddress(),
                        4900))
                .isEqualTo(url);
    }

    @Test
    void portOfAnotherProgramIsRefused() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CenterProperties settings =
                    TestSettings.of(CenterProperties.class, "dispatch.port=" + taken.getLocalPort());

            assertThatExceptionOfType(StartRefusedException.class)
                    .isThrownBy(() -> HttpAddress.requireFree(settings, InetAddress.getLoopbackAddress()))
                    .withMessageStartingWith("PORT " + taken.getLocalPort() + " is taken");
        }
    }
}
