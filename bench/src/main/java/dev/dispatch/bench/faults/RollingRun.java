package dev.dispatch.bench.faults;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.cluster.DispatchCenters;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Snapshot;
import dev.dispatch.bench.cluster.Wait;
import dev.dispatch.bench.cluster.Window;
import dev.dispatch.center.superhero.TurnRules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Planned changes of one cluster of immortal heroes, one after the other, while clients use it through a
 * {@link LoadBalancer}.
 */
public final class RollingRun implements AutoCloseable {
    /** Each changes a hero, reads it, and pauses. */
    public static final int CLIENTS = 5;

    /** The upper bound of the load. */
    public static final long REQUESTS_PER_SECOND = CLIENTS * 2 * 1_000 / HeroClient.PAUSE_MILLIS;

    private static final TurnRules RULES = new TurnRules(Cluster.TURN_INTERVAL, 0.25, 0.5, 0, 40);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /**
     * What one change showed.
     *
     * @param waitSeconds the greatest lateness of a turn
     * @param failures of requests, one sentence each
     * @param uncured failures of their retries
     * @param losses of acknowledged changes and of turns, one sentence each
     * @param error why the change or its check did not finish; empty if both did
     */
    public record Outcome(
            double seconds,
            double waitSeconds,
            int requests,
            List<String> failures,
            List<String> uncured,
            List<String> losses,
            String error) {}

    private final Cluster cluster;
    private final Http http;
    private final long heroes;
    private final LoadBalancer balancer;
    private final List<HeroClient> clients;
    private final HeroChecker checker = new HeroChecker(RULES);

    /** The last one of each process. */
    private final Map<Node, Snapshot> snapshots = new HashMap<>();

    private double waitSeconds;

    /** The center that is being changed. */
    private int current;

    /** {@code heroes} is the number of heroes that the cluster has. */
    public RollingRun(Cluster cluster, long heroes, RandomGenerator random) {
        this.cluster = cluster;
        this.http = cluster.http();
        this.heroes = heroes;
        cluster.nodes().forEach(this::scrape);
        waitSeconds = 0;
        this.balancer = new LoadBalancer(
                http, cluster.nodes().stream().map(node -> node.uri("/")).toList());
        this.clients = IntStream.range(0, CLIENTS)
                .mapToObj(number -> new HeroClient(number, balancer, true, random.nextLong()))
                .toList();
    }

    /**
     * Makes one change under load, and checks the heroes of the clients. After an error, it restarts the center that it
     * has changed.
     */
    public Outcome measure(Runnable change) {
        List<String> losses = new ArrayList<>();
        double seconds = Double.NaN;
        String error = "";
        try {
            clients.forEach(HeroClient::start);
            long start = System.nanoTime();
            try {
                change.run();
                seconds = (System.nanoTime() - start) / 1e9;
            } finally {
                clients.forEach(HeroClient::stop);
            }
            cluster.nodes().forEach(this::scrape);
            losses.addAll(checkClients());
        } catch (BenchException e) {
            error = e.getMessage() + recover();
        }
        clients.forEach(client -> losses.addAll(client.takeViolations()));
        LoadBalancer.Requests requests = balancer.takeRequests();
        return new Outcome(
                seconds, takeWaitSeconds(), requests.sent(), requests.failures(), requests.uncured(), losses, error);
    }

    private String recover() {
        try {
            IntStream.range(0, Cluster.NODES)
                    .filter(node -> node == current || !cluster.node(node).isAlive())
                    .forEach(cluster::restart);
            awaitShare(current);
            return "";
        } catch (BenchException e) {
            return "; then " + e.getMessage();
        }
    }

    /** Stops one center after the other, and starts it in this version. */
    public void replaceEach(DispatchCenters version) {
        for (current = 0; current < Cluster.NODES; current++) {
            Node node = cluster.node(current);
            scrape(node);
            node.terminate();
            // A center closes its HTTP port first, so no scrape shows the turns that it takes while its heroes move
            Wait.until(node.name() + " has ended", LIMIT, () -> {
                noteMostOverdue(cluster.node(current + 1));
                return !node.isAlive();
            });
            cluster.restart(current, version);
            awaitShare(current);
        }
    }

    /** Drains a center until it has no heroes, and resumes it. */
    public void drainAndResume(int center) {
        current = center;
        Node node = cluster.node(center);
        String path = "/api/centers/" + self(node).path("id").asString();
        http.send(Http.post(node.uri(path + "/drain"), ""));
        Wait.until(node.name() + " is drained", LIMIT, () -> {
            JsonNode self = self(node);
            return self.path("state").asString().equals("DRAINED")
                    && self.path("heroes").asLong() == 0;
        });
        http.send(Http.post(node.uri(path + "/resume"), ""));
        awaitShare(center);
    }

    /** Waits for heroes first, because the backups are also safe before the first of them moves. */
    private void awaitShare(int center) {
        Node node = cluster.node(center);
        double share = (double) heroes / Cluster.NODES;
        Wait.until(node.name() + " is ready, has its share of the heroes, and backups are safe", LIMIT, () -> {
            node.requireAlive();
            if (!http.isOk(node.uri("/readyz"))
                    || self(node).path("heroes").asLong() < 0.9 * share - 2 * Math.sqrt(share)) {
                return false;
            }
            JsonNode summary = http.json(node.uri("/api/cluster"));
            return summary.path("backupsSafe").asBoolean()
                    && summary.path("centers").asInt() == Cluster.NODES;
        });
    }

    private JsonNode self(Node node) {
        return http.json(node.uri("/api/centers"))
                .valueStream()
                .filter(center -> center.path("self").asBoolean())
                .findFirst()
                .orElseThrow(() -> new BenchException(node.name() + " does not list itself"));
    }

    private void scrape(Node node) {
        Snapshot now = cluster.snapshot(List.of(node));
        // The counters of a new process start at zero
        Snapshot before = snapshots.getOrDefault(node, new Snapshot(0, List.of(), List.of()));
        snapshots.put(node, now);
        noteWait(new Window(before, now).maxLatenessMillis());
    }

    private void noteMostOverdue(Node observer) {
        Instant asked = Instant.now();
        try {
            for (JsonNode hero : http.json(observer.uri("/api/heroes?sort=nextTurnAt,asc&size=1"))
                    .path("content")) {
                noteWait((double)
                        (asked.toEpochMilli() - HeroReading.of(hero).hero().nextTurnAt()));
            }
        } catch (BenchException e) {
            // The caller asks again. The clients count failed requests
        }
    }

    /** Ignores NaN, which stands for no turns. */
    private void noteWait(double millis) {
        if (millis / 1e3 > waitSeconds) {
            waitSeconds = millis / 1e3;
        }
    }

    private double takeWaitSeconds() {
        double taken = waitSeconds;
        waitSeconds = 0;
        return taken;
    }

    private List<String> checkClients() {
        Map<String, HeroReading> found = heroesOfClients();
        Map<String, HeroFate> fates = new HashMap<>();
        clients.forEach(client -> fates.putAll(client.fates()));
        List<String> losses = checker.check(fates, found);
        clients.forEach(client -> client.fates().replaceAll((name, fate) -> HeroFate.of(found.get(name))));
        return losses;
    }

    private Map<String, HeroReading> heroesOfClients() {
        return HeroReading.census(http, cluster.node(0), "search=" + HeroClient.PREFIX, 1);
    }

    /** The greatest lateness since the last change, once every hero has been due again. */
    public double lastWaitSeconds() {
        Wait.sleep(Cluster.TURN_INTERVAL);
        cluster.nodes().forEach(this::scrape);
        return takeWaitSeconds();
    }

    /**
     * Returns one sentence for each hero that is lost, or whose turns are not those that were due. Counts all heroes.
     * Replays a tenth of them, because centers throttle deep pages, and those with the earliest and the latest
     * deadlines.
     */
    public List<String> checkAll() {
        Node node = cluster.node(0);
        Map<String, HeroReading> sample = HeroReading.census(http, node, "sort=name,asc", 10);
        sample.putAll(HeroReading.census(http, node, "sort=nextTurnAt,asc", Integer.MAX_VALUE));
        sample.putAll(HeroReading.census(http, node, "sort=nextTurnAt,desc", Integer.MAX_VALUE));
        long found = http.json(node.uri("/api/cluster")).path("heroes").asLong()
                - heroesOfClients().size();
        List<String> losses = new ArrayList<>();
        for (long each = 0; each < Math.abs(heroes - found); each++) {
            losses.add("%d of %d heroes are there".formatted(found, heroes));
        }
        for (HeroReading hero : sample.values()) {
            boolean ahead = hero.hero().nextTurnAt()
                    > hero.at().plus(Cluster.TURN_INTERVAL).plusSeconds(1).toEpochMilli();
            if (ahead || hero.isOverdueBy(Cluster.TURN_INTERVAL) || !hero.isReplayOf(RULES)) {
                losses.add("a turn is missing or counts twice: " + hero);
            }
        }
        return losses;
    }

    @Override
    public void close() {
        balancer.close();
    }
}
