package dev.dispatch.measure;

import dev.dispatch.engine.boot.EngineInternals;
import dev.dispatch.engine.cluster.RosterClient;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.worker.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Measures {@code rate=100} with three processes: two start, a third joins, one is killed, and another one stops
 * gracefully. The arguments are the number of rosters with workers, up to 53, and the process to kill, from 0 to 2:
 * {@code 53 0}. The workers are always due.
 */
public final class MeasureRate {
    private static final String BEGIN = "Begin ";
    private static final int PHASE_MILLIS = 12_000;
    private static final int SECOND = 1_000;

    private final Queue<Long> begins = new ConcurrentLinkedQueue<>();
    private final List<Process> processes = new ArrayList<>();
    private final int port = FreePorts.first();

    private MeasureRate() {}

    @Import(EngineInternals.EngineOnly.class)
    static class Application {
        @Bean
        Worker<String> calls() {
            return (state, turn) -> {
                System.out.println(BEGIN + System.currentTimeMillis());
                turn.next(Duration.ZERO);
                return state;
            };
        }

        public static void main(String[] arguments) {
            ConfigurableApplicationContext application = MeasuredInstance.builder(
                            Application.class, Integer.parseInt(arguments[0]))
                    .properties("dispatch.workers.calls.rate=100")
                    .run();
            RosterClient rosters = EngineInternals.kind(application, "calls").rosters();
            List<Integer> keys = rosters.keys().stream()
                    .limit(Integer.parseInt(arguments[1]))
                    .toList();
            DispatchExtension.<String>workers(application, "calls")
                    .enlist(IntStream.range(0, 100_000)
                            .mapToObj(number -> "Call " + number)
                            .filter(name -> keys.contains(rosters.key(name)))
                            .limit(1_000)
                            .collect(Collectors.toMap(name -> name, name -> "")));
            System.out.println(MeasuredInstance.READY);
        }
    }

    public static void main(String[] arguments) throws IOException {
        new MeasureRate().measure(arguments[0], Integer.parseInt(arguments[1]));
    }

    private void measure(String rosters, int victim) throws IOException {
        start("0");
        start(rosters);
        watch("Two instances", System.currentTimeMillis());
        long joinedAt = System.currentTimeMillis();
        start("0");
        watch("A third starts", joinedAt);
        processes.get(victim).toHandle().destroyForcibly();
        watch("kill -9", System.currentTimeMillis());
        processes.get((victim + 1) % 3).toHandle().destroy();
        watch("A graceful stop", System.currentTimeMillis());
    }

    private void start(String rosters) throws IOException {
        processes.add(MeasuredInstance.fork(
                this::onLine, "-Xmx256m", "-XX:TieredStopAtLevel=1", Application.class.getName(), "" + port, rosters));
    }

    private void onLine(String line) {
        if (line.startsWith(BEGIN)) {
            begins.add(Long.valueOf(line.substring(BEGIN.length())));
        } else {
            System.out.println(line);
        }
    }

    /** Counts the second before each millisecond of a phase. */
    private void watch(String phase, long since) {
        MeasurePool.pause(PHASE_MILLIS);
        int millis = (int) (System.currentTimeMillis() - since) - SECOND / 10;
        int[] counts = new int[millis];
        for (long begin : begins) {
            LongStream.range(Math.max(0, begin - since), Math.min(millis, begin - since + SECOND))
                    .forEach(at -> counts[(int) at]++);
        }
        System.out.printf(
                "%s: at most %d in a second, %.1f on average; always above 90 after %d ms%n",
                phase,
                IntStream.of(counts).max().orElseThrow(),
                IntStream.of(counts).average().orElseThrow(),
                IntStream.range(0, millis).filter(at -> counts[at] <= 90).max().orElse(0));
    }
}
