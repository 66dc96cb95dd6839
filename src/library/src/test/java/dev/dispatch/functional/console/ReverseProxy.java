package dev.dispatch.functional.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.http.HttpHeaders;

/** Publishes some paths of an application under other names, for GET requests. The proxy logs in for the browser. */
final class ReverseProxy implements AutoCloseable {
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final int applicationPort;
    private final Map<String, String> rewrites;

    /** Each rewrite is a regular expression for a whole address, and its replacement. Other addresses get 404. */
    ReverseProxy(int applicationPort, Map<String, String> rewrites) throws IOException {
        this.applicationPort = applicationPort;
        this.rewrites = rewrites;
        server.createContext("/", this::answer);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String address = exchange.getRequestURI().toString();
        Optional<String> target = rewrites.entrySet().stream()
                .filter(rewrite -> address.matches(rewrite.getKey()))
                .map(rewrite -> address.replaceFirst(rewrite.getKey(), rewrite.getValue()))
                .findAny();
        try (exchange) {
            if (target.isPresent()) {
                forward(exchange, target.get());
            } else {
                exchange.sendResponseHeaders(404, -1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void forward(HttpExchange exchange, String target) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + applicationPort + target))
                        .header("Authorization", "Basic " + HttpHeaders.encodeBasicAuth("user", "secret", null))
                        .build(),
                BodyHandlers.ofByteArray());
        for (String name : List.of("Content-Type", "Content-Security-Policy", "Date")) {
            response.headers()
                    .allValues(name)
                    .forEach(value -> exchange.getResponseHeaders().add(name, value));
        }
        exchange.sendResponseHeaders(response.statusCode(), 0);
        exchange.getResponseBody().write(response.body());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
