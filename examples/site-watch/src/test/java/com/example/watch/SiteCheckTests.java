package com.example.watch;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpTimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SiteCheckTests {
    @Test
    @Timeout(60)
    void siteThatStallsWithinItsBodyTimesOut() throws IOException {
        HttpServer site = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        site.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write('<');
            exchange.getResponseBody().flush();
        });
        site.start();
        try {
            String url = "http://127.0.0.1:" + site.getAddress().getPort();

            assertThatExceptionOfType(HttpTimeoutException.class).isThrownBy(() -> new SiteCheck().status(url));
        } finally {
            site.stop(0);
        }
    }
}
