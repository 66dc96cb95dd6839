package dev.dispatch.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A Docker container that is started, probed and stopped as a kubelet would do it. Closing prints its log and removes
 * it.
 */
public final class Pod implements AutoCloseable {
    private static final String PORT_NAME = "http";

    private final String id = "pod-" + UUID.randomUUID();
    private final PodSpec spec;
    private final int port;

    /**
     * Starts the container.
     *
     * @param port the port of loopback that leads to the pod's port {@code http}
     * @param placement options of {@code docker run} that give the pod its network and its names
     */
    public Pod(PodSpec spec, int port, String... placement) {
        this.spec = spec;
        this.port = port;
        if (spec.pod.at("securityContext.runAsNonRoot").asBoolean(false)) {
            assertThat(Docker.run("image", "inspect", "--format={{.Config.User}}", spec.image))
                    .as("runAsNonRoot needs an image whose user is a number other than 0")
                    .matches("[1-9]\\d*(:.*)?");
        }
        List<String> command = new ArrayList<>(List.of("run", "--detach", "--pull=never", "--name=" + id));
        command.add("--publish=127.0.0.1:%d:%s".formatted(port, spec.port(PORT_NAME)));
        command.addAll(List.of(placement));
        command.addAll(spec.options());
        command.add(spec.image);
        Docker.run(command.toArray(String[]::new));
    }

    /** Waits until all three probes have succeeded. Each may take as long as the spec allows for the start. */
    public void awaitProbes() {
        Duration period = Duration.ofSeconds(
                spec.container.at("startupProbe.periodSeconds").intValue());
        Duration limit = period.multipliedBy(
                spec.container.at("startupProbe.failureThreshold").intValue());
        for (String probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
            await(probe)
                    .atMost(limit)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(period)
                    .failFast("The container has exited", () -> state("Running").equals("false"))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> assertThat(send(new Manifest(spec.container.at(probe))))
                            .startsWith("HTTP/1.1 200"));
        }
    }

    /** Uses a socket, because Java's HTTP client cannot set the header Host. */
    private String send(Manifest probe) throws IOException {
        assertThat(probe.text("httpGet.port")).isEqualTo(PORT_NAME);
        Map<String, String> headers =
                new HashMap<>(Map.of("Host", "127.0.0.1:" + port, "Accept", "*/*", "Connection", "close"));
        probe.each("httpGet.httpHeaders").forEach(header -> headers.put(header.text("name"), header.text("value")));
        StringBuilder request = new StringBuilder("GET " + probe.text("httpGet.path") + " HTTP/1.1\r\n");
        headers.forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(probe.at("timeoutSeconds").asInt(1) * 1_000);
            socket.getOutputStream().write((request + "\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /**
     * Sends SIGTERM, and asserts that the process ends in the grace period. The pause of preStop is skipped, but
     * shortens that period.
     */
    public void stop() {
        int seconds = spec.pod.at("terminationGracePeriodSeconds").intValue()
                - spec.container.at("lifecycle.preStop.sleep.seconds").intValue();
        Docker.run("stop", "-t", "" + seconds, id);
        assertThat(state("ExitCode")).as("exit status after SIGTERM").isEqualTo("143");
    }

    /** Runs a shell command in the container, and returns its output. */
    public String exec(String command) {
        return Docker.run("exec", id, "sh", "-c", command);
    }

    private String state(String field) {
        return Docker.run("inspect", "--format={{.State.%s}}".formatted(field), id);
    }

    @Override
    public void close() {
        System.out.println(Docker.run("logs", "--tail=40", id));
        Docker.run("rm", "--force", id);
    }
}
