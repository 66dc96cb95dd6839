package dev.dispatch.center.web.security;

import static org.springframework.security.web.servlet.util.matcher.PathPatternRequestMatcher.pathPattern;

import dev.dispatch.center.cluster.Centers;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.HeadersConfigurer;
import org.springframework.security.web.header.writers.ContentSecurityPolicyHeaderWriter;
import org.springframework.security.web.header.writers.CrossOriginOpenerPolicyHeaderWriter.CrossOriginOpenerPolicy;
import org.springframework.security.web.header.writers.CrossOriginResourcePolicyHeaderWriter.CrossOriginResourcePolicy;
import org.springframework.security.web.header.writers.ReferrerPolicyHeaderWriter.ReferrerPolicy;
import org.springframework.security.web.util.matcher.RequestMatcher;
import org.springframework.stereotype.Component;

/** Configures security headers, in addition to Spring Security's defaults. */
@Component
record SecurityHeaders(AllowedHosts hosts, Centers centers) {
    private static final RequestMatcher SWAGGER_UI = pathPattern("/swagger-ui/**");

    /** The hash of the style of Turbo's progress bar; a browser test fails with the new hash if Turbo changes it. */
    private static final String PROGRESS_BAR = "'sha256-WAyOw4V+FqDc35lQPyRADLBWbuNK8ahvYEaQIYF1+Ps='";

    static void configure(HeadersConfigurer<HttpSecurity> headers) {
        // HSTS would force https on all ports of the host, so for other centers and programs, too
        headers.httpStrictTransportSecurity(transport -> transport.disable())
                .referrerPolicy(referrer -> referrer.policy(ReferrerPolicy.SAME_ORIGIN))
                .crossOriginOpenerPolicy(opener -> opener.policy(CrossOriginOpenerPolicy.SAME_ORIGIN))
                .crossOriginResourcePolicy(resource -> resource.policy(CrossOriginResourcePolicy.SAME_ORIGIN))
                .permissionsPolicyHeader(permissions ->
                        permissions.policy("camera=(), geolocation=(), microphone=(), payment=(), usb=()"));
    }

    void configurePages(HeadersConfigurer<HttpSecurity> headers) {
        headers.addHeaderWriter((request, response) ->
                new ContentSecurityPolicyHeaderWriter(contentPolicy(request)).writeHeaders(request, response));
    }

    private String contentPolicy(HttpServletRequest request) {
        // Swagger UI uses inline styles, and data URLs for the images of its style sheet
        String styles = SWAGGER_UI.matches(request)
                ? "style-src 'self' 'unsafe-inline'; img-src 'self' data:"
                : "style-src 'self' " + PROGRESS_BAR + "; img-src 'self'";
        String others = otherCenters(request);
        return ("default-src 'none'; script-src 'self'; base-uri 'none'; "
                                + "frame-ancestors 'none'; connect-src 'self'%s; form-action 'self'%s; ")
                        .formatted(others, others)
                + styles;
    }

    /**
     * Returns the sources of the centers to which a page may fail over, each after a space: the known centers, and all
     * ports of the host name of this request, for centers that start later. CSP sources cannot be IPv6 addresses.
     */
    private String otherCenters(HttpServletRequest request) {
        String host = request.getServerName();
        boolean usable = hosts.allow(request) && !host.startsWith("[");
        String here = request.isSecure() ? "https://" : "http://";
        Stream<String> sameHost = usable ? Stream.of(here + host + ":*") : Stream.empty();
        Stream<String> known = centers.urls()
                .filter(url -> !host.equals(URI.create(url).getHost()))
                .distinct()
                .sorted();
        return Stream.concat(sameHost, known).map(source -> " " + source).collect(Collectors.joining());
    }
}
