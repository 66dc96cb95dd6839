package dev.dispatch.center.settings;

import dev.dispatch.settings.ListenAddress;
import dev.dispatch.settings.StartRefusedException;
import java.net.InetAddress;
import java.util.stream.IntStream;

/** The port and the URL at which browsers reach this center. */
public final class HttpAddress {
    private static final int PREFERRED_PORTS = 100;

    private HttpAddress() {}

    /** Refuses the start if the configured port is taken. */
    public static void requireFree(CenterProperties settings, InetAddress bind) {
        Integer port = settings.port();
        if (port != null && ListenAddress.tryPort(bind, port).isEmpty()) {
            throw new StartRefusedException(
                    "PORT %d is taken; choose another, or leave it unset for the next free one".formatted(port));
        }
    }

    /** The configured port, or any free port if that is 0, or else the first free port from {@code preferred} on. */
    public static int choosePort(CenterProperties settings, InetAddress bind, int preferred) {
        Integer port = settings.port();
        if (port != null && port > 0) {
            return port;
        }
        IntStream preferences =
                port == null ? IntStream.range(preferred, preferred + PREFERRED_PORTS) : IntStream.empty();
        return IntStream.concat(preferences, IntStream.of(0))
                .flatMap(candidate -> ListenAddress.tryPort(bind, candidate).stream())
                .findFirst()
                .orElseThrow();
    }

    /**
     * The URL by which browsers reach this center: the configured one, or else that of its bind address.
     *
     * @param member the address at which other centers reach this one, which counts if this one listens on all
     *     addresses
     */
    public static String url(CenterProperties settings, InetAddress bind, String member, int port) {
        if (settings.publicUrl() != null) {
            return settings.publicUrl();
        }
        String host = (bind.isAnyLocalAddress() ? member : bind.getHostAddress())
                .replaceFirst("%.*", "") // a URL has no zone
                // CSP sources cannot be IPv6 addresses, so loopback is a name
                .replaceFirst("^(127\\.0\\.0\\.1|0:0:0:0:0:0:0:1)$", "localhost")
                .replaceFirst("^(.*:.*)$", "[$1]");
        return "http://" + host + ":" + port;
    }
}
