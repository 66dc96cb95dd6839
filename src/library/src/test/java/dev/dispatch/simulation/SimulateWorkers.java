package dev.dispatch.simulation;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** The command line of the simulator of workers, {@code bin/simulate}. */
@SuppressWarnings("SystemOut") // a command line tool
final class SimulateWorkers {

    private static final int MAX_SEARCH = 300;

    private SimulateWorkers() {}

    public static void main(String[] arguments) {
        // Only one thread runs at a time, and a second carrier would slow each switch down
        System.setProperty("jdk.virtualThreadScheduler.parallelism", "1");
        List<String> options = List.of(arguments);
        System.exit((options.contains("--test-the-tester") ? findPlantedBugs() : run(options)) ? 0 : 1);
    }

    private static Optional<String> value(List<String> options, String name) {
        return options.stream()
                .dropWhile(option -> !option.equals(name))
                .skip(1)
                .findFirst();
    }

    /** Returns whether all schedules pass. */
    private static boolean run(List<String> options) {
        Optional<Long> seed = value(options, "--seed").map(Long::valueOf);
        Optional<Long> count = value(options, "--schedules").map(Long::valueOf).or(() -> seed.map(any -> 1L));
        long nanos = value(options, "--for")
                .map(time -> Duration.parse("PT" + time).toNanos())
                .orElse(count.isPresent() ? Long.MAX_VALUE : TimeUnit.SECONDS.toNanos(20));
        long first = seed.orElseGet(() -> new Random().nextLong());
        PlantedBug bug = value(options, "--plant").map(PlantedBug::valueOf).orElse(PlantedBug.NONE);
        long start = System.nanoTime();
        long done = 0;
        int violations = 0;
        for (; done < count.orElse(Long.MAX_VALUE) && System.nanoTime() - start < nanos; done++) {
            FaultScript script = options.contains("--scripted") ? scriptOf(first + done) : bug.script;
            WorkerSimulation simulation = new WorkerSimulation(
                    first + done, bug, script, options.contains("--trace") ? System.out::println : null);
            Throwable failure = simulation.run();
            if (failure != null) {
                violations++;
                System.out.printf(
                        Locale.ROOT,
                        "seed %d, %s, %s: %s%n",
                        first + done,
                        simulation.scenario.mode(),
                        simulation.faults.injected,
                        explain(failure));
            }
        }
        System.out.printf(
                Locale.ROOT,
                "%,d schedules in %d s, %d violations%n",
                done,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start),
                violations);
        return violations == 0;
    }

    private static FaultScript scriptOf(long seed) {
        return FaultScript.values()[Math.floorMod(seed, FaultScript.values().length)];
    }

    /** Returns whether each bug breaks its invariant. */
    private static boolean findPlantedBugs() {
        boolean areFound = true;
        for (PlantedBug bug : EnumSet.complementOf(EnumSet.of(PlantedBug.NONE))) {
            OptionalLong seed = find(bug);
            areFound &= seed.isPresent();
            System.out.println(bug
                    + (seed.isPresent()
                            ? " breaks " + bug.breaks + " with seed " + seed.getAsLong()
                            : " is not found"));
        }
        return areFound;
    }

    private static OptionalLong find(PlantedBug bug) {
        return LongStream.rangeClosed(1, MAX_SEARCH)
                .filter(seed -> finds(bug, seed))
                .findFirst();
    }

    /** Whether the schedule of this seed breaks the invariant with the bug, and passes without the bug. */
    static boolean finds(PlantedBug bug, long seed) {
        return new WorkerSimulation(seed, bug, bug.script, null).run() instanceof Invariant.Violation violation
                && violation.invariant == bug.breaks
                && new WorkerSimulation(seed, PlantedBug.NONE, bug.script, null).run() == null;
    }

    private static String explain(Throwable failure) {
        return failure instanceof Invariant.Violation
                ? String.valueOf(failure.getMessage())
                : failure + " at " + Arrays.toString(failure.getStackTrace());
    }
}
