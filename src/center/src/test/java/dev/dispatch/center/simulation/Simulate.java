package dev.dispatch.center.simulation;

import dev.dispatch.center.simulation.Schedule.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The command line of the simulator, {@code bin/simulate}. */
@SuppressWarnings("SystemOut") // a command line tool
final class Simulate {
    private static final Duration FAULT_LIMIT = Duration.ofMinutes(1);

    /** The number of schedules that ran, and the violations by seed. */
    record Result(long schedules, Map<Long, Violation> violations) {}

    private Simulate() {}

    public static void main(String[] arguments) {
        List<String> options = new ArrayList<>(List.of(arguments));
        Set<KnownHole> excluded = EnumSet.allOf(KnownHole.class);
        for (int include = options.indexOf("--include"); include >= 0; include = options.indexOf("--include")) {
            options.remove(include);
            excluded.remove(KnownHole.valueOf(options.remove(include)));
        }
        boolean trace = options.remove("--trace");
        boolean stored = options.remove("--store");
        if (options.remove("--test-the-tester")) {
            System.exit(testTheTester(excluded) ? 0 : 1);
        }
        int seed = options.indexOf("--seed");
        if (seed >= 0) {
            System.exit(replay(Long.parseLong(options.get(seed + 1)), stored, excluded, trace) ? 0 : 1);
        }
        int time = options.indexOf("--for");
        Duration duration = Duration.parse("PT" + (time >= 0 ? options.get(time + 1) : "20s"));
        Result result = run(new Random().nextLong(), stored, duration, excluded, null, 10);
        int violations = result.violations().size();
        System.out.printf(Locale.ROOT, "%,d schedules, %d violations%n", result.schedules(), violations);
        result.violations()
                .forEach((failed, violation) -> System.out.printf("seed %d: %s%n", failed, violation.getMessage()));
        System.exit(result.violations().isEmpty() ? 0 : 1);
    }

    /** Runs new schedules until the time is over or so many have failed. */
    static Result run(
            long firstSeed,
            boolean stored,
            Duration time,
            Set<KnownHole> excluded,
            @Nullable Fault planted,
            int maxFailures) {
        long start = System.nanoTime();
        long seed = firstSeed;
        Map<Long, Violation> violations = new LinkedHashMap<>();
        while (System.nanoTime() - start < time.toNanos() && violations.size() < maxFailures) {
            Schedule schedule = stored ? Schedule.stored(seed) : Schedule.of(seed);
            Violation violation = new Simulation(schedule, excluded, planted, null).run();
            if (violation != null) {
                violations.put(seed, violation);
            }
            seed++;
        }
        return new Result(seed - firstSeed, violations);
    }

    /** Runs one schedule, shrunk if it fails, and returns whether it passes. */
    private static boolean replay(long seed, boolean stored, Set<KnownHole> excluded, boolean trace) {
        Schedule schedule = stored ? Schedule.stored(seed) : Schedule.of(seed);
        Violation violation = new Simulation(schedule, excluded, null, null).run();
        if (violation != null) {
            schedule = shrink(schedule, violation.invariant(), excluded, null);
        }
        System.out.println(schedule.settings());
        schedule.steps().forEach(System.out::println);
        violation = new Simulation(schedule, excluded, null, trace ? System.out::println : null).run();
        System.out.println(violation == null ? "no violation" : violation.getMessage());
        return violation == null;
    }

    /** Removes steps as long as the schedule breaks the same invariant: halves, then quarters, down to single steps. */
    static Schedule shrink(Schedule failing, Invariant invariant, Set<KnownHole> excluded, @Nullable Fault planted) {
        Schedule smallest = failing;
        for (int part = Math.max(1, failing.steps().size() / 2); part > 0; part /= 2) {
            int from = 0;
            while (from < smallest.steps().size()) {
                List<Step> steps = new ArrayList<>(smallest.steps());
                steps.subList(from, Math.min(steps.size(), from + part)).clear();
                Schedule candidate = smallest.withSteps(steps);
                Violation violation = new Simulation(candidate, excluded, planted, null).run();
                if (violation != null && violation.invariant() == invariant) {
                    smallest = candidate;
                } else {
                    from += part;
                }
            }
        }
        return smallest;
    }

    private static boolean testTheTester(Set<KnownHole> excluded) {
        boolean allFound = true;
        System.out.printf("%-75s %9s  %s%n", "planted fault", "schedules", "broken invariant");
        for (Fault fault : Fault.values()) {
            Result result = run(new Random().nextLong(), fault.isOfStore(), FAULT_LIMIT, excluded, fault, 1);
            allFound &= !result.violations().isEmpty();
            List<Invariant> broken = result.violations().values().stream()
                    .map(Violation::invariant)
                    .toList();
            System.out.printf(Locale.ROOT, "%-75s %,9d  %s%n", fault.meaning(), result.schedules(), broken);
        }
        return allFound;
    }
}
