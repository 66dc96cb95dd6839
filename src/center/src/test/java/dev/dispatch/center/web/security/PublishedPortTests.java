package dev.dispatch.center.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.Slow;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;

/** A center in a container, which is published at a port that it does not know. */
@CenterTest
@TestPropertySource(properties = "dispatch.allowed-hosts=desk.example")
@Slow
record PublishedPortTests(Visitor visitor, @LocalServerPort int port) {
    /** The range includes the own port, as in a container. */
    @DynamicPropertySource
    static void ports(DynamicPropertyRegistry settings) {
        int own = FreePorts.first();
        settings.add("dispatch.port", () -> own);
        settings.add("dispatch.published-ports", () -> own + "-" + (own + 20));
    }

    @Test
    void portIsLearnedFromRequests() {
        callAt("localhost:" + (port + 7));
        await().until(() -> url().equals(published(7)));

        assertThat(visitor.page("/").body())
                .contains("<a href=\"" + published(7) + "\" dir=\"auto\">Gotham</a>")
                .contains("<meta name=\"dispatch-published\" content=\"%d-%d\">".formatted(port, port + 20));
        callAt("desk.example:" + (port + 8));
        await().until(() -> url().equals(published(8)));
    }

    @Test
    void otherPortsAndHostsAreIgnored() {
        callAt("127.0.0.1:" + (port + 2));

        callAt("localhost:" + (port - 1));
        callAt("localhost:" + (port + 21));
        callAt("evil.example:" + (port + 3));
        callAt("localhost");
        callAt("localhost:" + port); // from inside the container

        assertThat(visitor.page("/").body()).contains("curl -X POST &#39;" + published(2) + "/api/heroes");
    }

    private void callAt(String host) {
        visitor.raw("GET /api/cluster HTTP/1.1", "Host: " + host, "Connection: close");
    }

    private String url() {
        return visitor.read("/api/centers").path(0).path("url").asString();
    }

    private String published(int place) {
        return "http://localhost:" + (port + place);
    }
}
