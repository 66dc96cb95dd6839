package dev.dispatch.center.web.security;

import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.settings.PortRange;
import dev.dispatch.center.web.RequestAuditor;
import io.github.bucket4j.Bucket;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.catalina.Globals;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.security.web.csrf.CsrfFilter;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;

/**
 * Refuses requests for foreign hosts (DNS rebinding), and changes and WebSocket handshakes from pages of other origins.
 * Browsers send {@code Origin} with all such requests; those without come from programs, or through a proxy that drops
 * it.
 *
 * <p>In a failover, a page asks centers of other origins whether they answer. A center accepts such requests if the
 * page's center is known, or was known at a request within the last day. If not, the page proves by its CSRF token that
 * a center of this host served it: cookies are shared by all ports of a host, and scripts cannot read the token's
 * cookie. That is needed after a restart of the whole cluster, and at every failover of a page that was opened by
 * another name than the center's URL has, such as 127.0.0.1 instead of localhost.
 */
class HostAndOriginFilter extends OncePerRequestFilter {
    private static final String BEHIND_PROXY = " Behind a proxy: it must pass the header Host on";
    private static final Logger log = LoggerFactory.getLogger(HostAndOriginFilter.class);

    /** As long as a login. */
    private static final Duration LIFETIME = Duration.ofDays(1);

    private final AllowedHosts hosts;
    private final Centers centers;
    private final CsrfCookies tokens;
    private final @Nullable PortRange publishedPorts;
    private final Map<String, Bucket> logged = new ConcurrentHashMap<>();
    /**
     * When a page of each center last sent a request, by the center's URL. Entries outlive their center; there are few.
     */
    private final Map<String, Instant> lastRequests = new ConcurrentHashMap<>();

    HostAndOriginFilter(AllowedHosts hosts, Centers centers, CsrfCookies tokens, CenterProperties properties) {
        this.hosts = hosts;
        this.centers = centers;
        this.tokens = tokens;
        // with a configured URL, there is no port to learn
        this.publishedPorts = properties.publicUrl() == null ? properties.publishedPorts() : null;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Refusal refusal = refusal(request);
        if (refusal != null) {
            log(refusal.reason, request);
            response.sendError(refusal.status.value(), "Refused: " + refusal.reason);
            return;
        }
        if (request.getHeader("X-Forwarded-Proto") != null
                && request.getAttribute(Globals.REQUEST_FORWARDED_ATTRIBUTE) == null) {
            log("ignoring X-Forwarded-* headers of a client that is not one of DISPATCH_TRUSTED_PROXIES", request);
        }
        learnPort(request);
        chain.doFilter(request, response);
    }

    private record Refusal(HttpStatus status, String reason) {}

    /**
     * Returns why a request is refused, which is mostly because of a proxy with wrong settings; null if it is allowed.
     */
    private @Nullable Refusal refusal(HttpServletRequest request) {
        String prefix = request.getHeader("X-Forwarded-Prefix");
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (!hosts.allow(request)) {
            return new Refusal(
                    HttpStatus.MISDIRECTED_REQUEST,
                    "this host name is not allowed; add it to DISPATCH_ALLOWED_HOSTS or use localhost." + BEHIND_PROXY);
        } else if (prefix != null && !prefix.matches("/?")) {
            return new Refusal(
                    HttpStatus.BAD_REQUEST,
                    "a proxy must serve Dispatch at the root of a host, not below a path as in the header X-Forwarded-Prefix");
        } else if (request.getHeader("Sec-WebSocket-Key") != null && request.getHeader(HttpHeaders.UPGRADE) == null) {
            return new Refusal(
                    HttpStatus.BAD_REQUEST,
                    "a WebSocket for live updates came without the header Upgrade; the proxy must pass Upgrade and Connection on");
        } else if (!CsrfFilter.DEFAULT_CSRF_MATCHER.matches(request) && !isForWebSocket(request)) {
            return null;
        } else if (origin == null && isFromOtherOrigin(request)) {
            return new Refusal(
                    HttpStatus.FORBIDDEN,
                    "the request comes from a page of another origin, but has no header Origin; the proxy must pass it on");
        } else if (origin != null && !isAllowed(origin, request)) {
            return new Refusal(
                    HttpStatus.FORBIDDEN,
                    "the request comes from a page of another origin; send it from a page of this center."
                            + BEHIND_PROXY);
        }
        return null;
    }

    /** Logs each text once a minute at most, so that nobody can flood the log. */
    private void log(String text, HttpServletRequest request) {
        Bucket limit = logged.computeIfAbsent(text, _ -> RequestAuditor.rateLimit(1, Duration.ofMinutes(1)));
        if (limit.tryConsume(1)) {
            log.warn(
                    "Request from {}, with Host {} and Origin {}: {}",
                    request.getRemoteAddr(),
                    "%.100s".formatted(request.getHeader(HttpHeaders.HOST)),
                    "%.100s".formatted(request.getHeader(HttpHeaders.ORIGIN)),
                    text);
        }
    }

    /** From requests of browsers, the center learns the port at which it is published. */
    private void learnPort(HttpServletRequest request) {
        int port = request.getServerPort();
        // such as a health probe in the same container
        boolean fromInside =
                port == request.getLocalPort() && request.getRemoteAddr().equals(request.getLocalAddr());
        if (publishedPorts != null && publishedPorts.contains(port) && hosts.allowInBrowsers(request) && !fromInside) {
            centers.self().learnUrl("http://localhost:" + port); // the port is the same for all names of the host
        }
    }

    /** Whether a page opens a WebSocket, or asks beforehand whether this center answers. */
    private static boolean isForWebSocket(HttpServletRequest request) {
        return "websocket".equalsIgnoreCase(request.getHeader(HttpHeaders.UPGRADE))
                || request.getRequestURI().equals("/ws");
    }

    /** Current browsers send this header to https and to localhost, and no page can change it. */
    private static boolean isFromOtherOrigin(HttpServletRequest request) {
        String site = request.getHeader("Sec-Fetch-Site");
        return site != null && !site.equals("same-origin") && !site.equals("none");
    }

    private boolean isAllowed(String origin, HttpServletRequest request) {
        // a proxy may terminate TLS in front of this center
        return origin.replaceFirst("^https?://", "").equalsIgnoreCase(request.getHeader(HttpHeaders.HOST))
                || origin.equalsIgnoreCase(
                        ServletUriComponentsBuilder.fromContextPath(request).toUriString())
                || isOfCenter(origin.toLowerCase(Locale.ROOT))
                || (isOnHostOf(request, origin) && tokens.sentToken(request).isPresent());
    }

    private boolean isOfCenter(String origin) {
        Instant now = Instant.now();
        if (centers.urls().anyMatch(origin::equalsIgnoreCase)) {
            lastRequests.put(origin, now);
        }
        return lastRequests.getOrDefault(origin, Instant.MIN).isAfter(now.minus(LIFETIME));
    }

    private static boolean isOnHostOf(HttpServletRequest request, String origin) {
        return origin.matches("(?i)https?://" + Pattern.quote(request.getServerName()) + "(:\\d+)?");
    }

    /**
     * Whether the accepted {@code Origin} of a form makes a CSRF token needless. Not for logins on this host: their
     * token also shows that the browser accepts cookies.
     */
    static boolean replacesToken(HttpServletRequest request) {
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        return origin != null && !(LoginController.LOGIN.matches(request) && isOnHostOf(request, origin));
    }
}
