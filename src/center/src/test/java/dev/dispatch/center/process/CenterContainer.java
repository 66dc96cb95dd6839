package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ContainerNetwork;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.ContainerState;

/**
 * A center in its container, and the faults that a test can cause there. Unlike the containers of Testcontainers, it
 * asks the engine for its state each time: a container gets another published port when it is connected to its network
 * again.
 */
record CenterContainer(String id) implements ContainerState {
    static final String PASSWORD = "known to the tests";
    private static final int PORT = 4900;

    @Override
    public String getContainerId() {
        return id;
    }

    @Override
    public InspectContainerResponse getContainerInfo() {
        return getCurrentContainerInfo();
    }

    @Override
    public List<Integer> getExposedPorts() {
        return List.of(PORT);
    }

    CenterApi api() {
        return new CenterApi(URI.create("http://127.0.0.1:" + getMappedPort(PORT)), PASSWORD);
    }

    String city() {
        return api().get("/actuator/info").at("/center/city").asString();
    }

    /** SIGKILL; the container's address vanishes too. */
    void kill() {
        getDockerClient().killContainerCmd(id).exec();
    }

    /** Freezes all of its processes. */
    void pause() {
        getDockerClient().pauseContainerCmd(id).exec();
    }

    void unpause() {
        getDockerClient().unpauseContainerCmd(id).exec();
    }

    void disconnect() {
        getDockerClient()
                .disconnectFromNetworkCmd()
                .withContainerId(id)
                .withNetworkId(network())
                .exec();
    }

    void connect() {
        getDockerClient()
                .connectToNetworkCmd()
                .withContainerId(id)
                .withNetworkId(network())
                .withContainerNetwork(new ContainerNetwork().withAliases("center"))
                .exec();
    }

    private String network() {
        return getContainerInfo().getHostConfig().getNetworkMode();
    }

    /** Drops all packets to another container, so that neither can connect to the other. Needs root. */
    void cutOffFrom(CenterContainer other) {
        route("add", other);
    }

    void reconnectWith(CenterContainer other) {
        route("del", other);
    }

    private void route(String change, CenterContainer other) {
        String pid = "" + getContainerInfo().getState().getPidLong();
        String address = other.getContainerInfo()
                .getNetworkSettings()
                .getNetworks()
                .values()
                .iterator()
                .next()
                .getIpAddress();
        Answer changed = Answer.of(Map.of(), "nsenter", "-t", pid, "-n", "ip", "route", change, "blackhole", address);
        assertThat(changed.status()).as(changed.output()).isZero();
    }

    /** Calls the center from inside its container, which works without a network. */
    String askedFromInside(String path) {
        return run(". ./common.sh && get %d %s".formatted(PORT, path));
    }

    /** Runs a command of bash in the container, which must succeed, and returns its output. */
    String run(String command) {
        try {
            ExecResult result = execInContainer("bash", "-c", command);
            assertThat(result.getExitCode()).as("%s: %s", command, result).isZero();
            return result.getStdout();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
