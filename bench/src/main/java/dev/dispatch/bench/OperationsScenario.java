package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Node;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Times the operations of {@code Workers} and of the console's API, with more and more workers. */
final class OperationsScenario extends Scenario {
    private static final List<Size> SIZES =
            List.of(new Size(300), new Size(3_000), new Size(100_000), new Size(1_000_000));

    /** Up to so many workers have large states. Two instances hold them, so that the states must travel. */
    private static final int MAX_LARGE = 5_000;

    private static final int LARGE_BYTES = 60_000;
    private static final int ENLISTED_LARGE = 100;
    private static final String SETTING = "--bench.operations=true";
    private static final String ITEMS = "/dispatch/api/workers/items";

    private static final List<String> REPEATED_CALLS = List.of(
            "find",
            "update",
            "count",
            "countByName",
            "countByField",
            "countByInstance",
            "firstPage",
            "middlePage",
            "pageByTime",
            "stream");

    private static final List<String> CONSOLE_QUERIES = List.of(
            "/dispatch/api/workers",
            "/dispatch/api/kinds/items",
            "/dispatch/api/instances",
            ITEMS,
            ITEMS + "?search=77",
            ITEMS + "?status=failing",
            ITEMS + "?state=nothing",
            ITEMS + "/item-1");

    OperationsScenario() {
        super(
                "operations",
                "A cold web application on a new SQLite file, with sleeping workers. Up to 5,000 workers have states of 60 KB, on two instances. More have small states, on one instance.",
                List.of(
                        new Column("seconds", "took s", 3),
                        new Column("cpu", "CPU s", 2),
                        new Column("allocated", "allocated MB", 1),
                        new Column("answered", "answered", 0),
                        new Column("refused", "refused", 0)),
                "Processor time and allocation are those of the instance that is asked. Processor time includes the JIT compilers. A change of all workers runs once.",
                "Crowd: so many threads repeat countByField for 15 s. The time is how late the turns of another kind are at the median.",
                "Cron: all workers of another kind are due at once. The time is that until the last turn begins.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Row> rows = new ArrayList<>();
        for (Size size : context.sizes(SIZES)) {
            context.workers().builds(context.project()).forEach((build, classPath) -> {
                ScaleInstance instance = ScaleInstance.withEmptyStore(context, classPath);
                rows.addAll(context.attemptAll(labels("start", size, build), () -> {
                    try (Node node = instance.start(SETTING);
                            Node _ = size.heroes() <= MAX_LARGE ? instance.start(1, SETTING) : null) {
                        return new Run(instance, node, size, build).rows();
                    }
                }));
            });
        }
        return rows;
    }

    private static Map<String, String> labels(String operation, Size size, String build) {
        return Row.labels("workers", size, "operation", operation, "Dispatch", build);
    }

    private record Run(ScaleInstance instance, Node node, Size size, String build) {

        List<Row> rows() {
            List<Row> rows = new ArrayList<>();
            if (size.heroes() > MAX_LARGE) {
                rows.add(once("enlist", post("/items?from=0&asleep=true&count=" + size.heroes(), "")));
            } else {
                enlistLarge();
            }
            REPEATED_CALLS.forEach(name -> rows.add(repeated(name, call(name))));
            CONSOLE_QUERIES.forEach(path -> rows.add(repeated("GET " + path, Http.get(node.uri(path)))));
            if (size.heroes() > MAX_LARGE) {
                Stream.of(1, 32, 64).forEach(callers -> rows.add(row("crowd of " + callers, 1, () -> crowd(callers))));
            }
            Stream.of("pause", "resume")
                    .map(action -> ITEMS + "/" + action)
                    .forEach(path -> rows.add(once("POST " + path, post(path, "{\"all\": true}"))));
            Stream.of("erase", "eraseAllByName", "terminateAll").forEach(name -> rows.add(once(name, call(name))));
            rows.add(repeated("GET " + ITEMS + "?status=ended", Http.get(node.uri(ITEMS + "?status=ended"))));
            rows.add(once("eraseAllByField", call("eraseAllByField")));
            if (size.heroes() > MAX_LARGE) {
                rows.add(row("cron", 1, this::cron)); // counts the turns of one instance
            }
            return rows;
        }

        private void enlistLarge() {
            for (long from = 0; from < size.heroes(); from += ENLISTED_LARGE) {
                long count = Math.min(ENLISTED_LARGE, size.heroes() - from);
                instance.context()
                        .http()
                        .send(post(
                                "/items?asleep=true&from=%d&count=%d&bytes=%d".formatted(from, count, LARGE_BYTES),
                                ""));
            }
        }

        private Measurements measure(HttpRequest request) {
            long before = allocated();
            return instance.measure(node, request).with("allocated", (allocated() - before) / 1e6);
        }

        private long allocated() {
            return instance.context().http().json(node.uri("/allocated")).asLong();
        }

        private Measurements crowd(int callers) {
            JsonNode crowd =
                    JsonMapper.shared().readTree(instance.context().http().send(post("/crowd?callers=" + callers, "")));
            return new Measurements()
                    .with("seconds", crowd.get("lateSeconds").asDouble())
                    .with("answered", crowd.get("answered").asDouble())
                    .with("refused", crowd.get("refused").asDouble());
        }

        private Measurements cron() {
            String seconds = instance.context().http().send(post("/alarms?count=" + size.heroes(), ""));
            return new Measurements().with("seconds", Double.parseDouble(seconds));
        }

        private HttpRequest call(String operation) {
            return post("/java/%s?count=%d".formatted(operation, size.heroes()), "");
        }

        private HttpRequest post(String path, String body) {
            return Http.post(node.uri(path), body, ScaleInstance.LIMIT);
        }

        private Row once(String operation, HttpRequest request) {
            return row(operation, 1, () -> measure(request));
        }

        private Row repeated(String operation, HttpRequest request) {
            return row(operation, instance.context().repeat(), () -> measure(request));
        }

        private Row row(String operation, int runs, Supplier<Measurements> measurement) {
            BenchContext context = instance.context().withRepeat(runs);
            Map<String, String> labels = labels(operation, size, build);
            return context.attempt(labels, () -> context.repeat(labels, measurement));
        }
    }
}
