package dev.dispatch.bench.peer;

import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/** The command-line options that all peers share. */
public final class PeerOptions {

    /** The address that all peers bind. */
    public static final String HOST = "127.0.0.1";

    @Option(names = "--http-port", required = true, description = "HTTP port, for /ready, /heroes and /metrics")
    private int httpPort;

    @Option(names = "--cluster-port", required = true, description = "Cluster port of this member")
    private int clusterPort;

    @Option(
            names = "--members",
            required = true,
            split = ",",
            description = "Cluster ports of all members, including this one")
    private int[] members = {};

    public int clusterPort() {
        return clusterPort;
    }

    public List<Integer> members() {
        return IntStream.of(members).boxed().toList();
    }

    int httpPort() {
        return httpPort;
    }
}
