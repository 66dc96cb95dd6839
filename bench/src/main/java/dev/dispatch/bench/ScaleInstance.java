package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Http;
import dev.dispatch.bench.cluster.Machine;
import dev.dispatch.bench.cluster.Node;
import dev.dispatch.bench.cluster.Ports;
import dev.dispatch.bench.cluster.Wait;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Starts the {@code ScaleApplication} on a SQLite file, and measures requests to it. */
record ScaleInstance(BenchContext context, String jars, Path store) {
    static final Duration LIMIT = Duration.ofMinutes(5);

    private static final Pattern JARS = Pattern.compile(WebApplication.DISPATCH + "|sqlite-jdbc-.*");

    static ScaleInstance withEmptyStore(BenchContext context, String classPath) {
        Path store = context.logs().toAbsolutePath().resolve("scale.db");
        try {
            for (String part : List.of("", "-wal", "-shm")) {
                Files.deleteIfExists(Path.of(store + part));
            }
        } catch (IOException e) {
            throw new BenchException("cannot delete " + store, e);
        }
        return new ScaleInstance(context, WebApplication.jars(classPath, JARS), store);
    }

    Node start(String... settings) {
        return start(0, settings);
    }

    Node start(int index, String... settings) {
        List<String> arguments = new ArrayList<>(List.of(
                "--dispatch.store.type=sqlite",
                "--dispatch.store.file=" + store,
                "--dispatch.web.local=true",
                "--logging.level.dev.dispatch=error")); // each dead letter has a line
        arguments.addAll(List.of(settings));
        ProcessBuilder process = WebApplication.process(context, jars, List.of(), "ScaleApplication", arguments, index);
        Node node = Node.start(
                "scale",
                Machine.LOOPBACK,
                Ports.http(index),
                process,
                store.resolveSibling(index == 0 ? "scale.log" : "scale-" + index + ".log"));
        try {
            Wait.until("the application has started", LIMIT, () -> {
                node.requireAlive();
                return context.http().isOk(node.uri("/ready"));
            });
            return node;
        } catch (BenchException e) {
            node.close();
            throw e;
        }
    }

    Measurements post(Node node, String path, String body) {
        return measure(node, Http.post(node.uri(path), body, LIMIT));
    }

    Measurements measure(Node node, HttpRequest request) {
        double cpu = node.cpuSeconds();
        long start = System.nanoTime();
        context.http().send(request);
        return new Measurements().with("seconds", Wait.secondsSince(start)).with("cpu", node.cpuSeconds() - cpu);
    }
}
