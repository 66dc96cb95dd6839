package dev.dispatch.bench.workers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dispatch.bench.peer.PeerOptions;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/** A worker that calls the {@link SlowServer} in each turn, over blocking keep-alive sockets from a pool. */
final class CallingWorker implements Worker<Device> {
    /**
     * More than the turns that share a deadline at an instance. Without a limit, the pools would keep their peak size.
     */
    private static final int MAX_IDLE = 2_000;

    private static final int MAX_RESPONSE = 128;
    private static final String END_OF_HEADERS = "\r\n\r\n";

    private final Queue<Socket> idle = new ArrayBlockingQueue<>(MAX_IDLE);
    private final long process = ProcessHandle.current().pid();
    private final int port;

    CallingWorker(int port) {
        this.port = port;
    }

    @Override
    public Device turn(Device state, Turn turn) throws IOException {
        long late = System.currentTimeMillis() - turn.dueAt().toEpochMilli();
        Attempt attempt =
                new Attempt(turn.name(), state.checks(), state.answer(), turn.id(), process, late, System.nanoTime());
        return new Device(state.address(), Long.parseLong(get(attempt.path())), state.checks() + 1, 0);
    }

    @Override
    public Schedule schedule(Device state) {
        return Schedule.every(SlowServer.INTERVAL);
    }

    private String get(String path) throws IOException {
        Socket pooled = idle.poll();
        Socket socket = pooled == null ? new Socket(InetAddress.getLoopbackAddress(), port) : pooled;
        boolean isKept = false;
        try {
            String request = "GET " + path + " HTTP/1.1\r\nHost: " + PeerOptions.HOST + END_OF_HEADERS;
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            String body = readBody(socket);
            isKept = idle.offer(socket);
            return body;
        } finally {
            if (!isKept) {
                socket.close();
            }
        }
    }

    /** Reads a response whose body is one line. */
    private static String readBody(Socket socket) throws IOException {
        byte[] buffer = new byte[MAX_RESPONSE];
        String response = "";
        while (!response.contains(END_OF_HEADERS) || !response.endsWith("\n") || response.endsWith(END_OF_HEADERS)) {
            int length = socket.getInputStream().read(buffer);
            if (length < 0) {
                throw new EOFException("The server has closed the connection");
            }
            response += new String(buffer, 0, length, US_ASCII);
        }
        return response.substring(response.indexOf(END_OF_HEADERS)).strip();
    }
}
