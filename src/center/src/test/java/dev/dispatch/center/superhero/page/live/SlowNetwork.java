package dev.dispatch.center.superhero.page.live;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Relays connections to a port of this machine, and delays everything that the port answers. Without a delay, it is
 * like the published port of a container.
 */
public final class SlowNetwork implements AutoCloseable {
    private final ServerSocket listener;
    private final CompletableFuture<Void> accepting;
    private final int target;
    private final Duration latency;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService readers = Executors.newCachedThreadPool();
    private final ScheduledExecutorService delayed = Executors.newSingleThreadScheduledExecutor();

    SlowNetwork(int target, Duration latency) throws IOException {
        this(0, target, latency);
    }

    /** Listens on a given port; on a free one if it is 0. */
    public SlowNetwork(int port, int target, Duration latency) throws IOException {
        this.listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        this.target = target;
        this.latency = latency;
        this.accepting = CompletableFuture.runAsync(this::accept, readers);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket center = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.addAll(List.of(client, center));
                readers.execute(() -> relay(client, center, Duration.ZERO));
                readers.execute(() -> relay(center, client, latency));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void relay(Socket from, Socket to, Duration delay) {
        byte[] buffer = new byte[64 * 1024];
        try (from) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                byte[] part = Arrays.copyOf(buffer, length);
                if (delay.isZero()) {
                    out.write(part);
                } else {
                    var _ = delayed.schedule(() -> write(out, part), delay.toMillis(), TimeUnit.MILLISECONDS);
                }
            }
        } catch (IOException e) {
            // one of the two has closed the connection
        }
    }

    private static void write(OutputStream out, byte[] part) {
        try {
            out.write(part);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends all connections, and accepts no more. */
    public void cut() throws IOException {
        listener.close();
        // Until its thread wakes up, a closed listener keeps its port, and can still accept a connection
        accepting.join();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        cut();
        readers.shutdownNow();
        delayed.shutdownNow();
    }
}
