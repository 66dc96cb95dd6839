package dev.dispatch.measure;

import dev.dispatch.engine.boot.DeviceApplication;
import dev.dispatch.engine.boot.EngineInternals;
import dev.dispatch.grid.registry.RosterClient;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.WorkerWatch;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Measures {@code stream()} and {@code watch} on three processes without a store. This process makes the calls, and owns a third of the workers.
 */
public final class MeasureWatch {
    private static final int PHASE_MILLIS = 10_000;
    private static final int BATCH = 100;
    private static final Queue<Long> lateness = new ConcurrentLinkedQueue<>();

    private final Queue<Long> delays = new ConcurrentLinkedQueue<>();
    private final List<ProcessHandle> processes;
    private final Workers<Lot> lots;
    private final RosterClient rosters;
    private final String ownName;

    /** Each turn sets {@code changedAt}. */
    record Lot(long changedAt, int periodSeconds, String text) {}

    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        @Bean
        Worker<Lot> lots() {
            return new Worker<>() {
                @Override
                public Lot turn(Lot lot, Turn turn) {
                    long now = System.currentTimeMillis();
                    lateness.add(now - turn.dueAt().toEpochMilli());
                    return new Lot(now, lot.periodSeconds(), lot.text());
                }

                @Override
                public Schedule schedule(Lot lot) {
                    return Schedule.every(Duration.ofSeconds(lot.periodSeconds()));
                }
            };
        }

        public static void main(String[] arguments) {
            start(Integer.parseInt(arguments[0]));
            System.out.println(MeasuredInstance.READY);
        }
    }

    private MeasureWatch(ConfigurableApplicationContext application, List<ProcessHandle> processes) {
        this.processes = processes;
        this.lots = DeviceApplication.workers(application, "lots");
        this.rosters = EngineInternals.kind(application, "lots").rosters();
        this.ownName = application.getBean(WorkerInstances.class).ownName();
    }

    private static ConfigurableApplicationContext start(int port) {
        return MeasuredInstance.builder(Application.class, port)
                .registerShutdownHook(false)
                .run();
    }

    /** Takes {@code stream} or {@code watch}. */
    public static void main(String[] arguments) throws IOException {
        int port = FreePorts.first();
        ConfigurableApplicationContext application = start(port);
        List<ProcessHandle> processes = new ArrayList<>(List.of(ProcessHandle.current()));
        while (processes.size() < 3) {
            String main = Application.class.getName();
            processes.add(MeasuredInstance.fork(System.out::println, "-Xmx512m", "-XX:+UseSerialGC", main, "" + port)
                    .toHandle());
        }
        MeasureWatch measure = new MeasureWatch(application, processes);
        if (arguments[0].equals("stream")) {
            measure.stream();
        } else {
            measure.watch(1_000, 50, 4, 3 * PHASE_MILLIS);
            measure.watch(10_000, 50, 40, PHASE_MILLIS / 2);
            measure.watch(1_000, 65_000, 40, PHASE_MILLIS / 2);
        }
        System.exit(0);
    }

    private List<String> enlist(int count, Lot state) {
        List<String> names =
                IntStream.range(0, count).mapToObj(number -> "Lot " + number).toList();
        for (int from = 0; from < count; from += BATCH) {
            lots.enlist(names.subList(from, Math.min(count, from + BATCH)).stream()
                    .collect(Collectors.toMap(name -> name, name -> state)));
        }
        return names;
    }

    private void stream() {
        enlist(12, new Lot(0, 4, ""));
        LongSupplier oneByOne = () -> rosters.keys().stream()
                .flatMap(rosters::pages)
                .mapToLong(List::size)
                .sum();
        for (int round = 1; round <= 4; round++) {
            System.out.printf(
                    "Round %d, 12 workers: stream() takes %d µs; with queries for one roster after the other, %d µs%n",
                    round, medianMicros(() -> lots.stream().count()), medianMicros(oneByOne));
        }
    }

    private static long medianMicros(LongSupplier count) {
        List<Long> micros = new ArrayList<>();
        for (long end = System.currentTimeMillis() + 4_000; System.currentTimeMillis() < end; ) {
            long start = System.nanoTime();
            if (count.getAsLong() != 12) {
                throw new IllegalStateException("A worker is missing");
            }
            micros.add((System.nanoTime() - start) / 1_000);
        }
        return percentile(micros, 50);
    }

    /** Measures first with watches and then without, so that the warm-up does not favor the watches. */
    private void watch(int count, int bytes, int periodSeconds, int warmUpMillis) {
        System.out.printf("%,d workers with %,d bytes, and a turn every %d s%n", count, bytes, periodSeconds);
        List<String> names = enlist(count, new Lot(0, periodSeconds, "x".repeat(bytes)));
        List<WorkerWatch> watches = names.stream()
                .map(name -> lots.watch(name, found -> found.ifPresent(this::onChange)))
                .toList();
        MeasurePool.pause(warmUpMillis);
        phase("watched");
        watches.forEach(WorkerWatch::close);
        phase("not watched");
        rosters.terminate(UUID.randomUUID(), WorkerSelection.matching(""), System.currentTimeMillis());
    }

    private void onChange(Status<Lot> lot) {
        if (lot.state().changedAt() > 0 && !lot.instance().equals(ownName)) {
            delays.add(System.currentTimeMillis() - lot.state().changedAt());
        }
    }

    private void phase(String title) {
        lateness.clear();
        delays.clear();
        long[] before = processorMillis();
        MeasurePool.pause(PHASE_MILLIS);
        long[] after = processorMillis();
        List<String> cores = IntStream.range(0, after.length)
                .mapToObj(index -> "%.3f".formatted((double) (after[index] - before[index]) / PHASE_MILLIS))
                .toList();
        System.out.printf(
                "  %s: cores %s, the watcher first; its turns are %d ms late at p99",
                title, cores, percentile(lateness, 99));
        if (!delays.isEmpty()) {
            System.out.printf(
                    "; %,d changes of the others arrive after %d ms at p50, %d ms at p99",
                    delays.size(), percentile(delays, 50), percentile(delays, 99));
        }
        System.gc();
        System.out.printf(
                "; its heap holds %d MB%n",
                (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory()) >> 20);
    }

    private long[] processorMillis() {
        return processes.stream()
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElseThrow().toMillis())
                .toArray();
    }

    private static long percentile(Collection<Long> values, int percent) {
        List<Long> sorted = values.stream().sorted().toList();
        return sorted.get(sorted.size() * percent / 100);
    }
}
