package dev.dispatch.bench.faults;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Wait;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests in turn to the centers that were ready at their last probe. A refused connection goes to the next
 * center. A request without an answer or with a 5xx has failed, and is retried once after a second. Thread-safe.
 */
final class LoadBalancer implements HeroClient.Route, AutoCloseable {
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(12);

    /**
     * The requests of some time.
     *
     * @param sent without retries
     * @param failures of first attempts, one sentence each
     * @param uncured failures of retries
     */
    record Requests(int sent, List<String> failures, List<String> uncured) {}

    private final Http http;
    private final List<URI> centers;
    private final Set<URI> ready = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService probes;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger sent = new AtomicInteger();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Queue<String> uncured = new ConcurrentLinkedQueue<>();

    /** All centers must be ready. */
    LoadBalancer(Http http, List<URI> centers) {
        this.http = http;
        this.centers = centers;
        ready.addAll(centers);
        probes = Executors.newScheduledThreadPool(centers.size());
        long interval = PROBE_INTERVAL.toMillis();
        for (URI center : centers) {
            var unused = probes.scheduleWithFixedDelay(() -> probe(center), interval, interval, TimeUnit.MILLISECONDS);
        }
    }

    private void probe(URI center) {
        if (http.isOk(center.resolve("/readyz"))) {
            ready.add(center);
        } else {
            ready.remove(center);
        }
    }

    /** The requests since the last call. */
    Requests takeRequests() {
        return new Requests(sent.getAndSet(0), take(failures), take(uncured));
    }

    private static List<String> take(Queue<String> queue) {
        return Stream.generate(queue::remove).limit(queue.size()).toList();
    }

    @Override
    public @Nullable HttpResponse<String> send(String path, UnaryOperator<HttpRequest.Builder> request) {
        sent.incrementAndGet();
        HttpResponse<String> answer = attempt(path, request, failures);
        if (answer != null) {
            return answer;
        }
        Wait.sleep(Duration.ofSeconds(1));
        answer = attempt(path, request, uncured);
        // The first attempt may have made the change
        boolean repeated = answer != null
                && !answer.request().method().equals("GET")
                && Set.of(404, 409).contains(answer.statusCode());
        return repeated ? null : answer;
    }

    private @Nullable HttpResponse<String> attempt(
            String path, UnaryOperator<HttpRequest.Builder> request, Queue<String> failed) {
        String failure = "no center is ready and accepts a connection";
        List<URI> candidates = centers.stream().filter(ready::contains).toList();
        int first = next.getAndIncrement();
        for (int i = 0; i < candidates.size(); i++) {
            URI uri = candidates.get((first + i) % candidates.size()).resolve(path);
            try {
                HttpResponse<String> answer =
                        http.exchange(request.apply(HttpRequest.newBuilder(uri).timeout(TIMEOUT))
                                .build());
                if (answer.statusCode() < 500) {
                    return answer;
                }
                failure = "%s answered %d: %s".formatted(uri, answer.statusCode(), answer.body());
                break;
            } catch (BenchException e) {
                if (!(e.getCause() instanceof ConnectException)) {
                    failure = String.valueOf(e.getMessage());
                    break;
                }
            }
        }
        failed.add(failure);
        return null;
    }

    @Override
    public void close() {
        probes.shutdownNow();
    }
}
