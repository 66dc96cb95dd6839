package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.cluster.Machine;
import dev.dispatch.bench.cluster.Ports;
import dev.dispatch.bench.cluster.SystemUnderTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts the applications of the package {@code footprint}. */
final class WebApplication {
    static final String PACKAGE = "dev.dispatch.bench.footprint.";

    /** What the starter brings to an application, or the starter itself. */
    static final Pattern DISPATCH = Pattern.compile("(dispatch-|hazelcast-\\d).*(?<!-tests)\\.jar");

    private WebApplication() {}

    /** Leaves out the other libraries of a center, which Spring Boot would configure. */
    static String jars(String classPath, Pattern wanted) {
        String jars = Stream.of(classPath.split(File.pathSeparator))
                .flatMap(
                        entry -> entry.endsWith("*") ? filesBeside(Path.of(entry)).stream() : Stream.of(Path.of(entry)))
                .filter(file -> wanted.matcher(file.getFileName().toString()).matches())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        if (jars.isEmpty()) {
            throw new BenchException("%s has no jar of Dispatch".formatted(classPath));
        }
        return jars;
    }

    private static List<Path> filesBeside(Path wildcard) {
        try (Stream<Path> files = Files.list(wildcard.toAbsolutePath().getParent())) {
            return files.toList();
        } catch (IOException e) {
            throw new BenchException("cannot read " + wildcard, e);
        }
    }

    /** Without {@code jars}, the application has no Dispatch. */
    static ProcessBuilder process(
            BenchContext context, String jars, List<String> jvmOptions, String mainClass, List<String> arguments) {
        return process(context, jars, jvmOptions, mainClass, arguments, 0);
    }

    /** The same for one of several instances, counted from 0. */
    static ProcessBuilder process(
            BenchContext context,
            String jars,
            List<String> jvmOptions,
            String mainClass,
            List<String> arguments,
            int node) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(context.centerOptions().options());
        command.addAll(jvmOptions);
        // The application, and the libraries of bench/footprint/pom.xml
        String plain =
                "%1$s/bench/target/dispatch-bench.jar:%1$s/bench/target/footprint/*".formatted(context.project());
        command.addAll(List.of("-cp", jars.isEmpty() ? plain : plain + File.pathSeparator + jars));
        command.addAll(List.of(
                PACKAGE + mainClass,
                "--server.address=" + Machine.LOOPBACK.address(),
                "--server.port=" + Ports.http(node),
                "--dispatch.bind-address=127.0.0.1",
                "--dispatch.cluster.port=" + Ports.cluster(node)));
        command.addAll(arguments);
        return SystemUnderTest.process(Map.of(), command.toArray(String[]::new));
    }
}
