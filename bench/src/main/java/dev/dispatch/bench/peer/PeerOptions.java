package dev.dispatch.bench.peer;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The command-line options that all peers share. */
public final class PeerOptions {

    /** The address of members on loopback. */
    public static final String HOST = "127.0.0.1";

    @Option(
            names = "--hosts",
            required = true,
            split = ",",
            description = "Addresses of all members, in the order of their ports")
    private String[] hosts = {};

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

    /** The position of this member among all. */
    public int index() {
        return members().indexOf(clusterPort);
    }

    public String host() {
        return hosts[index()];
    }

    /** The addresses of all members, each once, separated by commas. */
    public String hosts() {
        return Stream.of(hosts).distinct().collect(Collectors.joining(","));
    }

    InetSocketAddress httpAddress() {
        return new InetSocketAddress(host(), httpPort);
    }
}
