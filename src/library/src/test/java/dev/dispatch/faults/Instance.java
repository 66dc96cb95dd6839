package dev.dispatch.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dispatch.testing.Network.Host;
import dev.dispatch.testing.Signals;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The process of an application with a {@link HarnessPipe}. As in a container, it has a host name of its own and sees
 * no other process. Thread-safe.
 */
final class Instance {
    private static final String CONTAINER = "hostname \"$1\"; mount --bind \"$2\" /etc/hosts; shift 2; exec \"$@\"";
    private static final Pattern WARNING = Pattern.compile(" (?:WARN|ERROR) .*\\] d(?:ev)?\\.d\\S+ +: (.*)");

    private final Host host;
    private final Path log;
    private final Process process;
    private final PrintWriter input;
    private final Map<String, CompletableFuture<Answer>> calls = new HashMap<>();
    private long lastCall;
    private volatile long engineStartedAt = Long.MAX_VALUE;
    private volatile long endedAt = Long.MAX_VALUE;
    private volatile boolean isReady;
    private volatile Optional<String> failure = Optional.empty();

    /** Times are epoch milliseconds, here and in the whole package. */
    record Answer(long time, String text) {}

    Instance(Host host, List<String> java, Path log, Turns turns) throws IOException {
        this.host = host;
        this.log = log;
        String name = "host" + host.number();
        Path hosts = Files.writeString(
                log.resolveSibling(name), "127.0.0.1 localhost\n%s %s\n".formatted(host.address(), name));
        List<String> command = new ArrayList<>(host.launcher());
        command.addAll(List.of("unshare", "--uts", "--pid", "--mount-proc", "--kill-child"));
        command.addAll(List.of("sh", "-ec", CONTAINER, "sh", name, hosts.toString()));
        command.addAll(java);
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        input = new PrintWriter(process.outputWriter(UTF_8), true);
        Thread reader = new Thread(() -> read(turns), "reports of " + this);
        reader.setDaemon(true);
        reader.start();
    }

    private void read(Turns turns) {
        try {
            process.inputReader(UTF_8).lines().forEach(line -> {
                String[] words = line.split(" ", 3);
                String[] details = words[2].split(" ", 2);
                long time = Long.parseLong(words[0]);
                switch (words[1]) {
                    case "engine" -> engineStartedAt = time;
                    case "ready" -> isReady = true;
                    case "failed" -> failure = Optional.of(words[2]);
                    case "begin" -> {
                        String[] numbers = details[1].split(" ", 2);
                        turns.begin(this, details[0], Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), time);
                    }
                    case "end" -> turns.end(this, details[0], time);
                    case "answer" -> answered(details[0]).complete(new Answer(time, details[1]));
                    case "refusal" ->
                        answered(details[0]).completeExceptionally(new IllegalStateException(this + ": " + details[1]));
                    default -> throw new IllegalStateException(this + " reports " + line);
                }
            });
        } finally {
            endedAt = Math.min(endedAt, System.currentTimeMillis());
            unanswered().forEach(this::failAtEnd);
        }
    }

    private synchronized List<CompletableFuture<Answer>> unanswered() {
        return List.copyOf(calls.values());
    }

    private void failAtEnd(CompletableFuture<Answer> call) {
        call.completeExceptionally(new IllegalStateException(this + " has ended; see " + log));
    }

    private synchronized CompletableFuture<Answer> answered(String call) {
        return calls.remove(call);
    }

    /** Sends a call. It fails if the instance refuses it, ends, or does not answer in time. */
    CompletableFuture<Answer> send(String call) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        long id;
        synchronized (this) {
            id = ++lastCall;
            calls.put("" + id, answer);
        }
        input.println(id + " " + call);
        if (hasEnded()) {
            failAtEnd(answer);
        }
        return answer.orTimeout(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    synchronized int openCalls() {
        return calls.size();
    }

    String ask(String call) {
        return send(call).join().text();
    }

    /** Whether a call succeeds, and has this answer. */
    boolean answers(String call, String text) {
        return send(call)
                .handle((answer, failure) -> failure == null && answer.text().equals(text))
                .join();
    }

    /**
     * The addresses of the members that may hold workers, the oldest first. A new member may not until it is admitted.
     */
    List<String> members() {
        return List.of(ask("members").split(" "));
    }

    boolean isHealthy() {
        String health = ask("health");
        return health.contains("cluster={status=UP") && health.contains("store={status=UP");
    }

    Host host() {
        return host;
    }

    /** Whether its application has become ready, though it may have ended since. */
    boolean isReady() {
        return isReady;
    }

    boolean hasEnded() {
        return endedAt != Long.MAX_VALUE;
    }

    /** {@code Long.MAX_VALUE} until then. */
    long engineStartedAt() {
        return engineStartedAt;
    }

    /** {@code Long.MAX_VALUE} until then. */
    long endedAt() {
        return endedAt;
    }

    /** Why its start failed, if it did; then the warnings of Dispatch in its log. */
    Stream<String> complaints() throws IOException {
        return Stream.concat(
                failure.stream(),
                WARNING.matcher(Files.readString(log)).results().map(line -> line.group(1)));
    }

    boolean hasRejoined() throws IOException {
        return hasLogged(" rejoined the cluster");
    }

    boolean hasLogged(String text) throws IOException {
        return Files.readString(log).contains(text);
    }

    /** Sends SIGKILL. */
    void kill() {
        process.children().forEach(ProcessHandle::destroyForcibly);
        endedAt = Math.min(endedAt, System.currentTimeMillis());
    }

    /** Sends SIGTERM. */
    void stop() {
        process.children().forEach(ProcessHandle::destroy);
    }

    void freeze() {
        signal("STOP");
    }

    void thaw() {
        signal("CONT");
    }

    /** Has the JVM print its threads to its log. Does not wait. */
    void dumpThreads() {
        signal("QUIT");
    }

    private void signal(String name) {
        Signals.send(name, process.children().findAny().orElseThrow().pid());
    }

    void awaitExit() {
        process.onExit()
                .orTimeout(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    @Override
    public String toString() {
        return log.getFileName() + " at " + host.address();
    }
}
