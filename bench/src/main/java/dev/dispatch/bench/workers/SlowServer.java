package dev.dispatch.bench.workers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.dispatch.bench.cluster.BenchException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP server on loopback that answers each {@link CallingWorker} after a second. It reports all attempts to a
 * {@link TurnChecker}. One thread serves all connections.
 */
public final class SlowServer implements AutoCloseable {
    public static final Duration DELAY = Duration.ofSeconds(1);

    /** The time between two turns of a worker, which so waits half of the time. */
    public static final Duration INTERVAL = DELAY.multipliedBy(2);

    /** Linux reduces it to net.core.somaxconn. */
    private static final int BACKLOG = 16_384;

    /** File descriptors that the rest of the benchmark needs. */
    private static final int RESERVED_FILES = 500;

    private static final int MAX_PAUSE_MILLIS = 100;

    private final ByteBuffer buffer = ByteBuffer.allocate(1_024);
    private final List<SelectionKey> listeners = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    /** In the order of their answers, because all have the same delay. */
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    private final long maxConnections = maxConnections();
    private final TurnChecker checker;
    private final Selector selector;
    private final CompletableFuture<Void> serving;
    private volatile boolean isClosed;

    private static final class Connection {
        final SocketChannel channel;
        String request = "";
        TurnChecker.@Nullable Call call;

        Connection(SocketChannel channel) {
            this.channel = channel;
        }
    }

    private record Waiting(Connection connection, TurnChecker.Call call, long answerAt) {}

    /**
     * Starts the server with a port for each instance: each port has its own accept backlog and range of client ports.
     */
    public SlowServer(TurnChecker checker, int instances) {
        this.checker = checker;
        try {
            selector = Selector.open();
            for (int instance = 0; instance < instances; instance++) {
                ServerSocketChannel listener = ServerSocketChannel.open()
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
                listeners.add(listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT));
                ports.add(listener.socket().getLocalPort());
            }
        } catch (IOException e) {
            throw new BenchException("cannot start the HTTP server: " + e.getMessage(), e);
        }
        serving = CompletableFuture.runAsync(this::serve, task -> new Thread(task, "slow-server").start());
    }

    /** How many connections {@code ulimit -n} allows. Further ones wait in the accept backlog. */
    public static long maxConnections() {
        return ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class)
                        .getMaxFileDescriptorCount()
                - RESERVED_FILES;
    }

    public List<Integer> ports() {
        return List.copyOf(ports);
    }

    private void serve() {
        try (selector) {
            try {
                while (!isClosed) {
                    step();
                }
            } finally {
                for (SelectionKey key : List.copyOf(selector.keys())) {
                    key.channel().close();
                }
            }
        } catch (IOException e) {
            throw new BenchException(e.toString(), e);
        }
    }

    private void step() throws IOException {
        while (!waiting.isEmpty() && System.nanoTime() - waiting.element().answerAt() >= 0) {
            answer(waiting.remove());
        }
        listeners.forEach(key -> key.interestOps(hasRoom() ? SelectionKey.OP_ACCEPT : 0));
        selector.select(
                waiting.isEmpty()
                        ? MAX_PAUSE_MILLIS
                        : Math.max(1, (waiting.element().answerAt() - System.nanoTime()) / 1_000_000));
        for (SelectionKey key : selector.selectedKeys()) {
            if (key.attachment() instanceof Connection connection) {
                read(connection);
            } else {
                accept((ServerSocketChannel) key.channel());
            }
        }
        selector.selectedKeys().clear();
    }

    private boolean hasRoom() {
        return selector.keys().size() < maxConnections;
    }

    private void accept(ServerSocketChannel listener) throws IOException {
        while (hasRoom()) {
            SocketChannel channel = listener.accept();
            if (channel == null) {
                return;
            }
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, new Connection(channel));
        }
    }

    private void read(Connection connection) throws IOException {
        int length;
        try {
            length = connection.channel.read(buffer.clear());
        } catch (IOException reset) {
            length = -1;
        }
        if (length < 0) {
            drop(connection);
            return;
        }
        String request = connection.request + new String(buffer.array(), 0, length, US_ASCII);
        if (!request.endsWith("\r\n\r\n")) {
            connection.request = request;
            return;
        }
        long now = System.nanoTime();
        String path = request.substring(request.indexOf('/'), request.indexOf(" HTTP/"));
        TurnChecker.Call call = checker.begin(Attempt.parse(path), now);
        connection.request = "";
        connection.call = call;
        waiting.add(new Waiting(connection, call, now + DELAY.toNanos()));
    }

    private void answer(Waiting due) throws IOException {
        Connection connection = due.connection();
        if (connection.call == null) {
            return; // the client has closed the connection
        }
        connection.call = null;
        String body = checker.answer(due.call()) + "\n";
        String response = "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        try {
            // The send buffer is empty, so one write is enough
            connection.channel.write(ByteBuffer.wrap(response.getBytes(US_ASCII)));
        } catch (IOException reset) {
            drop(connection);
        }
    }

    private void drop(Connection connection) throws IOException {
        if (connection.call != null) {
            checker.abort(connection.call);
            connection.call = null;
        }
        connection.channel.close();
    }

    /**
     * Stops the server.
     *
     * @throws BenchException if it has failed before
     */
    @Override
    public void close() {
        isClosed = true;
        try {
            serving.join();
        } catch (CompletionException e) {
            throw new BenchException("the HTTP server has failed: " + e.getCause(), e);
        }
    }
}
