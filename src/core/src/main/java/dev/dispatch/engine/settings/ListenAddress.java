package dev.dispatch.engine.settings;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** The address on which this center listens for browsers and other centers, and the port for browsers. */
public final class ListenAddress {
    private static final int PREFERRED_PORTS = 100;
    private static final String NOT_HERE = "must be an address of this machine";

    private ListenAddress() {}

    /** Resolves the configured address; refuses the start if it is unknown. */
    public static InetAddress bindAddress(DispatchProperties properties) {
        try {
            InetAddress address = InetAddress.getByName(properties.bindAddress());
            // Without the zone of ::1%lo, which Hazelcast would repeat
            return address.isLoopbackAddress() ? InetAddress.getByAddress(address.getAddress()) : address;
        } catch (UnknownHostException e) {
            throw refused(properties, NOT_HERE);
        }
    }

    /**
     * Checks the configured address and port before the center joins the cluster.
     *
     * @throws StartRefusedException if the address is not allowed or the port is taken
     */
    public static void requireUsable(DispatchProperties properties) {
        InetAddress bind = bindAddress(properties);
        if (properties.password() == null && !bind.isLoopbackAddress()) {
            throw refused(properties, "must be a loopback address such as 127.0.0.1, unless DISPATCH_PASSWORD is set");
        }
        if (tryPort(bind, 0).isEmpty()) {
            throw refused(properties, NOT_HERE);
        }
        Integer port = properties.port();
        if (port != null && tryPort(bind, port).isEmpty()) {
            throw new StartRefusedException(
                    "PORT %d is taken; choose another, or leave it unset for the next free one".formatted(port));
        }
    }

    /** The configured port, or any free port if that is 0, or else the first free port from {@code preferred} on. */
    public static int choose(DispatchProperties properties, int preferred) {
        Integer port = properties.port();
        if (port != null && port > 0) {
            return port;
        }
        InetAddress bind = bindAddress(properties);
        IntStream preferences =
                port == null ? IntStream.range(preferred, preferred + PREFERRED_PORTS) : IntStream.empty();
        return IntStream.concat(preferences, IntStream.of(0))
                .flatMap(candidate -> tryPort(bind, candidate).stream())
                .findFirst()
                .orElseThrow();
    }

    /**
     * The URL by which browsers reach this center: the configured one, or else that of its bind address.
     *
     * @param member the address at which other centers reach this one, which counts if this one listens on all addresses
     */
    public static String url(DispatchProperties properties, InetAddress member, int port) {
        if (properties.publicUrl() != null) {
            return properties.publicUrl();
        }
        InetAddress bind = bindAddress(properties);
        String host = (bind.isAnyLocalAddress() ? member : bind)
                .getHostAddress()
                .replaceFirst("%.*", "") // a URL has no zone
                // CSP sources cannot be IPv6 addresses, so loopback is a name
                .replaceFirst("^(127\\.0\\.0\\.1|0:0:0:0:0:0:0:1)$", "localhost")
                .replaceFirst("^(.*:.*)$", "[$1]");
        return "http://" + host + ":" + port;
    }

    private static StartRefusedException refused(DispatchProperties properties, String allowed) {
        return new InvalidSettingsException("dispatch.bind-address", properties.bindAddress(), allowed);
    }

    /** Briefly binds {@code port}, or any free port if it is 0. Returns the bound port, or empty if none could be bound. */
    private static OptionalInt tryPort(InetAddress bind, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(bind, port));
            return OptionalInt.of(socket.getLocalPort());
        } catch (IOException e) {
            return OptionalInt.empty();
        }
    }
}
