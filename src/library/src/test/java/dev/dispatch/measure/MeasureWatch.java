package dev.dispatch.measure;

import dev.dispatch.engine.cluster.shards.ShardClient;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.spring.EngineInternals;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerInstances;
import dev.dispatch.worker.WorkerWatch;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Measures {@code watch} on three processes without a store. This process makes the calls, and owns a third of the
 * workers. Delays count only for the workers of the other two.
 */
public final class MeasureWatch {
    private static final int PHASE_MILLIS = 10_000;
    private static final int BATCH = 100;
    private static final Queue<Long> lateness = new ConcurrentLinkedQueue<>();

    private final Queue<Long> updateDelays = new ConcurrentLinkedQueue<>();
    private final Queue<Long> turnDelays = new ConcurrentLinkedQueue<>();
    private final List<ProcessHandle> processes;
    private final Workers<Lot> lots;
    private final ShardClient shards;
    private final String ownName;

    record Lot(long changedAt, boolean isUpdated, int periodSeconds, String text) {
        Lot changed(boolean byUpdate) {
            return new Lot(System.currentTimeMillis(), byUpdate, periodSeconds, text);
        }
    }

    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        @Bean
        Worker<Lot> lots() {
            return new Worker<>() {
                @Override
                public Lot turn(Lot lot, Turn turn) {
                    lateness.add(System.currentTimeMillis() - turn.dueAt().toEpochMilli());
                    return lot.changed(false);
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
        this.lots = DispatchExtension.workers(application, "lots");
        this.shards = EngineInternals.kind(application, "lots");
        this.ownName = application.getBean(WorkerInstances.class).ownName();
    }

    private static ConfigurableApplicationContext start(int port) {
        return MeasuredInstance.builder(Application.class, port)
                .properties("logging.level.root=error")
                .registerShutdownHook(false)
                .run();
    }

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

        measure.watch(1_000, 50, 4, 3 * PHASE_MILLIS);
        measure.watch(10_000, 50, 40, PHASE_MILLIS / 2);
        measure.watch(1_000, 65_000, 40, PHASE_MILLIS / 2);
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

    /** Measures first with watches and then without, so that the warm-up does not favor the watches. */
    private void watch(int count, int bytes, int periodSeconds, int warmUpMillis) throws IOException {
        System.out.printf("%,d workers with %,d bytes, and a turn every %d s%n", count, bytes, periodSeconds);
        List<String> names = enlist(count, new Lot(0, false, periodSeconds, "x".repeat(bytes)));
        List<WorkerWatch> watches = names.stream()
                .map(name -> lots.watch(name, found -> found.ifPresent(this::onChange)))
                .toList();
        update(names, warmUpMillis);
        phase("watched", names);
        watches.forEach(WorkerWatch::close);
        phase("not watched", names);
        shards.terminate(UUID.randomUUID(), Selection.ALL);
    }

    private void onChange(Status<Lot> lot) {
        if (lot.state().changedAt() > 0 && !lot.instance().equals(ownName)) {
            Queue<Long> delays = lot.state().isUpdated() ? updateDelays : turnDelays;
            delays.add(System.currentTimeMillis() - lot.state().changedAt());
        }
    }

    /** Updates one worker after the other, at a pace that fits no period of the poll. */
    private void update(List<String> names, int millis) {
        long end = System.currentTimeMillis() + millis;
        for (int index = 0; System.currentTimeMillis() < end; index++) {
            lots.update(names.get(index), lot -> lot.changed(true));
            MeasurePool.pause(71);
        }
    }

    private void phase(String title, List<String> names) throws IOException {
        List.of(lateness, updateDelays, turnDelays).forEach(Queue::clear);
        long[] before = processorNanos();
        update(names, PHASE_MILLIS);
        long[] after = processorNanos();
        List<String> cores = IntStream.range(0, after.length)
                .mapToObj(index -> "%.3f".formatted((after[index] - before[index]) / 1e6 / PHASE_MILLIS))
                .toList();
        System.out.printf("  %s: cores without the JIT compiler %s, the watcher first%n", title, cores);
        print("lateness of the watcher's turns", lateness);
        print("from an update to the listener", updateDelays);
        print("from the start of a turn to the listener", turnDelays);
        System.gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        System.out.printf("    the watcher's heap holds %d MB%n", heap >> 20);
    }

    private static void print(String title, Queue<Long> millis) {
        if (!millis.isEmpty()) {
            System.out.printf("    %s: p50 %d ms, p99 %d ms%n", title, percentile(millis, 50), percentile(millis, 99));
        }
    }

    /** Leaves out the JIT compiler, which goes on for minutes on a small machine. Needs Linux. */
    private long[] processorNanos() throws IOException {
        long[] nanos = new long[processes.size()];
        for (int index = 0; index < nanos.length; index++) {
            ProcessHandle process = processes.get(index);
            nanos[index] = process.info().totalCpuDuration().orElseThrow().toNanos() - compilerNanos(process);
        }
        return nanos;
    }

    private static long compilerNanos(ProcessHandle process) throws IOException {
        long nanos = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads) {
                try {
                    if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
                        nanos += Long.parseLong(
                                Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
                    }
                } catch (NoSuchFileException e) {
                    // The thread has ended
                }
            }
        }
        return nanos;
    }

    private static long percentile(Collection<Long> values, int percent) {
        List<Long> sorted = values.stream().sorted().toList();
        return sorted.get(sorted.size() * percent / 100);
    }
}
