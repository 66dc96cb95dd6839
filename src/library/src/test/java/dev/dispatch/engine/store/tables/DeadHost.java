package dev.dispatch.engine.store.tables;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/**
 * A port on loopback that acts like a machine that is gone. Its backlog is full, so Linux drops the packets of further
 * clients.
 */
final class DeadHost implements AutoCloseable {
    private static final int MAX_BACKLOG = 10;

    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final List<Socket> backlog = new ArrayList<>();

    DeadHost() throws IOException {
        for (boolean isFull = false; !isFull && backlog.size() < MAX_BACKLOG; ) {
            Socket client = new Socket();
            backlog.add(client);
            try {
                client.connect(listener.getLocalSocketAddress(), 100);
            } catch (SocketTimeoutException dropped) {
                isFull = true;
            }
        }
    }

    /** Adds this host to a URL, as its first one. */
    String before(String url) {
        return url.replace("//", "//127.0.0.1:%d,".formatted(listener.getLocalPort()));
    }

    @Override
    public void close() throws IOException {
        for (Socket client : backlog) {
            client.close();
        }
        listener.close();
    }
}
