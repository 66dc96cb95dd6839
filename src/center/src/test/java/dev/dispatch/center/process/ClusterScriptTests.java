package dev.dispatch.center.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.dispatch.testing.Signals;
import dev.dispatch.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Slow starts of a copy of {@code bin/cluster} with a short limit. A center is a shell script, and the test answers at
 * its port.
 */
@Slow
class ClusterScriptTests {
    private static final List<String> CITIES = List.of("Gotham", "Metropolis", "Capitol");
    private static final String PASSWORD = "it's \"long\" enough, and $has 100% of the characters that break a shell";

    private final List<HttpServer> servers = new ArrayList<>();
    private final List<Process> scripts = new ArrayList<>();
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final Set<String> loading = ConcurrentHashMap.newKeySet();
    private final AtomicInteger refusedProbes = new AtomicInteger();
    private volatile boolean needsPassword;

    @TempDir
    private Path project;

    @BeforeEach
    void copyScripts() throws IOException {
        for (String city : CITIES) {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", exchange -> answer(city, exchange));
            server.start();
            servers.add(server);
        }
        String ports = servers.stream()
                .map(server -> "" + server.getAddress().getPort())
                .collect(Collectors.joining(" "));
        for (String script : List.of("bin/cluster", "bin/center", "bin/common.sh", "bin/control.sh", "bin/pids.sh")) {
            write(
                    script,
                    Files.readString(Path.of(script))
                            .replace("4900 4901 4902", ports)
                            .replace("start_limit=180", "start_limit=4"));
        }
        write("bin/build", "#!/bin/sh\n");
        write("target/center/dispatch.jar", "");
        write("jdk/release", "JAVA_VERSION=\"25\"");
        write("jdk/bin/java", """
                #!/usr/bin/env bash
                while [ -e "$CITY_NAME.slow" ] && [ "$SECONDS" -lt 7 ]; do :; done
                echo $$ >"$CITY_NAME.new"
                mv "$CITY_NAME.new" "$CITY_NAME"
                exec sleep 300
                """);
    }

    @AfterEach
    void stopAll() {
        for (Process script : scripts) {
            List<ProcessHandle> children = script.descendants().toList();
            Signals.kill(script);
            children.forEach(ProcessHandle::destroyForcibly);
        }
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void startGoesOnWhileACenterMakesProgress() throws IOException {
        write("Capitol.slow", "");

        assertThat(outputOfStart()).contains("waiting for Capitol: no answer", "all three are ready");
    }

    @Test
    void stalledStartNamesTheChecksAndStopsNoCenter() throws IOException {
        loading.add("Metropolis");
        silent.add("Capitol");

        assertThat(outputOfStart())
                .containsPattern("Metropolis has made no progress .*heroes not loaded yet: disk full")
                .containsPattern("Capitol has made no progress .*no answer to /api/centers")
                .contains("only 1 of three are ready");
        assertThat(CITIES).allMatch(this::isRunning);
    }

    @Test
    void stopEndsCentersThatDoNotAnswerYet() throws IOException {
        silent.add("Capitol");
        Process script = start("bin/cluster", Map.of());
        await().until(() -> CITIES.stream().allMatch(this::isRunning));

        stop();

        assertThat(CITIES).noneMatch(this::isRunning);
        await().until(() -> !script.isAlive());
    }

    @Test
    void stopEndsAStartThatStillBuilds() throws IOException {
        write("bin/build", "#!/bin/sh\nCITY_NAME=build exec jdk/bin/java\n");
        start("bin/cluster", Map.of());
        await().until(() -> isRunning("build"));

        stop();

        assertThat(isRunning("build")).isFalse();
        assertThat(CITIES).noneMatch(this::isRunning);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void trainingFollowsTheStartAndEndsWithTheScript(boolean bySignal) throws IOException {
        write("bin/build", "#!/bin/sh\n[ \"$1\" = --no-training ] || CITY_NAME=training exec jdk/bin/java\n");
        assertThat(outputOfStart()).containsSubsequence("all three are ready", "training in the background");
        await().until(() -> isRunning("training"));
        Process script = scripts.get(0);

        if (bySignal) {
            script.destroy();
        } else {
            stop();
        }

        await().until(() -> !script.isAlive());
        assertThat(isRunning("training")).isFalse();
        assertThat(CITIES).noneMatch(this::isRunning);
    }

    @Test
    void oneTrainingRunsAtATimeAndAtLowPriority() throws IOException {
        copyBuild("touch training-$$; nice >niceness; CITY_NAME=training exec jdk/bin/java");
        outputOfStart();
        await().until(() -> isRunning("training"));
        assertThat(project.resolve("niceness")).hasContent("19");

        ProcessHandle.of(pid("Capitol")).ifPresent(ProcessHandle::destroy);
        await().until(() -> Files.readString(project.resolve("log")).contains("Capitol has ended"));
        assertThat(outputOfStart()).contains("Capitol has the process id").doesNotContain("training");

        start("bin/build", Map.of());
        await().until(() -> Files.readString(project.resolve("log")).contains("waiting for another training run"));
        long first = pid("training");
        assertThat(project.toFile().list())
                .filteredOn(name -> name.startsWith("training-"))
                .hasSize(1);

        scripts.get(0).destroy();
        await().until(() -> pid("training") != first);
    }

    @Test
    void trainingIsRepeatedAfterATimeoutButNotAfterAFailure() throws IOException {
        copyBuild("if [ -e broken ]; then exit 1; fi; exec sleep 300");
        write("bin/common.sh", Files.readString(Path.of("bin/common.sh")).replace("-lt 180", "-lt 1"));
        assertThat(outputOfBuild()).contains("the training run has timed out");

        write("broken", "");
        write("bin/common.sh", Files.readString(Path.of("bin/common.sh")));
        assertThat(outputOfBuild()).contains("the training run failed");
        assertThat(outputOfBuild()).isEmpty();
    }

    @Test
    void gitBashIsAdvisedToStopByCommand() throws IOException {
        start("bin/cluster", Map.of("OSTYPE", "msys"));

        await().until(() -> Files.readString(project.resolve("log")).contains("on Windows, Ctrl-C kills the centers"));
        assertThat(CITIES).allMatch(this::isRunning);
    }

    @Test
    void stopFailsTheBuildTaskAndTheNextBuildStartsOver() throws IOException {
        write("bin/build", Files.readString(Path.of("bin/build")));
        write("mvnw", """
                #!/bin/sh
                mkdir -p src/center/target
                touch src/center/target/dispatch.jar target/dispatch.jar
                CITY_NAME=maven exec jdk/bin/java
                """);

        for (int run = 0; run < 2; run++) {
            Process task = startTask("Build Dispatch", Map.of());
            await().until(() -> isRunning("maven"));

            assertThat(stop()).contains("cancelling the start");

            assertThat(isRunning("maven")).isFalse();
            assertThat(task.onExit().join().exitValue()).isEqualTo(143);
        }
    }

    @Test
    void taskTrainsWhenTheCentersAreReadyAndUntilItsCenterEnds() throws IOException {
        write("bin/build", "#!/bin/sh\nCITY_NAME=training exec jdk/bin/java\n");
        loading.add("Metropolis");
        startCenterTask("Metropolis");
        Process gotham = startCenterTask("Gotham");
        await().until(() -> refusedProbes.get() >= 2);
        assertThat(isRunning("training")).isFalse();

        loading.clear();
        await().until(() -> isRunning("training"));

        gotham.destroyForcibly();
        await().until(() -> !isRunning("training"));
    }

    @Test
    void runTaskSucceedsOnlyWhenTheCentersAreReady() throws IOException {
        loading.add("Capitol");
        for (String city : CITIES) {
            startCenterTask(city);
        }
        assertThat(startTask("Await Dispatch Centers", Map.of()).onExit().join().exitValue())
                .isOne();

        loading.clear();

        assertThat(startTask("Await Dispatch Centers", Map.of()).onExit().join().exitValue())
                .isZero();
    }

    @Test
    void rerunNamesTheCentersOfAnOlderBuild() throws IOException {
        String line = "dispatch: an older build still runs in Metropolis; run ";
        String lineOfTask = line + "the task \"Restart Dispatch Cluster\"";
        Path log = project.resolve("log");
        Files.createDirectory(project.resolve("target/center/lib"));
        Process metropolis = startCenterTask("Metropolis");
        startTask("Build Dispatch", Map.of()).onExit().join();
        assertThat(log).hasContent("dispatch: the build is up to date");

        Path pidFile = project.resolve("target/pids/%d.%d".formatted(port("Metropolis"), metropolis.pid()));
        Files.setLastModifiedTime(pidFile, FileTime.fromMillis(0));

        startTask("Build Dispatch", Map.of()).onExit().join();
        assertThat(log).content().containsOnlyOnce(lineOfTask);
        startCenterTask("Capitol");
        assertThat(log).content().containsOnlyOnce(lineOfTask);
        assertThat(outputOfStart()).containsOnlyOnce(line).contains(line + "bin/cluster restart");
    }

    @Test
    void stopEndsASingleCenterThatStarts() throws IOException {
        silent.add("Gotham");
        Process center = start("bin/center", Map.of("CITY_NAME", "Gotham", "PORT", "" + port("Gotham")));
        await().until(() -> isRunning("Gotham"));

        assertThat(stop()).contains("no center answers any more");

        await().until(() -> !center.isAlive());
    }

    @Test
    void stopSparesAProcessThatReusesTheIdOfACenter() throws IOException {
        Process other = start("jdk/bin/java", Map.of("CITY_NAME", "other"));
        await().until(() -> isRunning("other"));
        write("target/pids/%d.%d".formatted(port("Gotham"), other.pid()), "[an earlier start]\n");

        assertThat(stop()).contains("no center to stop");

        assertThat(other.isAlive()).isTrue();
    }

    @Test
    void commandsLogIn() throws IOException {
        needsPassword = true;
        Map<String, String> login = Map.of("DISPATCH_PASSWORD", PASSWORD);

        assertThat(outputOfStart(login)).contains("all three are ready");
        assertThat(command(login, "status").output()).contains(CITIES);
        assertThat(command(login, "stop").output()).contains("no center answers any more");
        assertThat(CITIES).noneMatch(this::isRunning);
    }

    /** A command must not conclude that no center is up. For example, {@code --fresh} would move their store away. */
    @Test
    void commandsWithoutThePasswordAreRefused() throws IOException {
        outputOfStart();
        write("data/dispatch.db", "");
        needsPassword = true;

        for (String arguments : List.of("status", "run", "--fresh", "restart", "drain Gotham", "stop")) {
            Answer answer = command(Map.of("DISPATCH_PASSWORD", "another password"), arguments);
            assertThat(answer.status()).as(arguments).isOne();
            assertThat(answer.output()).hasLineCount(1).contains("set DISPATCH_PASSWORD to the password");
        }
        assertThat(project.resolve("data/dispatch.db")).exists();
        assertThat(CITIES).allMatch(this::isRunning);
    }

    @Test
    void startEndsAlsoIfOnlyTheCentersKnowTheirPassword() throws IOException {
        needsPassword = true;

        assertThat(outputOfStart()).contains("all three are ready");
    }

    private Answer command(Map<String, String> settings, String arguments) {
        return Answer.of(settings, "bash", "-c", "\"$0\" " + arguments, "" + project.resolve("bin/cluster"));
    }

    private String outputOfStart() throws IOException {
        return outputOfStart(Map.of());
    }

    private String outputOfStart(Map<String, String> settings) throws IOException {
        Process script = start("bin/cluster", settings);
        Path log = project.resolve("log");
        await().until(() -> Files.readString(log).contains("Ctrl-C") || !script.isAlive());
        return Files.readString(log);
    }

    private String outputOfBuild() throws IOException {
        assertThat(start("bin/build", Map.of()).onExit().join().exitValue()).isZero();
        return Files.readString(project.resolve("log"));
    }

    /** Copies the real {@code bin/build}, for which only the training run is left to do. Its JVM runs this command. */
    private void copyBuild(String training) throws IOException {
        write("bin/build", Files.readString(Path.of("bin/build")));
        String built = """
                cd "$0"
                mkdir -p src/{library,center}/src/main src/center/target
                touch -t 202601010000 LICENSE pom.xml src/{library,center}/{pom.xml,src/main}
                touch target/dispatch.jar src/center/target/dispatch.jar target/center/lib
                """;
        assertThat(Answer.of(Map.of(), "bash", "-ec", built, project.toString()))
                .isEqualTo(new Answer(0, ""));
        String java = Files.readString(project.resolve("jdk/bin/java"));
        write(
                "jdk/bin/java",
                java.replace("bash\n", "bash\nif [[ $* == *=training-* ]]; then %s; fi\n".formatted(training)));
    }

    private int port(String city) {
        return servers.get(CITIES.indexOf(city)).getAddress().getPort();
    }

    private Process startCenterTask(String city) throws IOException {
        String label = city.equals("Capitol") ? "Capitol City" : city;
        Process task = startTask(label, Map.of("CITY_NAME", city, "PORT", "" + port(city)));
        await().until(() -> isRunning(city));
        return task;
    }

    private Process startTask(String label, Map<String, String> settings) throws IOException {
        String[] words = EditorTaskTests.task(label).path("command").asString().split(" ", -1);
        return start(words[0], settings, Arrays.copyOfRange(words, 1, words.length));
    }

    private Process start(String script, Map<String, String> settings, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(project.resolve(script).toString())
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(project.resolve("log").toFile());
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("JAVA_HOME", project.resolve("jdk").toString());
        builder.environment().putAll(settings);
        Process process = builder.start();
        scripts.add(process);
        return process;
    }

    private String stop() {
        Answer answer = Answer.of(Map.of(), project.resolve("bin/cluster").toString(), "stop");
        assertThat(answer.status()).as(answer.output()).isZero();
        return answer.output();
    }

    private void answer(String city, HttpExchange exchange) throws IOException {
        try (exchange) {
            if (silent.contains(city) || !isRunning(city)) {
                return;
            }
            String login = "Basic " + Base64.getEncoder().encodeToString(("dispatcher:" + PASSWORD).getBytes(UTF_8));
            if (needsPassword
                    && exchange.getRequestURI().getPath().startsWith("/api/")
                    && !login.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"Dispatch\"");
                send(exchange, 401, "{}");
            } else if (exchange.getRequestMethod().equals("DELETE")) {
                ProcessHandle.of(pid(city)).ifPresent(ProcessHandle::destroy);
                send(exchange, 202, "{}");
            } else if (exchange.getRequestURI().getPath().equals("/readyz") && loading.contains(city)) {
                refusedProbes.incrementAndGet();
                send(exchange, 503, "{}");
            } else if (exchange.getRequestURI().getPath().equals("/actuator/health/readiness")) {
                send(exchange, 503, "{\"details\":{\"heroes\":\"not loaded yet: disk full\"}}");
            } else {
                send(
                        exchange,
                        200,
                        CITIES.stream()
                                .filter(this::isRunning)
                                .map(each ->
                                        "{\"id\":\"%s\",\"city\":\"%s\",\"url\":\"\",\"state\":\"ACTIVE\",\"heroes\":0,\"self\":%b}"
                                                .formatted(each, each, each.equals(city)))
                                .collect(Collectors.joining(",", "[", "]")));
            }
        }
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
    }

    private boolean isRunning(String name) {
        return Files.exists(project.resolve(name))
                && ProcessHandle.of(pid(name)).isPresent();
    }

    private long pid(String name) {
        try {
            return Long.parseLong(Files.readString(project.resolve(name)).strip());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void write(String name, String content) throws IOException {
        Path file = project.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, content).toFile().setExecutable(true))
                .isTrue();
    }
}
