package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Node;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Times the operations of {@code Workers} and of the console's API, with more and more workers. */
final class OperationsScenario extends Scenario {
    private static final List<Size> SIZES = List.of(new Size(100_000), new Size(1_000_000));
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
                "One cold instance of a web application on a new SQLite file, with sleeping workers.",
                List.of(new Column("seconds", "took s", 3), new Column("cpu", "CPU s", 2)),
                "Processor time includes the JIT compilers. A change of all workers runs once.",
                "Cron: all workers of another kind are due at once. The time is that until the last turn begins.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        List<Row> rows = new ArrayList<>();
        for (Size size : context.sizes(SIZES)) {
            context.workers().builds(context.project()).forEach((build, classPath) -> {
                ScaleInstance instance = ScaleInstance.withEmptyStore(context, classPath);
                rows.addAll(context.attemptAll(labels("start", size, build), () -> {
                    try (Node node = instance.start("--bench.operations=true")) {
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
            rows.add(once("enlist", post("/items?from=0&asleep=true&count=" + size.heroes(), "")));
            REPEATED_CALLS.forEach(name -> rows.add(repeated(name, call(name))));
            CONSOLE_QUERIES.forEach(path -> rows.add(repeated("GET " + path, Http.get(node.uri(path)))));
            Stream.of("pause", "resume")
                    .map(action -> ITEMS + "/" + action)
                    .forEach(path -> rows.add(once("POST " + path, post(path, "{\"all\": true}"))));
            Stream.of("erase", "terminateAll").forEach(name -> rows.add(once(name, call(name))));
            rows.add(repeated("GET " + ITEMS + "?status=ended", Http.get(node.uri(ITEMS + "?status=ended"))));
            rows.add(row("cron", 1, this::cron));
            return rows;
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
            return row(operation, 1, () -> instance.measure(node, request));
        }

        private Row repeated(String operation, HttpRequest request) {
            return row(operation, instance.context().repeat(), () -> instance.measure(node, request));
        }

        private Row row(String operation, int runs, Supplier<Measurements> measurement) {
            BenchContext context = instance.context().withRepeat(runs);
            Map<String, String> labels = labels(operation, size, build);
            return context.attempt(labels, () -> context.repeat(labels, measurement));
        }
    }
}
