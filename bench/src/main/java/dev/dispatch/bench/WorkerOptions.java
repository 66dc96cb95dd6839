package dev.dispatch.bench;

import dev.dispatch.bench.cluster.Cluster;
import dev.dispatch.bench.messages.MessageShape;
import dev.dispatch.bench.workers.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the scenarios that measure an application's workers. */
final class WorkerOptions {

    private static final Pattern ONE_WORKLOAD = Pattern.compile("(?<shape>[^:]+):(?<number>\\d{1,3})");

    @Option(
            names = "--shapes",
            split = ",",
            paramLabel = "SHAPE",
            completionCandidates = ShapeNames.class,
            description =
                    "Tables of workers: ${COMPLETION-CANDIDATES}; default: all. A number selects one workload of a table, such as every:2."
                            + " In messages: busy (32 callers of one worker), drain (a full mailbox), spread (32 callers of 10,000 workers),"
                            + " transaction (500 messages in each), send (a loop), lone (one call at a time),"
                            + " beside-busy and beside-drain (calls to other workers meanwhile); default: all.")
    private List<String> shapes = new ArrayList<>();

    @Option(
            names = "--instances",
            split = ",",
            paramLabel = "COUNT",
            description = "Sizes of the clusters of Dispatch in messages, each from 1 to 5; default: 3,1.")
    private List<Integer> instances = new ArrayList<>();

    @Option(
            names = "--dispatch",
            paramLabel = "NAME=CLASSPATH",
            description =
                    "A build of Dispatch with its libraries, for the scenarios of the library. Repeat it to compare builds, such as"
                            + " --dispatch 'now=target/center/lib/*'"
                            + " --dispatch 'before=../before/target/center/lib/*'; default: the first of these.")
    private Map<String, String> builds = new LinkedHashMap<>();

    @Option(
            names = "--cold",
            description = "Length of the cold window of workers, which begins with the load; default: 30s.")
    private Duration cold = Duration.ofSeconds(30);

    @Option(
            names = "--warm-up",
            description =
                    "Longest wait for the JIT compilers to rest, at each load of workers, steady and hero-growth; default: 6m."
                            + " In messages, for each cluster; default: 40s times its instances.")
    private @Nullable Duration warmUp;

    @Option(
            names = "--cold-only",
            description = "Measure only the cold window of workers, on new instances for each workload."
                    + " In on-commit, the calls then stop, and the time until the backlog is gone is measured too.")
    private boolean isColdOnly;

    @Option(
            names = "--rate",
            paramLabel = "CALLS",
            description =
                    "Calls a second of each workload that has callers, or 0 for as many as they can make; default: that of the workload.")
    private @Nullable Integer rate;

    @Option(
            names = "--profile",
            description = "Record the warm windows of workers with JFR, into the folder of the logs.")
    private boolean isProfiled;

    List<Shape> shapes() {
        if (rate != null && rate < 0) {
            throw new UsageException("--rate must be at least 0, but is " + rate);
        }
        return shapes.isEmpty()
                ? Shape.ALL
                : shapes.stream().map(WorkerOptions::shape).toList();
    }

    private static Shape shape(String name) {
        Matcher one = ONE_WORKLOAD.matcher(name);
        if (one.matches()) {
            return shape(one.group("shape")).only(Integer.parseInt(one.group("number")));
        }
        return Shape.ALL.stream()
                .filter(shape -> shape.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException(
                        "unknown shape '%s'; known are %s".formatted(name, String.join(", ", new ShapeNames()))));
    }

    List<MessageShape> messageShapes() {
        return shapes.isEmpty()
                ? List.of(MessageShape.values())
                : shapes.stream().distinct().map(WorkerOptions::messageShape).toList();
    }

    private static MessageShape messageShape(String name) {
        return Stream.of(MessageShape.values())
                .filter(shape -> shape.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("unknown shape '%s' of messages; known are %s"
                        .formatted(
                                name,
                                Stream.of(MessageShape.values())
                                        .map(MessageShape::toString)
                                        .collect(Collectors.joining(", ")))));
    }

    List<Integer> instances() {
        int most = Collections.max(Cluster.SIZES);
        for (int count : instances) {
            if (count < 1 || count > most) {
                throw new UsageException("--instances must be from 1 to %d, but is %d".formatted(most, count));
            }
        }
        return instances.isEmpty()
                ? List.of(Cluster.NODES, 1)
                : instances.stream().distinct().toList();
    }

    /** The class paths of Dispatch, by name. */
    Map<String, String> builds(Path project) {
        String own = project + "/target/center/lib/*";
        return builds.isEmpty() ? Map.of(Environment.commit(project), own) : builds;
    }

    Workload withRate(Workload workload) {
        return rate == null ? workload : workload.withRate(rate);
    }

    Duration cold() {
        return cold;
    }

    Duration warmUp(Duration byDefault) {
        return warmUp == null ? byDefault : warmUp;
    }

    boolean isColdOnly() {
        return isColdOnly;
    }

    boolean isProfiled() {
        return isProfiled;
    }

    static final class ShapeNames implements Iterable<String> {

        @Override
        public Iterator<String> iterator() {
            return Shape.ALL.stream().map(Shape::name).iterator();
        }
    }
}
