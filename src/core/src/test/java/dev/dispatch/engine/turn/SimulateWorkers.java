package dev.dispatch.engine.turn;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** The command line of the simulator of workers, {@code bin/simulate --workers}. */
@SuppressWarnings("SystemOut") // a command line tool
final class SimulateWorkers {
    private SimulateWorkers() {}

    public static void main(String[] arguments) {
        List<String> options = List.of(arguments);
        int seed = options.indexOf("--seed");
        if (seed >= 0) {
            String violation = WorkerSimulation.violation(
                    Long.parseLong(options.get(seed + 1)), options.contains("--trace") ? System.out::println : null);
            System.out.println(violation == null ? "no violation" : violation);
            System.exit(violation == null ? 0 : 1);
        }
        int time = options.indexOf("--for");
        System.exit(run(Duration.parse("PT" + (time >= 0 ? options.get(time + 1) : "20s"))) ? 0 : 1);
    }

    /** Runs new schedules until the time is over or ten have failed. Returns whether all pass. */
    private static boolean run(Duration time) {
        long start = System.nanoTime();
        long firstSeed = new Random().nextLong();
        long seed = firstSeed;
        int violations = 0;
        for (; System.nanoTime() - start < time.toNanos() && violations < 10; seed++) {
            String violation = WorkerSimulation.violation(seed, null);
            if (violation != null) {
                violations++;
                System.out.printf(Locale.ROOT, "seed %d: %s%n", seed, violation);
            }
        }
        System.out.printf(Locale.ROOT, "%,d schedules, %d violations%n", seed - firstSeed, violations);
        return violations == 0;
    }
}
