package dev.dispatch.engine.cluster.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Forwards connections to a port on loopback, and records their bytes. */
public final class Relay implements AutoCloseable {
    private static final int HANDSHAKE_BYTES = 150;

    private final List<String> cutOff = new CopyOnWriteArrayList<>();
    private final AtomicBoolean ignoresNext = new AtomicBoolean();
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<ByteArrayOutputStream> records = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    public Relay(int target) throws IOException {
        var _ = threads.submit(() -> {
            while (true) {
                Socket caller = server.accept();
                if (ignoresNext.getAndSet(false)) {
                    var ignored = threads.submit(() -> {
                        try (caller) {
                            return caller.getInputStream().readAllBytes();
                        }
                    });
                    continue;
                }
                try {
                    Socket callee = new Socket(server.getInetAddress(), target);
                    ByteArrayOutputStream request = new ByteArrayOutputStream();
                    forward(caller, callee, request, request);
                    forward(callee, caller, new ByteArrayOutputStream(), request);
                } catch (ConnectException notListening) {
                    caller.close();
                }
            }
        });
    }

    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Leaves the next connection unanswered, as an overloaded process does. */
    public void ignoreNext() {
        ignoresNext.set(true);
    }

    public String traffic() {
        return records.stream().map(bytes -> bytes.toString(ISO_8859_1)).collect(Collectors.joining());
    }

    /** Drops all bytes of the connections that a member has opened or will open, as a split does. Needs plain text. */
    public void cut(UUID member) {
        byte[] id = ByteBuffer.allocate(16)
                .putLong(member.getMostSignificantBits())
                .putLong(member.getLeastSignificantBits())
                .array();
        cutOff.add(new String(id, ISO_8859_1));
    }

    /** The first packet of a caller has its id. */
    private boolean isCut(ByteArrayOutputStream request) {
        return cutOff.stream()
                .map(id -> request.toString(ISO_8859_1).indexOf(id))
                .anyMatch(at -> at >= 0 && at < HANDSHAKE_BYTES);
    }

    private void forward(Socket from, Socket to, ByteArrayOutputStream record, ByteArrayOutputStream request) {
        records.add(record);
        var _ = threads.submit(() -> {
            try (from;
                    to) {
                byte[] bytes = new byte[1_000]; // splits the records of TLS
                for (int length; (length = from.getInputStream().read(bytes)) > 0; ) {
                    record.write(bytes, 0, length);
                    if (!isCut(request)) {
                        to.getOutputStream().write(bytes, 0, length);
                    }
                }
            }
            return true;
        });
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdown();
    }
}
