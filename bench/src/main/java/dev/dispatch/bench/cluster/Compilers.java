package dev.dispatch.bench.cluster;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The threads of the JIT compilers of some JVMs, which need {@link JvmOptions#measurable}.
 *
 * @param threads their folders in {@code /proc}
 */
public record Compilers(List<Path> threads) {

    private static final int PREFERRED_NICENESS = -15;

    CompilerUsage usage() {
        return threads.stream().map(ProcessMetrics::compilerUsage).reduce(CompilerUsage.NONE, CompilerUsage::plus);
    }

    /** Blocks for a time, and returns the usage in an average second. */
    public CompilerUsage watch(Duration time) {
        long start = System.nanoTime();
        CompilerUsage before = usage();
        Wait.sleep(time);
        return usage().perSecondSince(before, Wait.secondsSince(start));
    }

    /** Gives the compilers priority during an action, so that they finish sooner on busy cores. Only root can do so. */
    public <T> T preferredDuring(Supplier<T> action) {
        renice(PREFERRED_NICENESS);
        try {
            return action.get();
        } finally {
            renice(0);
        }
    }

    private void renice(int niceness) {
        List<String> command = new ArrayList<>(List.of("renice", Integer.toString(niceness), "-p"));
        threads.forEach(thread -> command.add(thread.getFileName().toString()));
        try {
            new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new BenchException("cannot run renice: " + e.getMessage(), e);
        }
    }
}
