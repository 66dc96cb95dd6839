package dev.dispatch.measure;

import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.InstanceBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** Starts the instances of a measurement, in this process or in others. */
final class MeasuredInstance {
    /** A forked instance prints this line when it has started. */
    static final String READY = "Ready";

    private MeasuredInstance() {}

    /** A quiet instance without a web server, in the cluster that begins at this port. */
    static SpringApplicationBuilder builder(Class<?> application, int port) {
        return new InstanceBuilder(application).inCluster(port).properties("logging.level.root=warn");
    }

    /**
     * Starts a JVM with the class path of this one, and waits until it is {@link #READY}. It is killed when this JVM
     * ends.
     *
     * @param output gets all its other lines
     * @param arguments the options of the JVM, the main class, and its arguments
     */
    static Process fork(Consumer<String> output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Runtime.getRuntime().addShutdownHook(new Thread(process.toHandle()::destroyForcibly));
        AtomicBoolean isReady = new AtomicBoolean();
        Thread reader = new Thread(() -> process.inputReader().lines().forEach(line -> {
            if (line.equals(READY)) {
                isReady.set(true);
            } else {
                output.accept(line);
            }
        }));
        reader.setDaemon(true);
        reader.start();
        await().atMost(Duration.ofMinutes(2)).untilTrue(isReady);
        return process;
    }
}
