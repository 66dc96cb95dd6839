package dev.dispatch.engine.console;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Who may read and steer workers by the console and its API.
 *
 * @param role that a logged-in user needs; {@code *} admits each one
 * @param readOnlyRole admits a user only to read; empty if there is none
 * @param local whether requests from this machine need no login
 * @param forwardsHeaders whether the server takes a client's address from the headers of a proxy, and then removes them
 */
public record ConsoleAccess(String role, String readOnlyRole, boolean local, boolean forwardsHeaders) {

    private static final Set<String> READS = Set.of("GET", "HEAD");
    private static final Set<String> LOCAL_NAMES = Set.of("localhost", "127.0.0.1", "[::1]", "::1");

    private static final Pattern PROXY_HEADER =
            Pattern.compile("(?i)via|cdn-loop|.*forwarded.*|.*-(real|client|connecting)-ip|x-(original|envoy)-.*");

    /** Why a request is refused, and which setting would admit it; null if it is admitted. */
    @Nullable
    String refusal(HttpServletRequest request) throws IOException {
        if (mayChange(request)) {
            return null;
        }
        if (hasReadOnlyRole(request)) {
            return READS.contains(request.getMethod())
                    ? null
                    : "Your user may only read; changes need the role " + role;
        }
        String login = request.getUserPrincipal() != null
                ? "Your user lacks the role %s; grant it, or set dispatch.web.role to another one".formatted(role)
                : "Log in to the application" + (role.equals("*") ? "" : " as a user with the role " + role);
        if (!forwardsHeaders && isDirect(request)) {
            return login + ". Or add dispatch.web.local=true to open the console to this machine";
        }
        return local ? login + ". dispatch.web.local does not apply to other machines or behind a proxy" : login;
    }

    boolean mayChange(HttpServletRequest request) throws IOException {
        return hasRole(request, role) || (local && !forwardsHeaders && isDirect(request) && !hasReadOnlyRole(request));
    }

    private boolean hasReadOnlyRole(HttpServletRequest request) {
        return !readOnlyRole.isEmpty() && hasRole(request, readOnlyRole);
    }

    private static boolean hasRole(HttpServletRequest request, String needed) {
        return request.getUserPrincipal() != null && (needed.equals("*") || request.isUserInRole(needed));
    }

    /** Whether a request comes from this machine, without a sign of a proxy. A proxy can hide all signs. */
    private static boolean isDirect(HttpServletRequest wrapped) throws IOException {
        HttpServletRequest request = wrapped;
        while (request instanceof HttpServletRequestWrapper wrapper) { // a filter may hide the headers
            request = (HttpServletRequest) wrapper.getRequest();
        }
        String host = request.getServerName();
        // The name counts, too: another site can point its own name to this machine (DNS rebinding)
        return LOCAL_NAMES.contains(host)
                && InetAddress.getByName(request.getRemoteAddr()).isLoopbackAddress()
                && !request.getProtocol().equals("HTTP/1.0") // the default of nginx
                && request.getAttribute("org.apache.tomcat.request.forwarded") == null
                && Collections.list(request.getHeaderNames()).stream().noneMatch(PROXY_HEADER.asMatchPredicate())
                && isLocalPage(request.getHeader("Origin"));
    }

    /**
     * Checks the {@code Origin} header, which names the address that the user sees, and which proxies do not rewrite.
     * The referrer would not do, because it may be any page that links here.
     */
    private static boolean isLocalPage(@Nullable String url) {
        return url == null || url.matches("https?://(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d+)?(/.*)?");
    }
}
