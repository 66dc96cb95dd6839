package dev.dispatch.engine.cluster.member;

import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.Joiner;
import com.hazelcast.internal.server.Server;
import com.hazelcast.internal.server.tcp.LocalAddressRegistry;
import com.hazelcast.internal.server.tcp.ServerSocketRegistry;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;

/** Adds {@link ReachabilityJoiner}, {@link LostConnectionListener} and {@link RepeatedSuspicion} to a Hazelcast member. */
final class MemberContext extends DefaultNodeContext {
    private volatile boolean refused;

    /** Whether the start has failed because the cluster admits no members. */
    boolean isRefused() {
        return refused;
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
        node.loggingService.addLogListener(
                Level.SEVERE,
                event -> refused |= event.getLogRecord().getLoggerName().equals("com.hazelcast.security"));
        Server server = super.createServer(node, sockets, addresses);
        server.addConnectionListener(new LostConnectionListener(node));
        RepeatedSuspicion.schedule(node);
        return server;
    }
}
