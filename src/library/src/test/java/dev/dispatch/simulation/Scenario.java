package dev.dispatch.simulation;

import dev.dispatch.engine.turn.settings.WorkerSettings;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.simulation.SimulatedReceivers.Target;
import dev.dispatch.simulation.SimulatedWorkers.Role;
import dev.dispatch.testing.TestSettings;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.springframework.util.unit.DataSize;

/**
 * What a seed has chosen for a simulation. It selects only some of the faults and workers, because a busy neighbour can
 * hide a stuck worker.
 *
 * @param hasOneFault whether exactly one fault strikes, once
 * @param targets the receivers; empty in a simulation without messages
 * @param networkMillis the greatest latency without a fault, as is {@code databaseMillis}
 * @param skewMillis the greatest difference between two clocks
 * @param hasOneHost whether instances can see that the process of another one is gone
 */
record Scenario(
        Mode mode,
        boolean hasOneFault,
        List<Fault> faults,
        List<Role> roles,
        List<Target> targets,
        int instances,
        int shards,
        int networkMillis,
        int databaseMillis,
        int skewMillis,
        boolean hasOneHost,
        WorkerSettings settings) {

    enum Mode {
        STORED("stored"),
        PREFER_STORED("prefer-stored"),
        MEMORY("memory"),
        NO_STORE("memory");

        @SuppressWarnings("ImmutableEnumChecker") // it is immutable
        final DispatchProperties properties;

        Mode(String acknowledge) {
            properties = TestSettings.of("dispatch.store.acknowledge=" + acknowledge, "dispatch.store.file=unused");
        }
    }

    static Scenario of(SplittableRandom random) {
        boolean hasOneFault = random.nextBoolean();
        Mode mode = random.nextInt(3) > 0 ? any(random, Mode.values()) : hasOneFault ? Mode.PREFER_STORED : Mode.STORED;
        List<Role> roles = some(random, Role.values()).stream()
                .map(role -> hasOneFault && role == Role.KILLER ? Role.FREQUENT : role)
                .distinct()
                .toList();
        return new Scenario(
                mode,
                hasOneFault,
                hasOneFault ? List.of(any(random, Fault.values())) : some(random, Fault.values()),
                roles,
                random.nextInt(3) == 0 ? List.of() : some(random, Target.values()),
                any(random, 1, 2, 2, 3, 3, 3, 4, 5),
                random.nextInt(1, 4),
                any(random, 3, 20),
                any(random, 3, 20),
                mode == Mode.NO_STORE ? 0 : any(random, 0, 0, 6_000),
                random.nextBoolean(),
                settings(
                        any(random, 4, 256), mode != Mode.NO_STORE && random.nextInt(5) > 0, any(random, 2, 5, 1_000)));
    }

    /** The scenario of a {@link FaultScript}. */
    static Scenario withOneShard(Mode mode, List<Fault> faults, int instances, boolean awaitStore) {
        List<Role> roles = List.of(Role.FREQUENT, Role.RARE, Role.ONCE, Role.SLOW, Role.CRON, Role.FAILING);
        return new Scenario(
                mode,
                faults.size() == 1,
                faults,
                roles,
                List.of(),
                instances,
                1,
                3,
                20,
                0,
                true,
                settings(256, awaitStore, 1_000));
    }

    /** The scenario of a {@link FaultScript} for messages. */
    static Scenario withMessages(Mode mode, List<Fault> faults, List<Target> targets, int instances, int maxMessages) {
        return new Scenario(
                mode,
                faults.size() == 1,
                faults,
                List.of(Role.ONCE),
                targets,
                instances,
                1,
                3,
                20,
                0,
                true,
                settings(256, false, maxMessages));
    }

    private static WorkerSettings settings(int limit, boolean awaitStore, int maxMessages) {
        return new WorkerSettings(
                limit,
                Double.POSITIVE_INFINITY,
                Duration.ofSeconds(3),
                Duration.ofMillis(500),
                Duration.ofSeconds(8),
                DataSize.ofKilobytes(1),
                false,
                awaitStore,
                Duration.ofDays(7),
                null,
                maxMessages,
                Duration.ofDays(7));
    }

    boolean hasStore() {
        return mode != Mode.NO_STORE;
    }

    /** Whether the only fault is one of these. */
    boolean hasOnly(Fault... some) {
        return hasOneFault && List.of(some).contains(faults.get(0));
    }

    @SafeVarargs
    private static <T> T any(SplittableRandom random, T... all) {
        return all[random.nextInt(all.length)];
    }

    private static <T> List<T> some(SplittableRandom random, T[] all) {
        T certain = any(random, all);
        int percent = any(random, 10, 25, 60);
        return Stream.of(all)
                .filter(each -> each.equals(certain) || random.nextInt(100) < percent)
                .toList();
    }
}
