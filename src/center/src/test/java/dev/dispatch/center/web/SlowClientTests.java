package dev.dispatch.center.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;

@CenterTest
@Slow
class SlowClientTests {
    /** Of each kind. By default, Tomcat has 200 threads. */
    private static final int CLIENTS = 120;

    /** Tomcat asks for the body when a thread begins to serve the request. */
    private static final String UNFINISHED = """
            POST /api/heroes HTTP/1.1
            Host: localhost
            Content-Type: application/json
            Content-Length: 1000
            Expect: 100-continue

            """;

    /** Its answer has 1.5 MB, which does not fit into the buffers of the connection. */
    private static final String LARGE = "GET /swagger-ui/swagger-ui-bundle.js HTTP/1.1\nHost: localhost\n\n";

    private final List<Socket> clients = new ArrayList<>();

    @AfterEach
    void disconnect() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
    }

    @Test
    void clientsThatStallWhileTheySendOrReadStopNobody(@LocalServerPort int port) throws Exception {
        for (int i = 0; i < CLIENTS; i++) {
            assertThat(firstLine(port, UNFINISHED)).startsWith("HTTP/1.1 100");
            assertThat(firstLine(port, LARGE)).startsWith("HTTP/1.1 200");
        }

        assertThat(new Visitor(port).get("/api/heroes").statusCode()).isEqualTo(200);
    }

    /** Sends a request and reads no more than the beginning of the answer. */
    private String firstLine(int port, String request) throws IOException {
        Socket client = new Socket();
        clients.add(client);
        client.setReceiveBufferSize(16_384);
        client.setSoTimeout((int) Duration.ofSeconds(30).toMillis());
        client.connect(new InetSocketAddress("localhost", port));
        client.getOutputStream().write(request.replace("\n", "\r\n").getBytes(UTF_8));
        return new String(client.getInputStream().readNBytes(12), UTF_8);
    }
}
