package dev.dispatch.engine.cluster.member;

import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.Joiner;
import com.hazelcast.internal.server.Server;
import com.hazelcast.internal.server.tcp.LocalAddressRegistry;
import com.hazelcast.internal.server.tcp.ServerSocketRegistry;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;

/** Adds {@link ReachabilityJoiner}, {@link LostConnectionListener} and {@link RepeatedSuspicion} to a Hazelcast member. */
final class MemberContext extends DefaultNodeContext {
    private volatile boolean refused;
    private volatile boolean incompatible;

    /** Whether the start has failed because the cluster admits no members. */
    boolean isRefused() {
        return refused;
    }

    /** Whether the start has failed because one side has a relocated Hazelcast, and the other has not. */
    boolean isIncompatible() {
        return incompatible;
    }

    @Override
    public @Nullable Joiner createJoiner(Node node) {
        boolean byAddress = node.getConfig()
                .getAdvancedNetworkConfig()
                .getJoin()
                .getTcpIpConfig()
                .isEnabled();
        return byAddress ? new ReachabilityJoiner(node) : super.createJoiner(node);
    }

    @Override
    public Server createServer(Node node, ServerSocketRegistry sockets, LocalAddressRegistry addresses) {
        // Hazelcast tells the reason only to its log
        node.loggingService.addLogListener(Level.SEVERE, event -> {
            refused |= event.getLogRecord().getLoggerName().equals("com.hazelcast.security");
            // Members compare this setting by the name of its property, which the starter relocates
            if (String.valueOf(event.getLogRecord().getMessage()).contains("Incompatible partition count")) {
                incompatible = true;
                // The member ends next, and its search would log that with a stack trace
                LoggingSystem.get(getClass().getClassLoader())
                        .setLogLevel(ReachabilityJoiner.class.getName(), LogLevel.OFF);
            }
        });
        Server server = super.createServer(node, sockets, addresses);
        server.addConnectionListener(new LostConnectionListener(node));
        RepeatedSuspicion.schedule(node);
        return server;
    }
}
