package dev.dispatch.bench.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The HTTP client of the benchmark; its connections are kept alive and shared. Thread-safe. */
public final class Http {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_ATTEMPTS = 5;

    private final JsonMapper json = new JsonMapper();
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();

    /** The underlying client, for web sockets. */
    public HttpClient client() {
        return client;
    }

    /** A POST request with a JSON body. */
    public static HttpRequest post(URI uri, String body) {
        return post(uri, body, Duration.ZERO);
    }

    /** The same for a request that keeps the server busy for a time. */
    public static HttpRequest post(URI uri, String body, Duration work) {
        return HttpRequest.newBuilder(uri)
                .timeout(TIMEOUT.plus(work))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body))
                .build();
    }

    public static HttpRequest delete(URI uri) {
        return HttpRequest.newBuilder(uri).timeout(TIMEOUT).DELETE().build();
    }

    public static HttpRequest get(URI uri) {
        return HttpRequest.newBuilder(uri).timeout(TIMEOUT).build();
    }

    /** Whether the response to a GET has status 200; false if there is no response. */
    public boolean isOk(URI uri) {
        try {
            return exchange(get(uri)).statusCode() == 200;
        } catch (BenchException e) {
            return false;
        }
    }

    /** Sends a request and returns the response, whatever its status is. */
    public HttpResponse<String> exchange(HttpRequest request) {
        try {
            return client.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new BenchException("%s does not answer: %s".formatted(request.uri(), e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        }
    }

    /**
     * Sends a request and returns the body of the response.
     *
     * @throws BenchException if there is no response or its status is not 2xx
     */
    public String send(HttpRequest request) {
        return bodyOf(exchange(request));
    }

    /** The same for several requests at once. */
    public List<String> sendAll(List<HttpRequest> requests) {
        List<CompletableFuture<HttpResponse<String>>> responses = requests.stream()
                .map(request -> client.sendAsync(request, BodyHandlers.ofString()))
                .toList();
        try {
            return responses.stream().map(response -> bodyOf(response.join())).toList();
        } catch (CompletionException e) {
            throw new BenchException("one of %s has no answer: %s".formatted(requests, e.getCause()), e);
        }
    }

    /**
     * Sends an idempotent request, and repeats it after a 503. With millions of heroes, a center can exceed its own
     * timeout.
     */
    public String sendWithRetries(HttpRequest request) {
        HttpResponse<String> response = exchange(request);
        for (int attempt = 1; response.statusCode() == 503 && attempt < MAX_ATTEMPTS; attempt++) {
            System.err.println(request.uri() + " answered 503; retrying");
            Wait.sleep(Duration.ofSeconds(1));
            response = exchange(request);
        }
        return bodyOf(response);
    }

    private static String bodyOf(HttpResponse<String> response) {
        if (response.statusCode() / 100 != 2) {
            throw new BenchException(
                    "%s answered %d: %s".formatted(response.uri(), response.statusCode(), response.body()));
        }
        return response.body();
    }

    /** Sends a GET and returns the JSON of the response. */
    public JsonNode json(URI uri) {
        return json.readTree(send(get(uri)));
    }

    /** Sends a GET and returns the JSON of the response, or nothing if its status is 404. */
    public Optional<JsonNode> find(URI uri) {
        HttpResponse<String> response = exchange(get(uri));
        return response.statusCode() == 404 ? Optional.empty() : Optional.of(json.readTree(bodyOf(response)));
    }
}
