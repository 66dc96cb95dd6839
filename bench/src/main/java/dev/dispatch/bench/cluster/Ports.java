package dev.dispatch.bench.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The ports of the measured processes. Systems that run at the same time each add their own {@link #offset}. */
public final class Ports {
    private static final int FIRST_HTTP = 4900;
    private static final int FIRST_CLUSTER = 4910;
    private static final int MAX_NODES = 5;

    private static final int PORTS_PER_SLOT = 100;

    private Ports() {}

    /** What a system adds to its ports. A system that runs alone has the slot 0. */
    static int offset(int slot) {
        return slot * PORTS_PER_SLOT;
    }

    /** The HTTP port of a process. */
    public static int http(int node) {
        return FIRST_HTTP + node;
    }

    /** The cluster port of a process. */
    public static int cluster(int node) {
        return FIRST_CLUSTER + node;
    }

    /** The cluster ports of all processes, separated by commas. */
    static String clusterPorts(int nodes, int offset) {
        return IntStream.range(0, nodes)
                .mapToObj(node -> "" + (cluster(node) + offset))
                .collect(Collectors.joining(","));
    }

    /**
     * Checks that the ports are free.
     *
     * @throws BenchException if some are in use; the message lists them
     */
    public static void requireFree() {
        requireFree(0);
    }

    static void requireFree(int offset) {
        List<Integer> used = IntStream.range(0, MAX_NODES)
                .flatMap(node -> IntStream.of(http(node) + offset, cluster(node) + offset))
                .filter(port -> !isFree(port))
                .sorted()
                .boxed()
                .toList();
        if (!used.isEmpty()) {
            throw new BenchException(
                    "ports %s are in use: stop the processes there, such as bin/cluster".formatted(used));
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
