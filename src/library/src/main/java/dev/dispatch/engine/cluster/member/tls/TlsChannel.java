package dev.dispatch.engine.cluster.member.tls;

import static com.hazelcast.internal.networking.HandlerStatus.BLOCKED;
import static com.hazelcast.internal.networking.HandlerStatus.CLEAN;
import static com.hazelcast.internal.networking.HandlerStatus.DIRTY;
import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NEED_TASK;
import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NEED_WRAP;
import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.networking.OutboundHandler;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.util.executor.ExecutorType;
import com.hazelcast.spi.impl.executionservice.ExecutionService;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * TLS on one connection between members: a handler at the socket's end of each of Hazelcast's two pipelines. The
 * pipelines run on different threads, and wake each other during the handshake.
 *
 * <p>Hazelcast's own TLS is not open source, so this class uses the JDK's {@code SSLEngine}.
 */
public final class TlsChannel {
    private static final int HANDSHAKE_SECONDS = 10;

    /** A connection is closed if more handshakes wait. */
    private static final int WAITING_HANDSHAKES = 256;

    /** The first byte that a client of TLS sends. */
    private static final byte HANDSHAKE_RECORD = 22;

    private final Channel channel;
    private final SSLEngine engine;
    private final Executor handshakes;
    private final ByteBuffer answerWithoutTls;
    private volatile boolean lacksTls;
    private volatile boolean isRunningTasks;
    private volatile boolean established;

    private TlsChannel(Channel channel, SSLEngine engine, Executor handshakes, byte[] answerWithoutTls) {
        this.channel = channel;
        this.engine = engine;
        this.handshakes = handshakes;
        this.answerWithoutTls = ByteBuffer.wrap(answerWithoutTls);
    }

    /**
     * Wraps the handlers of {@code plain} in TLS.
     *
     * @param answer what a peer gets that greets without TLS
     */
    public static ChannelInitializer around(ChannelInitializer plain, MemberTls tls, Node node, byte[] answer) {
        ExecutionService execution = node.getNodeEngine().getExecutionService();
        // On the I/O threads, the handshakes of strangers would delay the heartbeats of members
        Executor handshakes = execution.register("tls-handshakes", 1, WAITING_HANDSHAKES, ExecutorType.CACHED);
        return channel -> {
            TlsChannel secure = new TlsChannel(channel, tls.engine(channel.isClientMode()), handshakes, answer);
            secure.engine.beginHandshake();
            channel.inboundPipeline().addLast(secure.new Decoder());
            plain.initChannel(channel);
            channel.outboundPipeline().addLast(secure.new Encoder());
            var _ = execution.schedule(secure::closeUnlessEstablished, HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        };
    }

    private void closeUnlessEstablished() {
        if (!established && channel.attributeMap().get(ServerConnection.class) instanceof ServerConnection connection) {
            connection.close(null, new SSLException("No TLS handshake within %d s".formatted(HANDSHAKE_SECONDS)));
        }
    }

    /** Runs the expensive steps of the handshake. The engine throws their failures at its next use. */
    private void runHandshakeTasks() {
        for (Runnable step = engine.getDelegatedTask(); step != null; step = engine.getDelegatedTask()) {
            step.run();
        }
        isRunningTasks = false;
        channel.inboundPipeline().wakeup();
        channel.outboundPipeline().wakeup();
    }

    /**
     * Ends a failed handshake at once. The socket closes only when both I/O threads wake, and the peer would take this
     * member for frozen.
     */
    private void abortHandshake(Throwable failure) {
        try {
            if (!established) {
                channel.socket().shutdownOutput();
            }
        } catch (IOException closed) {
            failure.addSuppressed(closed);
        }
    }

    /** Room for two records, or for the largest that the JDK accepts. */
    private int bufferSize() {
        return 2 * engine.getSession().getPacketBufferSize();
    }

    private final class Decoder extends InboundHandler<ByteBuffer, ByteBuffer> {
        /** Decrypted bytes. The buffer of the next handler can be too small for a record: at first it has 3 bytes. */
        private final ByteBuffer plain = ByteBuffer.allocate(bufferSize()).flip();

        private boolean awaitsFirstByte = !engine.getUseClientMode();

        @Override
        public void handlerAdded() {
            initSrcBuffer(bufferSize());
        }

        @Override
        public void interceptError(Throwable failure) {
            abortHandshake(failure);
        }

        @Override
        public HandlerStatus onRead() throws IOException {
            if (awaitsFirstByte && src.position() > 0) {
                awaitsFirstByte = false;
                lacksTls = src.get(0) != HANDSHAKE_RECORD;
                channel.outboundPipeline().wakeup();
            }
            if (lacksTls) {
                src.clear();
                return CLEAN;
            }
            src.flip();
            try {
                return decrypt();
            } finally {
                src.compact();
            }
        }

        private HandlerStatus decrypt() throws IOException {
            while (passOn()) {
                if (isRunningTasks) {
                    return BLOCKED;
                }
                if (established && !src.hasRemaining()) {
                    return CLEAN;
                }
                SSLEngineResult result = engine.unwrap(src, plain.clear());
                plain.flip();
                if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
                    throw new EOFException("The other side has ended TLS");
                }
                if (plain.hasRemaining()) {
                    established = true;
                }
                SSLEngineResult.HandshakeStatus handshake = result.getHandshakeStatus();
                if (handshake == NEED_TASK) {
                    isRunningTasks = true;
                    handshakes.execute(TlsChannel.this::runHandshakeTasks);
                    return BLOCKED;
                }
                if (result.bytesConsumed() == 0) {
                    return handshake == NEED_WRAP ? BLOCKED : CLEAN;
                }
                if (handshake != NOT_HANDSHAKING) {
                    channel.outboundPipeline().wakeup();
                }
            }
            return DIRTY;
        }

        /** Whether the next handler has room for all decrypted bytes. */
        private boolean passOn() {
            int length = Math.min(plain.remaining(), dst.remaining());
            dst.put(plain.array(), plain.position(), length);
            return !plain.position(plain.position() + length).hasRemaining();
        }
    }

    private final class Encoder extends OutboundHandler<ByteBuffer, ByteBuffer> {
        @Override
        public void handlerAdded() {
            initDstBuffer(bufferSize());
        }

        @Override
        public void interceptError(Throwable failure) {
            abortHandshake(failure);
        }

        @Override
        public HandlerStatus onWrite() throws IOException {
            dst.compact();
            try {
                if (lacksTls) {
                    dst.put(answerWithoutTls);
                    return BLOCKED;
                }
                return encrypt();
            } finally {
                dst.flip();
            }
        }

        /**
         * Blocks while the handshake waits. The previous handler reports DIRTY meanwhile, which would keep the thread
         * busy.
         */
        private HandlerStatus encrypt() throws IOException {
            while (!isRunningTasks) {
                if (!src.hasRemaining() && engine.getHandshakeStatus() != NEED_WRAP) {
                    return CLEAN;
                }
                SSLEngineResult result = engine.wrap(src, dst);
                if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
                    throw new EOFException("TLS has ended");
                }
                if (result.bytesProduced() == 0) {
                    return result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW ? DIRTY : BLOCKED;
                }
                if (result.bytesConsumed() == 0) { // a message of the handshake
                    channel.inboundPipeline().wakeup();
                }
            }
            return BLOCKED;
        }
    }
}
