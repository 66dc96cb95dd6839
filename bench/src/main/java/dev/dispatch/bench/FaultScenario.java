package dev.dispatch.bench;

import dev.dispatch.bench.cluster.BenchException;
import dev.dispatch.bench.faults.Fault;
import dev.dispatch.bench.faults.FaultRun;
import dev.dispatch.bench.faults.FaultyCenters;
import dev.dispatch.testing.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Faults of real centers in network namespaces. Half of them hit immortal heroes, half of them mortal ones. Several
 * clusters take the faults from one schedule, as each fault mostly waits.
 */
final class FaultScenario extends Scenario {
    private static final int CLUSTERS = 3;
    private static final int FIRST_SUBNET = 77;
    private static final int SHOWN = 5;

    FaultScenario() {
        super(
                "faults",
                "Faults of three clusters of three centers, each in its own network, in random order, while clients enlist and terminate heroes.",
                List.of(
                        new Column("faults", "faults", 0),
                        new Column("heal", "healed after s, median", 1),
                        new Column("worst", "worst", 1),
                        new Column("answered", "answered requests", 0),
                        new Column("unanswered", "503 or no answer", 0),
                        new Column("violations", "violations", 0)),
                "Healed: all running centers are one cluster that accepts changes, and no turn is overdue by a second. Counted"
                        + " from the kill, the signal, the start of the joining process, or the end of a freeze or cut.",
                "Violations: an acknowledged hero is lost, a terminated one is there, turns went back, or a hero's state is not"
                        + " that of its turns.",
                "Each fault runs as often as --repeat says. Needs root. Not part of a run of all scenarios.");
    }

    @Override
    List<Row> rows(BenchContext context) {
        context.log("seed %d; the logs of centers are in %s".formatted(context.seed(), context.logs()));
        Random random = new Random(context.seed());
        Queue<Fault> immortal = schedule((context.repeat() + 1) / 2, random);
        Queue<Fault> mortal = schedule(context.repeat() / 2, random);
        Map<Fault, Queue<Measurements>> runs = new ConcurrentSkipListMap<>();
        Queue<Row> failures = new ConcurrentLinkedQueue<>();
        List<CompletableFuture<Void>> clusters = new ArrayList<>();
        for (int cluster = 0; cluster < CLUSTERS; cluster++) {
            int number = cluster;
            Random own = new Random(random.nextLong());
            Runnable task = () -> {
                try (Network network = new Network(FIRST_SUBNET + number)) {
                    network.connectThisProcess();
                    while (!immortal.isEmpty()) {
                        runUntilFailure(context, number, network, true, immortal, own, runs);
                    }
                    while (!mortal.isEmpty()) {
                        runUntilFailure(context, number, network, false, mortal, own, runs);
                    }
                } catch (IOException | RuntimeException e) { // the other clusters go on, and their results are kept
                    failures.add(Row.failed(Row.labels("fault", "cluster " + number), String.valueOf(e)));
                }
            };
            clusters.add(CompletableFuture.runAsync(task, command -> new Thread(command, "cluster-" + number).start()));
        }
        clusters.forEach(CompletableFuture::join);
        return Stream.concat(
                        runs.entrySet().stream().map(entry -> row(entry.getKey(), entry.getValue())), failures.stream())
                .toList();
    }

    private static Queue<Fault> schedule(int times, Random random) {
        List<Fault> faults = new ArrayList<>();
        for (int time = 0; time < times; time++) {
            faults.addAll(List.of(Fault.values()));
        }
        Collections.shuffle(faults, random);
        return new ConcurrentLinkedQueue<>(faults);
    }

    /** Makes scheduled faults of one cluster until none is left, or until the cluster does not recover from one. */
    private static void runUntilFailure(
            BenchContext context,
            int cluster,
            Network network,
            boolean immortal,
            Queue<Fault> schedule,
            Random random,
            Map<Fault, Queue<Measurements>> runs)
            throws IOException {
        Path logs = context.logs().resolve("cluster-" + cluster);
        try (FaultyCenters centers = FaultyCenters.start(
                context.project(), logs, context.http(), network, context.centerOptions(), immortal)) {
            FaultRun run = new FaultRun(centers, immortal, random);
            for (Fault fault = schedule.poll(); fault != null; fault = schedule.poll()) {
                Map<String, String> labels = Row.labels(
                        "time",
                        Instant.now().truncatedTo(ChronoUnit.SECONDS),
                        "cluster",
                        cluster,
                        "fault",
                        fault,
                        "heroes",
                        immortal ? "immortal" : "mortal");
                Queue<Measurements> before = runs.computeIfAbsent(fault, none -> new ConcurrentLinkedQueue<>());
                try {
                    FaultRun.Outcome outcome = run.run(fault, random);
                    Measurements measurements = measurements(outcome);
                    before.add(measurements);
                    context.log(labels, measurements);
                    if (!outcome.healedLast().isEmpty()) {
                        context.log(labels, "healed last: " + outcome.healedLast());
                    }
                    outcome.violations().stream()
                            .limit(SHOWN)
                            .forEach(violation -> context.log(labels, "violation: " + violation));
                } catch (BenchException e) {
                    before.add(new Measurements().with("violations", 1));
                    context.log(labels, "violation: " + e.getMessage());
                    return;
                }
            }
        }
    }

    private static Measurements measurements(FaultRun.Outcome outcome) {
        long all = sum(outcome.answers().values());
        long without =
                (long) outcome.answers().getOrDefault(0, 0) + outcome.answers().getOrDefault(503, 0);
        return new Measurements()
                .with("heal", outcome.healSeconds())
                .with("answered", all - without)
                .with("unanswered", without)
                .with("violations", outcome.violations().size());
    }

    private static Row row(Fault fault, Collection<Measurements> runs) {
        Measurements sums = new Measurements().with("faults", runs.size());
        for (String key : List.of("answered", "unanswered", "violations")) {
            sums = sums.with(key, values(key, runs).sum());
        }
        return Row.ofRuns(Row.labels("fault", fault), List.copyOf(runs))
                .with(sums.with("worst", values("heal", runs).max().orElse(Double.NaN)));
    }

    private static DoubleStream values(String key, Collection<Measurements> runs) {
        return runs.stream()
                .map(run -> run.values().get(key))
                .filter(Objects::nonNull)
                .mapToDouble(value -> value);
    }

    private static long sum(Collection<Integer> counts) {
        return counts.stream().mapToLong(count -> count).sum();
    }
}
