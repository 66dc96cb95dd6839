package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that create, read and terminate heroes at all centers in turn, until they are closed. As behind a load
 * balancer, a refused connection goes to the next center. After a 503 or a lost answer, a client retries once, a second
 * later.
 */
final class RetryingClients implements AutoCloseable {
    private static final int CLIENTS = 3;
    private static final int NO_ANSWER = 0;
    private static final Executor AFTER_A_SECOND = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private final Queue<String> living = new ConcurrentLinkedQueue<>();
    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private final AtomicInteger names = new AtomicInteger();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger terminations = new AtomicInteger();
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(CLIENTS);
    private final String prefix;
    private final List<CenterApi> centers;

    /**
     * Starts the clients.
     *
     * @param prefix of the names of the heroes
     * @param centers a thread-safe list, in which the caller may replace centers
     */
    RetryingClients(String prefix, List<CenterApi> centers) {
        this.prefix = prefix;
        this.centers = centers;
        for (int client = 0; client < CLIENTS; client++) {
            var _ = clients.scheduleWithFixedDelay(this::work, 0, 150, TimeUnit.MILLISECONDS);
        }
    }

    /** The heroes that were created and not terminated. */
    Set<String> living() {
        return Set.copyOf(living);
    }

    int terminations() {
        return terminations.get();
    }

    /** The wrong answers, and the failures that the retry did not cure. */
    Set<String> failures() {
        return failures;
    }

    /** Creates a hero, and every other time terminates the oldest one, which has usually moved since. */
    private void work() {
        int number = names.incrementAndGet();
        String name = prefix + number;
        expect("POST", "/api/heroes", "{\"name\": \"%s\"}".formatted(name), 201, 409);
        expect("GET", "/api/heroes/" + name, "", 200, 200);
        living.add(name);
        if (number % 2 == 0) {
            String oldest = "/api/heroes/" + living.remove();
            expect("DELETE", oldest, "", 204, 404);
            expect("GET", oldest, "", 404, 404);
            terminations.incrementAndGet();
        }
    }

    /** {@code repeated} is the status of a retry whose first attempt took effect. */
    private void expect(String method, String path, String json, int expected, int repeated) {
        Answer first = send(method, path, json);
        if (first.status() == 503 || first.status() == NO_ANSWER) {
            Answer second = CompletableFuture.supplyAsync(() -> send(method, path, json), AFTER_A_SECOND)
                    .join();
            if (second.status() != expected && second.status() != repeated) {
                failures.add("%s %s %s: %s, then %s".formatted(method, path, json, first, second));
            }
        } else if (first.status() != expected) {
            failures.add("%s %s %s: %s".formatted(method, path, json, first));
        }
    }

    private Answer send(String method, String path, String json) {
        int first = calls.incrementAndGet();
        for (int next = first; ; next++) {
            try {
                var response = centers.get(next % centers.size()).call(method, path, json);
                return new Answer(response.statusCode(), response.body());
            } catch (IOException e) {
                if (!(e instanceof ConnectException) || next == first + centers.size()) {
                    return new Answer(NO_ANSWER, e.toString());
                }
            }
        }
    }

    /** Waits for the last answers. */
    @Override
    public void close() {
        clients.shutdown();
        try {
            assertThat(clients.awaitTermination(3, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
