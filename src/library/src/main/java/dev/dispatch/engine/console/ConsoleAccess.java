package dev.dispatch.engine.console;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.IOException;
import java.net.InetAddress;
import java.security.Principal;
import java.util.Collections;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Who may read and steer workers by the console and its API. A user has a role if the servlet request says so, or if
 * the application's role hierarchy implies it. A user who has only the read-only role cannot change workers, even if
 * the hierarchy puts that role above the other one.
 *
 * @param role that a logged-in user needs; {@code *} admits each one
 * @param authority of Spring Security, admits a user like the role; empty if there is none
 * @param readOnlyRole admits a user only to read; empty if there is none
 * @param local whether requests from this machine need no login
 * @param forwardsHeaders whether the server takes a client's address from the headers of a proxy, and then removes them
 */
public record ConsoleAccess(
        String role,
        String authority,
        String readOnlyRole,
        boolean local,
        boolean forwardsHeaders,
        Authorities authorities) {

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
        if (hasReadOnlyRole(request) || implies(request, readOnlyRole, null)) {
            return READS.contains(request.getMethod()) ? null : "Your user may only read; changes need " + needed();
        }
        String login = request.getUserPrincipal() != null
                ? lack()
                : "Log in to the application" + (role.equals("*") ? "" : " as a user with " + needed());
        if (!forwardsHeaders && isDirect(request)) {
            return login + ". Or add dispatch.web.local=true to open the console to this machine";
        }
        return local ? login + ". dispatch.web.local does not apply to other machines or behind a proxy" : login;
    }

    private String needed() {
        return "the role " + role + (authority.isEmpty() ? "" : " or the authority " + authority);
    }

    private String lack() {
        if (!authority.isEmpty()) {
            return "Your user lacks the role %s and the authority %s; grant one of them".formatted(role, authority);
        }
        return "Your user lacks the role %s; grant it, or set dispatch.web.role to another one".formatted(role)
                + (authorities.areAvailable()
                        ? ". For an authority such as SCOPE_jobs, set dispatch.web.authority"
                        : "");
    }

    boolean mayChange(HttpServletRequest request) throws IOException {
        // A read-only role that is only implied takes nothing away from a local user
        return hasRole(request, role)
                || isOperatorByAuthority(request)
                || (local && !forwardsHeaders && isDirect(request) && !hasReadOnlyRole(request));
    }

    private boolean isOperatorByAuthority(HttpServletRequest request) {
        Principal user = request.getUserPrincipal();
        if (user == null) {
            return false;
        }
        String ignored = readOnlyRole.isEmpty() ? null : authorities.ofRole(readOnlyRole);
        return implies(request, role, ignored)
                || (!authority.isEmpty() && authorities.isReachable(user, authority, ignored));
    }

    private boolean hasReadOnlyRole(HttpServletRequest request) {
        return !readOnlyRole.isEmpty() && hasRole(request, readOnlyRole);
    }

    private static boolean hasRole(HttpServletRequest request, String needed) {
        return request.getUserPrincipal() != null && (needed.equals("*") || request.isUserInRole(needed));
    }

    /** Whether the hierarchy adds a role. The request decides on granted roles, because a filter may withhold them. */
    private boolean implies(HttpServletRequest request, String needed, @Nullable String ignored) {
        Principal user = request.getUserPrincipal();
        if (user == null || needed.isEmpty()) {
            return false;
        }
        String wanted = authorities.ofRole(needed);
        return !authorities.isGranted(user, wanted) && authorities.isReachable(user, wanted, ignored);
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
