package dev.dispatch.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.springframework.util.function.ThrowingSupplier;

/**
 * Prints the table of faults on real processes, and fails if a scenario misses what it must show. Arguments:
 * {@code [RUNS] [matrix] [SETUP...] [SCENARIO...]}.
 */
@SuppressWarnings("SystemOut") // the table
public final class MeasureFaults {
    private static final String MATRIX = "matrix";

    private MeasureFaults() {}

    public static void main(String[] arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of(arguments));
        int runs = !words.isEmpty() && words.get(0).matches("[1-9]\\d{0,3}") ? Integer.parseInt(words.remove(0)) : 1;
        List<Series> series = select(words);
        if (!System.getProperty("user.name").equals("root")) {
            exit("network namespaces need root");
        }
        Path logs = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "faults-");
        List<Row> rows = run(series, runs, InstanceCommand.withClassArchive(logs), logs);
        System.out.println(Row.header());
        rows.forEach(System.out::println);
        System.out.print("\n" + """
            Times are in seconds; of several runs, the median and the worst. The logs are in %s.
            - failed: calls that threw, such as those on the losing side of a split. They may or may not have happened.
            - lost: acknowledged changes that the final state lacks. Each one is a miss.
            - doubled: changes that were applied twice. Each one is a miss.
            - turns taken back: committed turns that ran again. They are a miss unless all copies of a worker can have been lost, and always if an acknowledged call had seen them.
            - both sides: turns that began on a losing side, from 1 s after the cut until its healing. A side of several instances has 7 s to notice the split.
            - overlaps: turns that began while another turn of their worker ran, except at an instance that was frozen or cut off.
            - goes on: from the fault until one side has begun a turn of each worker, and acknowledged a change. A worker is due every 0.5 s. A restart follows its kill at once.
            - after engine start: the same, without the start of the first JVM and its beans.
            - silence of turns: the longest time between two turns of a worker.
            - silence of calls: the longest time in which no instance acknowledged a call. Each instance gets five calls a second.
            - moved: from a kill, stop or drain until the remaining instances have all workers and their backups.
            - whole: from the healing, or the start of the new processes, until all instances are ready, healthy members of one cluster.
            """.formatted(logs));
        System.exit(rows.stream().anyMatch(Row::hasMisses) ? 1 : 0);
    }

    private static List<Series> select(List<String> words) {
        List<String> known = new ArrayList<>(List.of(MATRIX));
        Setup.MATRIX.forEach(setup -> known.add(setup.title()));
        Stream.of(Scenario.values()).forEach(scenario -> known.add(scenario.title()));
        words.stream()
                .filter(word -> !known.contains(word))
                .forEach(word ->
                        exit("%s is neither a number of runs nor one of %s".formatted(word, String.join(", ", known))));
        List<Setup> setups = Setup.MATRIX.stream()
                .filter(each -> words.contains(each.title()))
                .toList();
        List<Scenario> scenarios = Stream.of(Scenario.values())
                .filter(each -> words.contains(each.title()))
                .toList();
        if (scenarios.isEmpty()) {
            scenarios = Stream.of(Scenario.values())
                    .filter(each -> words.isEmpty() || each.isInMatrix())
                    .toList();
        }
        List<Series> series = Series.of(setups.isEmpty() ? Setup.MATRIX : setups, scenarios);
        if (series.isEmpty()) {
            exit("these faults need more instances");
        }
        return series;
    }

    private static void exit(String mistake) {
        System.err.println("dispatch: " + mistake);
        System.exit(2);
    }

    /** Runs one cluster for each processor. More would delay each other, and miss their limits of time. */
    private static List<Row> run(List<Series> series, int runs, List<String> java, Path logs) {
        ExecutorService threads =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        List<CompletableFuture<List<Row>>> rows = series.stream()
                .map(each -> CompletableFuture.supplyAsync(
                        ThrowingSupplier.of(() -> each.run(runs, java, logs, System.err::println)), threads))
                .toList();
        threads.shutdown();
        return rows.stream().flatMap(each -> each.join().stream()).toList();
    }
}
