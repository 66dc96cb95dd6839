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

/**
 * One client for each center. Each creates up to 50 heroes a second until it is stopped, also while its center is down.
 */
final class CreatingClients implements AutoCloseable {
    private final Set<String> created = ConcurrentHashMap.newKeySet();
    private final Set<String> terminated = ConcurrentHashMap.newKeySet();
    private final Set<String> unexpected = ConcurrentHashMap.newKeySet();
    private final AtomicInteger attempts = new AtomicInteger();
    private final String prefix;
    private final boolean terminates;
    private final ScheduledExecutorService clients;

    /** The names of the heroes begin with {@code prefix}. */
    CreatingClients(String prefix, List<CenterApi> centers) {
        this(prefix, centers, false);
    }

    private CreatingClients(String prefix, List<CenterApi> centers, boolean terminates) {
        this.prefix = prefix;
        this.terminates = terminates;
        clients = Executors.newScheduledThreadPool(centers.size());
        for (CenterApi center : centers) {
            var _ = clients.scheduleWithFixedDelay(() -> work(center), 0, 20, TimeUnit.MILLISECONDS);
        }
    }

    /** Clients that also terminate the older half of their heroes. */
    static CreatingClients alsoTerminating(String prefix, List<CenterApi> centers) {
        return new CreatingClients(prefix, centers, true);
    }

    /** The names of the heroes whose termination was acknowledged. */
    Set<String> terminated() {
        return terminated;
    }

    /** The names of the heroes whose creation was acknowledged, and that no client has tried to terminate. */
    Set<String> created() {
        return created;
    }

    /** The answers that are neither a success nor 503. */
    Set<String> unexpected() {
        return unexpected;
    }

    private void work(CenterApi center) {
        int number = attempts.incrementAndGet();
        String name = prefix + " " + number;
        if (!send(center, "POST", "/api/heroes", "{\"name\": \"%s\"}".formatted(name), 201)) {
            return;
        }
        created.add(name);
        // An old hero, which the store probably has
        String old = prefix + " " + number / 2;
        if (terminates
                && created.remove(old)
                && send(center, "DELETE", "/api/heroes/" + old.replace(" ", "%20"), "", 204)) {
            terminated.add(old);
        }
    }

    /** Returns whether the center has acknowledged the change. A center that is down or leaving refuses. */
    private boolean send(CenterApi center, String method, String path, String json, int expected) {
        try {
            HttpResponse<String> answer = center.send(method, path, json);
            if (answer.statusCode() != expected && answer.statusCode() != 503) {
                unexpected.add(answer.statusCode() + " " + answer.body());
            }
            return answer.statusCode() == expected;
        } catch (AssertionError unanswered) {
            return false; // the center is down, or the answer was lost; then the change may be made or not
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
