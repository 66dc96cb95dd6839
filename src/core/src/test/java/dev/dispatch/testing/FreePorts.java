package dev.dispatch.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Finds ports for servers that cannot choose a free one themselves. */
public final class FreePorts {
    private static final int RANGE = 40;

    private FreePorts() {}

    /** Returns the first of 40 free ports, below those that the system uses for outgoing connections. */
    public static int first() {
        return RandomGenerator.getDefault()
                .ints(20_000, 32_000)
                .filter(first -> IntStream.range(first, first + RANGE).allMatch(FreePorts::isFree))
                .findFirst()
                .orElseThrow();
    }

    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
