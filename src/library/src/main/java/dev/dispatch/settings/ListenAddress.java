package dev.dispatch.settings;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.OptionalInt;

/** The address on which this instance listens. */
public final class ListenAddress {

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
     * Checks the configured address for a port without TLS, which needs a password beyond loopback.
     *
     * @throws StartRefusedException if the address is not allowed
     */
    public static void requireUsable(DispatchProperties properties) {
        InetAddress bind = bindAddress(properties);
        if (properties.password() == null && !bind.isLoopbackAddress()) {
            throw refused(properties, "must be a loopback address such as 127.0.0.1, unless dispatch.password is set");
        }
        requireLocal(properties);
    }

    /** Refuses the start unless this machine has the configured address. */
    public static void requireLocal(DispatchProperties properties) {
        if (tryPort(bindAddress(properties), 0).isEmpty()) {
            throw refused(properties, NOT_HERE);
        }
    }

    private static StartRefusedException refused(DispatchProperties properties, String allowed) {
        return new InvalidSettingsException("dispatch.bind-address", properties.bindAddress(), allowed);
    }

    /**
     * Briefly binds {@code port}, or any free port if it is 0. Returns the bound port, or empty if none could be bound.
     */
    public static OptionalInt tryPort(InetAddress bind, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(bind, port));
            return OptionalInt.of(socket.getLocalPort());
        } catch (IOException e) {
            return OptionalInt.empty();
        }
    }
}
