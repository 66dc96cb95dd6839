package dev.dispatch.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;

/**
 * Finds ports for servers that cannot choose a free one themselves. Thread-safe.
 *
 * <p>A port that is free now could be taken by a test of another JVM a moment later. So each JVM reserves a block of
 * ports for itself, by listening on the first port of that block. All blocks lie below the ports that the system uses
 * for outgoing connections.
 */
public final class FreePorts {
    static final int RANGE = 40;

    private static final int RANGES_PER_BLOCK = 25;
    private static final int BLOCK = 1 + RANGES_PER_BLOCK * RANGE;
    private static final int LOWEST = 20_000;
    private static final int BLOCKS = 12;

    private static final FreePorts OF_THIS_JVM = new FreePorts();

    private final ServerSocket reservation = reserveBlock();
    private int nextRange;

    FreePorts() {}

    /** Returns the first of 40 free ports. */
    public static int first() {
        return OF_THIS_JVM.next();
    }

    /**
     * Returns the next free range, round-robin. A recent range can look free while its server restarts, so that range
     * is reused last.
     */
    synchronized int next() {
        for (int tries = 0; tries < RANGES_PER_BLOCK; tries++) {
            int first = reservation.getLocalPort() + 1 + nextRange * RANGE;
            nextRange = (nextRange + 1) % RANGES_PER_BLOCK;
            if (IntStream.range(first, first + RANGE).allMatch(FreePorts::isFree)) {
                return first;
            }
        }
        throw new IllegalStateException("Earlier tests still use all ports above " + reservation.getLocalPort());
    }

    void release() throws IOException {
        reservation.close();
    }

    public static boolean isFree(int port) {
        try (ServerSocket socket = listen(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static ServerSocket reserveBlock() {
        IllegalStateException allTaken = new IllegalStateException("Other JVMs have reserved all ports for tests");
        for (int block = 0; block < BLOCKS; block++) {
            try {
                return listen(LOWEST + block * BLOCK);
            } catch (IOException e) {
                allTaken.addSuppressed(e);
            }
        }
        throw allTaken;
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
