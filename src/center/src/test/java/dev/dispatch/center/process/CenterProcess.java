package dev.dispatch.center.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.Signals;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A dispatch center in its own process, with its log. */
final class CenterProcess {
    private static final Pattern URL = Pattern.compile("http://localhost:\\d+");
    private static final Duration START = Duration.ofSeconds(150);
    private static final Duration EXIT = Duration.ofSeconds(45);

    /** Several start at once, and none lives long enough for C2 to pay off. */
    static final String JAVA_OPTIONS = "-Xmx160m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    private static final Map<String, String> ENVIRONMENT = Map.of(
            "JAVA_HOME", System.getProperty("java.home"), "DISPATCH_JAVA_OPTS", JAVA_OPTIONS, "DISPATCH_STORE", "none");

    static {
        build();
    }

    private final Process process;
    private final Path log;
    private final String password;

    private CenterProcess(Process process, Path log, String password) {
        this.process = process;
        this.log = log;
        this.password = password;
    }

    /** Starts a center with these settings only. */
    static CenterProcess start(Map<String, String> settings, Path log) {
        return start(command("bin/center"), settings, log);
    }

    /** Starts a center in a copy of the project, by a command with its arguments. */
    static CenterProcess startIn(Path project, String command, Map<String, String> settings, Path log) {
        return start(command(command.split(" ")).directory(project.toFile()), settings, log);
    }

    /** Starts a center in a network of its own, with the address 10.0.0.1 on the interface eth0. Needs root. */
    static CenterProcess startInOwnNetwork(Map<String, String> settings, Path log) {
        String network = "ip link set lo up && ip link add eth0 type veth peer name eth1 && ip link set eth1 up"
                + " && ip link set eth0 up && ip address add 10.0.0.1/24 dev eth0";
        return start(command("unshare", "--net", "bash", "-c", network + " && exec bin/center"), settings, log);
    }

    /** Starts another center in the network of this one. */
    CenterProcess startNeighbor(Map<String, String> settings, Path log) {
        return start(command("nsenter", "-t", "" + process.pid(), "-n", "bin/center"), settings, log);
    }

    /** Runs a command of bash in the network of the center and returns its output. */
    String inNetwork(String command) {
        return run("nsenter", "-t", "" + process.pid(), "-n", "bash", "-c", command);
    }

    private static String run(String... command) {
        Answer answer = Answer.of(ENVIRONMENT, command);
        assertThat(answer.status()).as(answer.output()).isZero();
        return answer.output();
    }

    private static CenterProcess start(ProcessBuilder builder, Map<String, String> settings, Path log) {
        builder.redirectOutput(log.toFile()).environment().putAll(settings);
        try {
            Process process = builder.start();
            // in case the test JVM is stopped
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
            return new CenterProcess(process, log, settings.getOrDefault("DISPATCH_PASSWORD", ""));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Makes what {@code bin/center} starts. Waits while another JVM of tests does the same. */
    static void build() {
        try (FileChannel lock = FileChannel.open(Path.of("target", "build-for-tests.lock"), CREATE, WRITE)) {
            lock.lock();
            run("bin/build");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Builds the released commit, and returns its copy of the project. */
    static Path buildReleased() {
        run(".ci/build-commit");
        return Path.of("target", "released");
    }

    /**
     * Makes the folder a copy of the project with a second build of today's center, which differs only in its version.
     */
    static void copyWithVersion(String version, Path project) throws IOException {
        Path built = Path.of("target", "center");
        Path copy = Files.createDirectories(project.resolve(built));
        run("cp", "-R", "bin", project.toString());
        Files.createSymbolicLink(copy.resolve("lib"), built.resolve("lib").toAbsolutePath());
        try (FileSystem jar =
                FileSystems.newFileSystem(Files.copy(built.resolve("dispatch.jar"), copy.resolve("dispatch.jar")))) {
            Files.writeString(jar.getPath("META-INF/build-info.properties"), "build.version=" + version);
        }
    }

    private static ProcessBuilder command(String... command) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.matches("DISPATCH_.*|CITY_NAME|PORT"));
        builder.environment().putAll(ENVIRONMENT);
        return builder;
    }

    /** Waits until the center is ready and returns its API. */
    CenterApi api() {
        CenterApi api = new CenterApi(url(), password);
        await().atMost(START).failFast(() -> !process.isAlive()).until(api::isReady);
        return api;
    }

    /** Waits until the center has logged its URL. */
    URI url() {
        await().atMost(START)
                .failFast(() -> !process.isAlive())
                .until(() -> URL.matcher(output()).find());
        Matcher url = URL.matcher(output());
        url.find();
        return URI.create(url.group());
    }

    /** SIGKILL. */
    void kill() {
        Signals.kill(process);
    }

    /** SIGSTOP: sockets stay open, but nothing answers. */
    void freeze() {
        Signals.send("STOP", process.pid());
    }

    /** SIGTERM. */
    void terminate() {
        process.destroy();
    }

    /** Waits until the process has ended. */
    int exitStatus() {
        process.onExit().orTimeout(EXIT.toMillis(), TimeUnit.MILLISECONDS).join();
        return process.exitValue();
    }

    /** The log up to now. */
    String output() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
