package dev.dispatch.bench.faults;

import dev.dispatch.bench.cluster.BenchException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Enlists and terminates heroes, one request at a time, and keeps what the centers acknowledged. No other client uses
 * its names. Its thread runs from {@code start()} to {@code stop()}; the other methods must not be called meanwhile.
 */
final class HeroClient {
    /** The first word of all names. */
    static final String PREFIX = "Guest";

    static final long PAUSE_MILLIS = 100;

    /** A slower answer may be that of a retry, after an attempt without an answer. */
    private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(1);

    private static final int HEROES = 150;

    /** The way of requests to a center. */
    interface Route {
        /** Returns null if the outcome is unknown. {@code request} adds the method and the body. */
        @Nullable
        HttpResponse<String> send(String path, UnaryOperator<HttpRequest.Builder> request);
    }

    private final int number;
    private final Route route;
    private final boolean readsBack;
    private final Random random;
    private final JsonMapper json = new JsonMapper();
    private final Map<String, HeroFate> fates = new HashMap<>();
    private final Map<Integer, Integer> statuses = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private int names;
    private volatile boolean stopped;
    private Thread thread = new Thread();

    /** With {@code readsBack}, the client reads each hero after it has changed the hero. */
    HeroClient(int number, Route route, boolean readsBack, long seed) {
        this.number = number;
        this.route = route;
        this.readsBack = readsBack;
        this.random = new Random(seed);
    }

    /** What is known of each name. The checker updates it. */
    Map<String, HeroFate> fates() {
        return fates;
    }

    /** The number of answers by status since the last call; 0 stands for no answer. */
    Map<Integer, Integer> takeStatuses() {
        Map<Integer, Integer> taken = new TreeMap<>(statuses);
        statuses.clear();
        return taken;
    }

    /** The wrong answers since the last call. */
    List<String> takeViolations() {
        List<String> taken = List.copyOf(violations);
        violations.clear();
        return taken;
    }

    void start() {
        stopped = false;
        thread = new Thread(this::run, "client-" + number);
        thread.setDaemon(true);
        thread.start();
    }

    /** Ends the thread after its current request. */
    void stop() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", e);
        }
    }

    private void run() {
        while (!stopped) {
            List<String> present = named(HeroFate.Kind.PRESENT);
            boolean enlists = random.nextInt(HEROES) >= present.size();
            String name = enlists ? name() : present.get(random.nextInt(present.size()));
            if (enlists) {
                enlist(name);
            } else {
                terminate(name);
            }
            if (readsBack) {
                read(name);
            }
            try {
                Thread.sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private List<String> named(HeroFate.Kind kind) {
        return fates.entrySet().stream()
                .filter(entry -> entry.getValue().kind() == kind)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** A new name, or sometimes that of a terminated hero. */
    private String name() {
        if (random.nextInt(5) == 0) {
            List<String> gone = named(HeroFate.Kind.ABSENT);
            if (!gone.isEmpty()) {
                return gone.get(random.nextInt(gone.size()));
            }
        }
        return "%s %d-%d".formatted(PREFIX, number, names++);
    }

    private void enlist(String name) {
        HttpResponse<String> answer = route.send(
                "/api/heroes",
                request -> request.header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString("{\"name\": \"%s\"}".formatted(name))));
        int status = count(answer);
        if (answer != null && status == 201) {
            Instant enlistedAt = Instant.parse(
                    json.readTree(answer.body()).path("enlistedAt").asString());
            fates.put(name, new HeroFate(HeroFate.Kind.PRESENT, enlistedAt));
        } else if (status == 503 || status == 0) {
            fates.put(name, HeroFate.UNKNOWN);
        } else {
            violations.add("enlisting %s, whose name must be free, was answered with %d".formatted(name, status));
        }
    }

    private void terminate(String name) {
        long start = System.nanoTime();
        HttpResponse<String> answer = route.send(path(name), HttpRequest.Builder::DELETE);
        int status = count(answer);
        if (status == 204) {
            fates.put(name, HeroFate.ABSENT);
        } else if (status == 404 && System.nanoTime() - start < FIRST_ATTEMPT.toNanos()) {
            // on one side of a split, a hero may be missing; the checker knows whether it may have fallen
        } else if (status == 503 || status == 0 || status == 404) {
            // a split may have begun between the termination and its answer; the retry does not find the hero on this
            // side
            fates.put(name, HeroFate.UNKNOWN);
        } else {
            violations.add("terminating %s was answered with %d".formatted(name, status));
        }
    }

    private void read(String name) {
        int status = count(route.send(path(name), HttpRequest.Builder::GET));
        HeroFate.Kind known = fates.getOrDefault(name, HeroFate.UNKNOWN).kind();
        if (status == 200 ? known == HeroFate.Kind.ABSENT : status == 404 && known == HeroFate.Kind.PRESENT) {
            violations.add("reading %s, which must be %s, was answered with %d".formatted(name, known, status));
        }
    }

    private static String path(String name) {
        return "/api/heroes/" + URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private int count(@Nullable HttpResponse<String> answer) {
        int status = answer == null ? 0 : answer.statusCode();
        statuses.merge(status, 1, Integer::sum);
        return status;
    }
}
