package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Cluster;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads from the logs of all centers how long after their deadlines turns have finished. */
final class TurnDelays {
    /** The settings with which a center logs these delays. The second is for builds with the former package. */
    static final Map<String, String> SETTINGS = Map.of(
            "LOGGING_LEVEL_DEV_DISPATCH_CENTER_SUPERHERO_PATROL", "debug",
            "LOGGING_LEVEL_DEV_DISPATCH_CENTER_PATROL", "debug");

    private static final Pattern LINE = Pattern.compile("Finished turns up to (\\d+) ms after their deadline");

    private final Cluster cluster;
    private final List<Integer> offsets;

    /** Ignores the turns that have finished so far. */
    TurnDelays(Cluster cluster) {
        this.cluster = cluster;
        this.offsets =
                cluster.nodes().stream().map(node -> node.output().length()).toList();
    }

    double longestSeconds() {
        return IntStream.range(0, offsets.size())
                .mapToObj(node -> cluster.node(node).output().substring(offsets.get(node)))
                .flatMap(log -> LINE.matcher(log).results())
                .mapToDouble(line -> Long.parseLong(line.group(1)) / 1e3)
                .max()
                .orElseThrow(() -> new BenchException("no center has logged a finished turn"));
    }
}
