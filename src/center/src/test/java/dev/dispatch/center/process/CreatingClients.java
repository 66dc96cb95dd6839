package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** One client for each center. Each creates up to 50 heroes a second until it is stopped, also while its center is down. */
final class CreatingClients implements AutoCloseable {
    private final Set<String> created = ConcurrentHashMap.newKeySet();
    private final Set<String> unexpected = ConcurrentHashMap.newKeySet();
    private final AtomicInteger attempts = new AtomicInteger();
    private final String prefix;
    private final ScheduledExecutorService clients;

    /** The names of the heroes begin with {@code prefix}. */
    CreatingClients(String prefix, List<CenterApi> centers) {
        this.prefix = prefix;
        clients = Executors.newScheduledThreadPool(centers.size());
        for (CenterApi center : centers) {
            var unused = clients.scheduleWithFixedDelay(() -> create(center), 0, 20, TimeUnit.MILLISECONDS);
        }
    }

    /** The names of the heroes whose creation was acknowledged. */
    Set<String> created() {
        return created;
    }

    /** The answers that are neither 201 nor 503. */
    Set<String> unexpected() {
        return unexpected;
    }

    /** A center that is down or leaving refuses. */
    private void create(CenterApi center) {
        String name = prefix + " " + attempts.incrementAndGet();
        try {
            HttpResponse<String> answer = center.send("POST", "/api/heroes", "{\"name\": \"%s\"}".formatted(name));
            if (answer.statusCode() == 201) {
                created.add(name);
            } else if (answer.statusCode() != 503) {
                unexpected.add(answer.statusCode() + " " + answer.body());
            }
        } catch (AssertionError unanswered) {
            // the center is down, or the answer was lost; then the hero may exist or not
        }
    }

    /** Waits for the last answers. */
    @Override
    public void close() {
        clients.shutdown();
        try {
            assertThat(clients.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
