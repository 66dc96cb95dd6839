package dev.dispatch.faults;

import dev.dispatch.faults.Row.Count;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Faults that one cluster suffers one after the other. */
record Series(Setup setup, List<Scenario> scenarios) {
    /**
     * A busy fault holds the write lock, so that it has the processors for itself. Other faults mostly wait, and run
     * side by side.
     */
    private static final ReadWriteLock PROCESSORS = new ReentrantReadWriteLock(true);

    /** One series for each of these setups of the matrix, and one for each scenario outside the matrix. */
    static List<Series> of(List<Setup> setups, List<Scenario> scenarios) {
        Stream<Series> matrix = setups.stream()
                .map(setup -> new Series(
                        setup,
                        scenarios.stream()
                                .filter(each ->
                                        each.isInMatrix() && each.setups().contains(setup))
                                .toList()));
        Stream<Series> others = scenarios.stream()
                .filter(each -> !each.isInMatrix())
                .map(each -> new Series(each.setups().get(0), List.of(each)));
        return Stream.concat(matrix, others)
                .filter(series -> !series.scenarios().isEmpty())
                .toList();
    }

    /** Repeats each fault. After a run that does not end, the next one gets a new cluster. */
    List<Row> run(int runs, List<String> java, Path logs, Consumer<Row> onProgress) throws IOException {
        List<Row> rows =
                scenarios.stream().map(scenario -> new Row(setup, scenario)).toList();
        Queue<Row> remaining = new ArrayDeque<>();
        rows.forEach(row -> remaining.addAll(Collections.nCopies(runs, row)));
        while (!remaining.isEmpty()) {
            Row first = remaining.element();
            String folder = "%s-%s-%d".formatted(setup.title(), first.scenario().title(), first.get(Count.RUNS) + 1);
            List<String> command = first.scenario().hasPipelines() ? Scenario.pipelined(java) : java;
            try (Cluster cluster = new Cluster(setup, command, logs.resolve(folder))) {
                cluster.start(setup.instances(), setup.settings().toArray(String[]::new));
                boolean isWhole = true;
                while (isWhole && !remaining.isEmpty()) {
                    Row row = remaining.remove();
                    Lock lock = row.scenario().needsAllProcessors() ? PROCESSORS.writeLock() : PROCESSORS.readLock();
                    lock.lock();
                    try {
                        isWhole = runOnce(cluster, row);
                    } finally {
                        lock.unlock();
                    }
                    onProgress.accept(row);
                }
            }
        }
        return rows;
    }

    /** Returns whether the cluster is whole again. */
    static boolean runOnce(Cluster cluster, Row row) throws IOException {
        row.add(Count.RUNS, 1);
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        cluster.note("Run %d of %s, at a load average of %.1f"
                .formatted(row.get(Count.RUNS), row.scenario().title(), load));
        try {
            Run run = new Run(cluster, row);
            run.settle();
            row.scenario().inject(run);
            run.check();
            return true;
        } catch (Exception e) {
            cluster.note("Gave up: " + e);
            cluster.dumpThreads();
            row.require(false, "run %d: %s".formatted(row.get(Count.RUNS), e.getMessage()));
            for (String failure : cluster.clients().resume().failures()) {
                cluster.note("failed calls: " + failure);
            }
            for (Instance instance : cluster.failedStarts()) {
                row.add(Count.FAILED_STARTS, 1);
                row.remark(instance.complaints().findFirst().orElse(""));
            }
            return false;
        }
    }
}
