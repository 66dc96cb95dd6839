package dev.dispatch.engine.store.tables;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/**
 * Forwards one connection to a database on loopback. It can stop amid what the client sends, as if the client were
 * frozen.
 */
final class FreezingProxy implements AutoCloseable {
    /** Of the database behind this proxy. */
    final String url;

    /** How often the client has sent something after an answer. */
    final AtomicInteger roundTrips = new AtomicInteger();

    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final Socket server;
    private final AtomicBoolean isAnswered = new AtomicBoolean();
    private final CompletableFuture<Boolean> thawed = new CompletableFuture<>();
    private volatile Pattern stop = Pattern.compile("(?!)");
    private volatile boolean isFrozen;

    FreezingProxy(String database) throws IOException {
        int port = URI.create(database.substring("jdbc:".length())).getPort();
        server = new Socket(listener.getInetAddress(), port);
        url = database.replace(":" + port + "/", ":" + listener.getLocalPort() + "/");
        SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
        var _ = threads.submit(() -> {
            try (Socket client = listener.accept()) {
                var _ = threads.submit(() -> forwardRequests(client));
                byte[] buffer = new byte[1 << 16];
                for (int size; (size = server.getInputStream().read(buffer)) > 0; ) {
                    isAnswered.set(true);
                    client.getOutputStream().write(buffer, 0, size);
                }
                return client;
            }
        });
    }

    private Socket forwardRequests(Socket client) throws IOException {
        byte[] buffer = new byte[1 << 16];
        for (int size; (size = client.getInputStream().read(buffer)) > 0; ) {
            roundTrips.addAndGet(isAnswered.getAndSet(false) ? 1 : 0);
            if (stop.matcher(new String(buffer, 0, size, StandardCharsets.ISO_8859_1))
                    .find()) {
                isFrozen = true;
                thawed.join();
            }
            server.getOutputStream().write(buffer, 0, size);
        }
        return client;
    }

    /** Holds back the packet that has this regular expression, and all later ones. */
    void freezeAt(String text) {
        stop = Pattern.compile(text);
    }

    boolean isFrozen() {
        return isFrozen;
    }

    void thaw() {
        thawed.complete(true);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        server.close();
        thaw();
    }
}
