package dev.dispatch.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Sends signals to processes. */
public final class Signals {
    private Signals() {}

    /** Sends a signal, such as STOP or CONT, and throws if a process does not exist. */
    public static void send(String signal, long... pids) {
        String script = LongStream.of(pids)
                .mapToObj(Long::toString)
                .collect(Collectors.joining(" ", "kill -" + signal + " ", ""));
        try {
            Process kill = new ProcessBuilder("sh", "-c", script)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(kill.getInputStream().readAllBytes(), UTF_8);
            if (kill.onExit().join().exitValue() != 0) {
                throw new IOException(script + " failed: " + output.strip());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL unless the process has ended, and waits for its end. */
    public static void kill(Process process) {
        // After the end, onExit() would wait for any other process or thread that has got the same id
        if (process.isAlive()) {
            process.destroyForcibly().onExit().join();
        }
    }
}
