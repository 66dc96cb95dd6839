package dev.dispatch.bench.peer;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP API of a peer: readiness, creation of heroes, and metrics. */
public final class PeerServer {
    private static final Logger log = LoggerFactory.getLogger(PeerServer.class);
    private static final int THREADS = 4;
    private static final Pattern CREATION_QUERY = Pattern.compile("from=(\\d{1,9})&count=(\\d{1,9})");

    private final HttpServer http;
    private final PeerMember member;

    private PeerServer(HttpServer http, PeerMember member) {
        this.http = http;
        this.member = member;
    }

    public static PeerServer create(PeerOptions options, PeerMember member, TurnMetrics metrics) throws IOException {
        HttpServer http = HttpServer.create(options.httpAddress(), 0);
        http.setExecutor(Executors.newFixedThreadPool(THREADS));
        PeerServer server = new PeerServer(http, member);
        http.createContext("/ready", exchange -> respond(exchange, server.ready()));
        http.createContext("/heroes", exchange -> respond(exchange, server.enlist(exchange)));
        return server.answer("/metrics", metrics::prometheusText);
    }

    /** Adds a route that returns a text. */
    public PeerServer answer(String path, Supplier<String> body) {
        http.createContext(path, exchange -> respond(exchange, new Response(200, body.get())));
        return this;
    }

    /** Adds a route that runs an action. */
    public PeerServer on(String path, Runnable action) {
        return answer(path, () -> {
            action.run();
            return "done\n";
        });
    }

    /** Adds a route that passes the body of the request to an action. */
    public PeerServer receive(String path, Consumer<String> action) {
        http.createContext(path, exchange -> {
            action.accept(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            respond(exchange, new Response(200, "done\n"));
        });
        return this;
    }

    /**
     * Adds a route that computes a text from the body of the request. An exception becomes a response with status 500.
     */
    public PeerServer reply(String path, UnaryOperator<String> function) {
        http.createContext(path, exchange -> {
            String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            Response response;
            try {
                response = new Response(200, function.apply(request));
            } catch (RuntimeException e) {
                log.error("The request for {} has failed", path, e);
                response = new Response(500, e + "\n");
            }
            respond(exchange, response);
        });
        return this;
    }

    /** Serves until the process ends. */
    public void start() {
        http.start();
    }

    private Response ready() {
        return member.isReady() ? new Response(200, "ready\n") : new Response(503, "members are missing\n");
    }

    private Response enlist(HttpExchange exchange) {
        String query = exchange.getRequestURI().getQuery();
        Matcher matcher = CREATION_QUERY.matcher(query == null ? "" : query);
        if (!exchange.getRequestMethod().equals("POST") || !matcher.matches()) {
            return new Response(400, "send POST /heroes?from=0&count=1000\n");
        }
        int count = Integer.parseInt(matcher.group(2));
        try {
            member.enlist(Integer.parseInt(matcher.group(1)), count);
            return new Response(200, count + "\n");
        } catch (HeroCreationException | RuntimeException e) {
            return new Response(503, e + "\n");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Response(503, "interrupted\n");
        }
    }

    private static void respond(HttpExchange exchange, Response response) throws IOException {
        byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
        exchange.sendResponseHeaders(response.status(), body.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    private record Response(int status, String body) {}
}
