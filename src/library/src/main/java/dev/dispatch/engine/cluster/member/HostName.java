package dev.dispatch.engine.cluster.member;

import com.hazelcast.cluster.Member;
import dev.dispatch.settings.DispatchProperties;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The names of the machines or containers in which instances run. */
public final class HostName {
    private static final Logger log = LoggerFactory.getLogger(HostName.class);

    private HostName() {}

    /** That of this process. Linux tells it without a lookup, which can take seconds. */
    public static String local() {
        Path linux = Path.of("/proc/sys/kernel/hostname");
        try {
            return Files.isReadable(linux)
                    ? Files.readAllLines(linux).getFirst()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            log.debug("The name of this host is unknown", e);
            return "unknown-" + UUID.randomUUID();
        }
    }

    /** What people call a member: its host, or its address if it does not tell the host. */
    public static String of(Member member) {
        return of(
                member.getAttributes()
                        .getOrDefault(MemberConfig.HOST, member.getAddress().getHost()),
                member.getAddress().getPort());
    }

    /** Adds the port unless it is the default, so that the instances of one host differ. */
    public static String of(String host, int port) {
        return port == DispatchProperties.Cluster.DEFAULT_PORT ? host : host + ":" + port;
    }
}
