package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A center of the Compose project in its container, and the faults that a test can cause there. */
record CenterContainer(String id, String network) {
    static final String PASSWORD = "known to the tests";

    /** Its API at the port that is published now, which changes when the container is connected to its network again. */
    CenterApi api() {
        String published = docker("port", id, "4900").lines().findFirst().orElseThrow();
        return new CenterApi(URI.create("http://" + published), PASSWORD);
    }

    String city() {
        return api().get("/actuator/info").at("/center/city").asString();
    }

    /** SIGKILL; the container's address vanishes too. */
    void kill() {
        docker("kill", id);
    }

    /** Freezes all of its processes. */
    void pause() {
        docker("pause", id);
    }

    void unpause() {
        docker("unpause", id);
    }

    void disconnect() {
        docker("network", "disconnect", network, id);
    }

    void connect() {
        docker("network", "connect", "--alias", "center", network, id);
    }

    /** Drops all packets to another container, so that neither can connect to the other. Needs root. */
    void cutOffFrom(CenterContainer other) {
        route("add", other);
    }

    void reconnectWith(CenterContainer other) {
        route("del", other);
    }

    private void route(String change, CenterContainer other) {
        String pid = docker("inspect", "--format", "{{.State.Pid}}", id);
        String address =
                docker("inspect", "--format", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", other.id);
        Answer changed = Answer.of(Map.of(), "nsenter", "-t", pid, "-n", "ip", "route", change, "blackhole", address);
        assertThat(changed.status()).as(changed.output()).isZero();
    }

    /** Calls the center from inside its container, which works without a network. */
    String askedFromInside(String path) {
        return docker(
                "exec",
                id,
                "bash",
                "-c",
                ". ./common.sh && request GET 4900 %s \"Authorization: Basic $(printf 'dispatcher:%s' | base64)\""
                        .formatted(path, PASSWORD));
    }

    String log() {
        return docker("logs", id);
    }

    /** Runs a command of Docker, which must succeed, and returns its output. */
    static String docker(String... arguments) {
        Answer answer = Answer.of(
                Map.of(),
                Stream.concat(Stream.of("docker"), Stream.of(arguments)).toArray(String[]::new));
        assertThat(answer.status())
                .as("%s: %s", List.of(arguments), answer.output())
                .isZero();
        return answer.output().strip();
    }
}
