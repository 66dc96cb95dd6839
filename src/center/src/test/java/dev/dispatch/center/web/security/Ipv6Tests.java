package dev.dispatch.center.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.settings.HttpAddress;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.testing.NeedsIpv6;
import dev.dispatch.testing.TestSettings;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.TestPropertySource;

/**
 * A center that listens on the IPv6 loopback address. On a random port: a browser that opens localhost would prefer it
 * to that of a browser test with the same port.
 */
@CenterTest
@TestPropertySource(properties = {"dispatch.bind-address=::1", "dispatch.cluster.members=[::1]:1"})
@NeedsIpv6
class Ipv6Tests {
    private final Visitor visitor;
    private final int port;

    Ipv6Tests(Visitor visitor, @LocalServerPort int port) {
        this.visitor = visitor.at("http://[::1]:" + port);
        this.port = port;
    }

    @Test
    void pageOfCenterMayChangeAndSubscribe() throws Exception {
        String[] headers = {"Origin", visitor.origin(), "Content-Type", "application/json"};
        assertThat(visitor.send("POST", "/api/heroes", "{}", headers).statusCode())
                .isEqualTo(201);

        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .header("Origin", visitor.origin())
                .buildAsync(URI.create("ws://[::1]:" + port + "/ws"), new WebSocket.Listener() {})
                .get(30, TimeUnit.SECONDS);
        socket.abort();
    }

    /** Content policies allow no IPv6 addresses. */
    @Test
    void centerAnnouncesNameThatContentPolicyCanAllow() {
        assertThat(visitor.get("/api/centers").body()).contains("\"url\":\"http://localhost:" + port + "\"");
        assertThat(visitor.page("/").headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy ->
                        assertThat(policy).contains("connect-src 'self'").doesNotContain("["));
    }

    @Test
    void takenPortIsRefused() {
        CenterProperties settings = TestSettings.of(CenterProperties.class, "dispatch.port=" + port);

        assertThatExceptionOfType(StartRefusedException.class)
                .isThrownBy(() -> HttpAddress.requireFree(settings, InetAddress.getAllByName("::1")[0]))
                .withMessageContaining("PORT %d is taken", port);
    }
}
