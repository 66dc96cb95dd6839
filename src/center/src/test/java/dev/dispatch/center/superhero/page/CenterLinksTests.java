package dev.dispatch.center.superhero.page;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CenterLinksTests {
    @ParameterizedTest
    @CsvSource({
        "http://localhost:4901, http://localhost:4900, 127.0.0.1, http://127.0.0.1:4901",
        "http://localhost:4901, http://localhost:4900, desk.example, http://desk.example:4901",
        "http://localhost:4901, http://localhost:4900, [::1], http://[::1]:4901",
        "http://10.0.0.3:4901, http://10.0.0.3:4900, desk.example, http://desk.example:4901",
    })
    void loopbackAndOwnHostAreReplacedByHostOfRequest(String url, String self, String host, String reachable) {
        assertThat(CenterLinks.reachable(url, self, host)).isEqualTo(reachable);
    }

    @ParameterizedTest
    @CsvSource({
        "http://metropolis.example:4901, http://localhost:4900, localhost",
        "http://10.0.0.4:4901, http://10.0.0.3:4900, desk.example",
        "https://dispatch.example, https://dispatch.example, localhost",
    })
    void otherHostsAreKept(String url, String self, String host) {
        assertThat(CenterLinks.reachable(url, self, host)).isEqualTo(url);
    }
}
