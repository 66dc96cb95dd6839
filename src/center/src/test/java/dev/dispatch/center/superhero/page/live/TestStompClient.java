package dev.dispatch.center.superhero.page.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.websocket.ContainerProvider;
import jakarta.websocket.WebSocketContainer;
import java.lang.reflect.Type;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.simp.stomp.StompFrameHandler;
import org.springframework.messaging.simp.stomp.StompHeaders;
import org.springframework.messaging.simp.stomp.StompSession;
import org.springframework.messaging.simp.stomp.StompSessionHandlerAdapter;
import org.springframework.web.socket.WebSocketHttpHeaders;
import org.springframework.web.socket.client.standard.StandardWebSocketClient;
import org.springframework.web.socket.messaging.WebSocketStompClient;

/** A STOMP client that keeps what it receives. */
public final class TestStompClient extends StompSessionHandlerAdapter implements AutoCloseable {
    private static final int MAX_PUSH = 1024 * 1024;

    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final StompSession session;

    /** {@code headers} are the names and values of further headers of the handshake. */
    public TestStompClient(int port, String... headers) {
        WebSocketHttpHeaders handshake = new WebSocketHttpHeaders();
        for (int i = 0; i < headers.length; i += 2) {
            handshake.add(headers[i], headers[i + 1]);
        }
        WebSocketContainer container = ContainerProvider.getWebSocketContainer();
        container.setDefaultMaxTextMessageBufferSize(MAX_PUSH);
        container.setDefaultMaxBinaryMessageBufferSize(MAX_PUSH);
        WebSocketStompClient client = new WebSocketStompClient(new StandardWebSocketClient(container));
        client.setInboundMessageSizeLimit(MAX_PUSH);
        try {
            session = client.connectAsync("ws://localhost:" + port + "/ws", handshake, this)
                    .get(30, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("No connection", e);
        }
    }

    public StompSession session() {
        return session;
    }

    /** Messages of the ERROR frames received. */
    Queue<String> errors() {
        return errors;
    }

    public Pushes subscribe(String topic) {
        Pushes pushes = new Pushes();
        session.subscribe(topic, pushes);
        return pushes;
    }

    /** Subscribes as browsers do, and returns the queue of compressed pushes. */
    BlockingQueue<byte[]> subscribeCompressed(String topic) {
        BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
        StompHeaders headers = new StompHeaders();
        headers.setDestination(topic);
        headers.set("accept-encoding", "gzip");
        session.subscribe(headers, new StompFrameHandler() {
            @Override
            public Type getPayloadType(StompHeaders headers) {
                return byte[].class;
            }

            @Override
            public void handleFrame(StompHeaders headers, @Nullable Object payload) {
                if ("gzip".equals(headers.getFirst("content-encoding")) && payload instanceof byte[] bytes) {
                    received.add(bytes);
                }
            }
        });
        return received;
    }

    /** Only ERROR frames belong to no subscription. */
    @Override
    public void handleFrame(StompHeaders headers, @Nullable Object payload) {
        errors.add(String.valueOf(headers.getFirst("message")));
    }

    @Override
    public Type getPayloadType(StompHeaders headers) {
        return byte[].class;
    }

    @Override
    public void close() {
        if (session.isConnected()) {
            session.disconnect();
        }
    }

    /** The pushes to one topic. */
    public record Pushes(BlockingQueue<String> received) implements StompFrameHandler {
        Pushes() {
            this(new LinkedBlockingQueue<>());
        }

        /** The next push, or null if none arrives within 30 seconds. */
        @Nullable
        public String next() throws InterruptedException {
            return received.poll(30, TimeUnit.SECONDS);
        }

        /** Like {@link #next}, but skips the notice that a section is late, which a busy machine can cause. */
        @Nullable
        String nextUpdate() throws InterruptedException {
            String push = next();
            return push != null && push.startsWith("<turbo-stream action=\"prepend\"") ? next() : push;
        }

        @Override
        public Type getPayloadType(StompHeaders headers) {
            return byte[].class;
        }

        @Override
        public void handleFrame(StompHeaders headers, @Nullable Object payload) {
            if (payload instanceof byte[] bytes) {
                received.add(new String(bytes, UTF_8));
            }
        }
    }
}
