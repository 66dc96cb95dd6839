package dev.dispatch.bench.faults;

import dev.dispatch.bench.cluster.BackupSafetyPoll;
import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.JvmOptions;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.SystemUnderTest;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.testing.Network;
import dev.dispatch.testing.Network.Host;
import dev.dispatch.testing.Signals;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three centers on hosts of a {@link Network}, and a fourth host for one that joins. {@code close()} kills them. Only
 * the routes may be called by several threads.
 */
public final class FaultyCenters implements AutoCloseable {
    /** The centers between two faults. */
    public static final int USUAL = 3;

    /** The host of a center that joins for a while. */
    static final int EXTRA = USUAL;

    /** The time between two turns of a hero. Short, so that each fault meets many turns. */
    public static final Duration TURN_INTERVAL = Duration.ofSeconds(1);

    private static final String PASSWORD = "faults-on-purpose";

    private static final String AUTHORIZATION =
            "Basic " + Base64.getEncoder().encodeToString(("dispatcher:" + PASSWORD).getBytes(StandardCharsets.UTF_8));

    private static final List<String> CITIES = List.of("Gotham", "Metropolis", "Capitol", "Smallville");
    private static final int PORT = 4900;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** Longer than the 10 s for which a center retries, so an unanswered change cannot happen later. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(12);

    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Path project;
    private final Path logs;
    private final Http http;
    private final Network network;
    private final List<Host> hosts;
    private final Map<String, String> settings;
    private final SortedMap<Integer, Node> running = new TreeMap<>();
    private final List<Integer> byAge = new ArrayList<>();

    private FaultyCenters(
            Path project, Path logs, Http http, Network network, List<Host> hosts, Map<String, String> settings) {
        this.project = project;
        this.logs = logs;
        this.http = http;
        this.network = network;
        this.hosts = hosts;
        this.settings = settings;
    }

    /**
     * Starts three centers, one after the other.
     *
     * @param immortal whether heroes never fall
     */
    public static FaultyCenters start(
            Path project, Path logs, Http http, Network network, JvmOptions jvmOptions, boolean immortal)
            throws IOException {
        List<Host> hosts = new ArrayList<>();
        for (int host = 0; host <= EXTRA; host++) {
            hosts.add(network.add());
        }
        Map<String, String> settings = new HashMap<>();
        settings.put("DISPATCH_CLUSTER_NAME", "faults");
        settings.put("DISPATCH_PASSWORD", PASSWORD);
        settings.put("DISPATCH_READING_OPEN", "true");
        settings.put("DISPATCH_STORE", "none");
        settings.put("DISPATCH_JAVA_OPTS", jvmOptions.toString());
        settings.put("DISPATCH_HERO_TURN_INTERVAL", TURN_INTERVAL.toMillis() + "ms");
        settings.put(
                "DISPATCH_CLUSTER_MEMBERS",
                String.join(",", hosts.stream().map(Host::address).toList()));
        if (immortal) {
            settings.put("DISPATCH_HERO_MAX_WOUND", "0");
        }
        FaultyCenters centers = new FaultyCenters(project, logs, http, network, hosts, settings);
        try {
            IntStream.range(0, USUAL).forEach(centers::start);
            centers.awaitWhole();
            return centers;
        } catch (RuntimeException e) {
            centers.close();
            throw e;
        }
    }

    /** Drops all packets of one host to another one. */
    void cutOneWay(int from, int to) throws IOException {
        network.dropFrom(List.of(hosts.get(from)), hosts.get(to));
    }

    void cut(int one, int other) throws IOException {
        network.cut(List.of(hosts.get(one)), List.of(hosts.get(other)));
    }

    void heal(int one, int other) throws IOException {
        network.heal(hosts.get(one), hosts.get(other));
    }

    void heal() throws IOException {
        network.heal();
    }

    /** The route to a host, whether a center runs there or not. Thread-safe. */
    HeroClient.Route route(int host) {
        return (path, request) -> {
            try {
                return http.exchange(request.apply(change(host, path)).build());
            } catch (BenchException e) {
                return null; // no center runs there, or it did not answer
            }
        };
    }

    /** Whether a center should be able to answer: it was started and not ended. */
    boolean isRunning(int host) {
        return running.containsKey(host);
    }

    /** The hosts of running centers, the one that has run for the longest time first. */
    List<Integer> byAge() {
        return List.copyOf(byAge);
    }

    String city(int host) {
        return CITIES.get(host);
    }

    /** The URI of a path at a host, whether a center runs there or not. */
    private URI uri(int host, String path) {
        return URI.create("http://%s:%d%s".formatted(hosts.get(host).address(), PORT, path));
    }

    /** A request that may change something at a host. */
    private HttpRequest.Builder change(int host, String path) {
        return HttpRequest.newBuilder(uri(host, path)).timeout(CHANGE_TIMEOUT).header("Authorization", AUTHORIZATION);
    }

    /** Starts a center, and waits until it is ready. */
    void start(int host) {
        Node node = startProcess(host);
        Wait.until(city(host) + " is ready", LIMIT, () -> {
            node.requireAlive();
            return http.isOk(node.uri("/actuator/health/readiness"));
        });
    }

    /** Starts a center without waiting. */
    Node startProcess(int host) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("CITY_NAME", city(host));
        all.put("PORT", Integer.toString(PORT));
        all.put("DISPATCH_BIND_ADDRESS", hosts.get(host).address());
        String[] command = Stream.concat(
                        hosts.get(host).launcher().stream(),
                        Stream.of(project.resolve("bin/center").toString()))
                .toArray(String[]::new);
        Node node = Node.start(
                city(host),
                hosts.get(host).address(),
                PORT,
                SystemUnderTest.process(all, command),
                logs.resolve(city(host) + ".log"));
        running.put(host, node);
        byAge.add(host);
        return node;
    }

    void kill(int host) {
        node(host).kill();
        remove(host);
    }

    /** Sends SIGTERM to some centers at the same time, and waits until they have ended. */
    void shutDown(List<Integer> hosts) {
        hosts.forEach(host -> node(host).terminate());
        hosts.forEach(host -> {
            node(host).awaitEnd(LIMIT);
            remove(host);
        });
    }

    void freeze(int host) {
        node(host).requireAlive();
        Signals.send("STOP", node(host).pid());
    }

    void thaw(int host) {
        node(host).requireAlive();
        Signals.send("CONT", node(host).pid());
    }

    private Node node(int host) {
        Node node = running.get(host);
        if (node == null) {
            throw new IllegalArgumentException("No center runs at host " + host);
        }
        return node;
    }

    private void remove(int host) {
        node(host).close();
        running.remove(host);
        byAge.remove((Integer) host);
    }

    /** Waits until the backups of all heroes are safe. */
    void awaitBackups() {
        new BackupSafetyPoll(http, node(byAge.get(0)), running.size()).secondsUntilSafe(System.nanoTime(), LIMIT);
    }

    /**
     * Waits until all running centers are one cluster that accepts changes, and no turn is overdue.
     *
     * @return what was missing last; empty if nothing was
     */
    public String awaitWhole() {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        String last = "";
        for (String missing = missing(); !missing.isEmpty(); missing = missing()) {
            last = missing;
            if (System.nanoTime() - deadline > 0) {
                throw new BenchException("Not whole after %d s: %s".formatted(LIMIT.toSeconds(), last));
            }
            Wait.sleep(Duration.ofMillis(100));
        }
        return last;
    }

    private String missing() {
        running.values().forEach(Node::requireAlive);
        try {
            for (int host : running.keySet()) {
                int centers = http.json(uri(host, "/api/centers")).size();
                if (centers != running.size()) {
                    return "%s shows %d centers".formatted(city(host), centers);
                }
                // refused while the center merges its heroes into the cluster, after a split
                HttpRequest change = change(host, "/api/heroes/Nobody").DELETE().build();
                int status = http.exchange(change).statusCode();
                if (status != 404) {
                    return "%s answers a change with %d".formatted(city(host), status);
                }
            }
            return census(byAge.get(0)).values().stream()
                    .filter(hero -> hero.isOverdueBy(PATIENCE))
                    .findAny()
                    .map(hero -> "%s is overdue since %s"
                            .formatted(hero.hero().name(), hero.hero().nextTurnAt()))
                    .orElse("");
        } catch (BenchException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** All heroes by name, read page by page at one center; one that falls meanwhile can hide another. */
    Map<String, HeroReading> census(int host) {
        return HeroReading.census(http, node(host), "sort=name,asc", 1);
    }

    /** One hero, read at one center. */
    Optional<HeroReading> find(int host, String name) {
        URI uri = uri(host, "/api/heroes/" + name.replace(" ", "%20"));
        return http.find(uri).map(HeroReading::of);
    }

    /** Starts again what a fault has ended, ends what it has added, and waits until all is whole. */
    public void restore() throws IOException {
        network.heal();
        if (isRunning(EXTRA)) {
            shutDown(List.of(EXTRA));
        }
        IntStream.range(0, USUAL).filter(host -> !isRunning(host)).forEach(this::start);
        awaitWhole();
        awaitBackups();
    }

    /** Kills all centers. */
    @Override
    public void close() {
        running.values().forEach(Node::kill);
        running.values().forEach(Node::close);
        running.clear();
    }
}
