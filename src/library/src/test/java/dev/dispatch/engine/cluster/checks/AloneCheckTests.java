package dev.dispatch.engine.cluster.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.TestSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AloneCheckTests {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        127.0.0.1 | tcp       | 127.0.0.1                     |
        127.0.0.1 | tcp       | 127.0.0.1:5801                |
        0.0.0.0   | tcp       | localhost                     |
        0.0.0.0   | tcp       | 127.0.0.1                     | without dispatch.cluster.members. Set that
        0.0.0.0   | multicast | 127.0.0.1                     | without dispatch.cluster.members. Set that
        127.0.0.1 | tcp       | 127.0.0.1:5701,127.0.0.1:5702 | they run with dispatch.cluster.name=dispatch
        0.0.0.0   | tcp       | 198.51.100.7                  | =198.51.100.7. Check that
        ::        | tcp       | [2001:db8::7]:5701            | reaches their TCP port 5701
        127.0.0.1 | tcp       | 198.51.100.7                  | Set dispatch.bind-address
        0.0.0.0   | multicast | 198.51.100.7                  | set dispatch.cluster.discovery=tcp
        """)
    void adviceNamesWhatToSet(String bind, String discovery, String members, @Nullable String expected)
            throws UnknownHostException {
        var settings =
                TestSettings.of("dispatch.cluster.discovery=" + discovery, "dispatch.cluster.members=" + members);

        String advice = AloneCheck.advice(settings.cluster(), InetAddress.getByName(bind));

        if (expected == null) {
            assertThat(advice).isNull();
        } else {
            assertThat(advice).contains(expected);
        }
    }
}
