package dev.dispatch.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.net.Inet6Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import org.junit.jupiter.api.condition.EnabledIf;

/** Skips a test on machines without the IPv6 loopback address, such as most containers. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf(value = "dev.dispatch.testing.NeedsIpv6$Condition#holds", disabledReason = "Needs the address ::1")
@Slow
public @interface NeedsIpv6 {

    /** Looks for the address at the interfaces of the machine. */
    final class Condition {
        private Condition() {}

        static boolean holds() throws SocketException {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .anyMatch(address -> address instanceof Inet6Address && address.isLoopbackAddress());
        }
    }
}
