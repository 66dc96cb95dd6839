package dev.dispatch.center.web.security;

import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.settings.DispatchProperties;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;
import org.springframework.util.function.SingletonSupplier;

/** The hosts that requests to this center may address. DNS rebinding needs a name, so all addresses are safe. */
@Component
public class AllowedHosts {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[(0*:)*:?0*1]");
    private static final Pattern ADDRESS = Pattern.compile("[\\d.]+|\\[.*]");

    private final Set<String> configured = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final String bindAddress;

    /** Lazy, because outside Linux the name needs a DNS lookup, which can take seconds. */
    private final Supplier<String> machineName;

    AllowedHosts(DispatchProperties properties, CenterProperties settings, ClusterMember member) {
        machineName = SingletonSupplier.of(member::hostName);
        configured.addAll(settings.allowedHosts());
        if (settings.publicUrl() != null) {
            configured.add(URI.create(settings.publicUrl()).getHost());
        }
        bindAddress = properties.bindAddress();
    }

    /**
     * Whether a request addresses an IP address, a loopback name, a configured name, that of the public URL, that of
     * the bind address or that of this machine.
     */
    boolean allow(HttpServletRequest request) {
        String name = request.getServerName();
        return allowInBrowsers(request)
                || name.equalsIgnoreCase(bindAddress)
                || ADDRESS.matcher(name).matches()
                || name.equalsIgnoreCase(machineName.get());
    }

    /** Whether the host of a request is a loopback name or a configured one. Browsers outside a container use these. */
    boolean allowInBrowsers(HttpServletRequest request) {
        String name = request.getServerName();
        return isLoopback(name.toLowerCase(Locale.ROOT)) || configured.contains(name);
    }

    public static boolean isLoopback(String name) {
        return LOOPBACK.matcher(name).matches();
    }
}
