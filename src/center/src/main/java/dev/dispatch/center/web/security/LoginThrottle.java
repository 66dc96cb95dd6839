package dev.dispatch.center.web.security;

import dev.dispatch.center.web.RequestAuditor;
import io.github.bucket4j.Bucket;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.security.authentication.event.AuthenticationFailureBadCredentialsEvent;
import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;
import org.springframework.security.web.authentication.WebAuthenticationDetails;
import org.springframework.util.ConcurrentLruCache;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Slows down guessing of the password: after too many failures of one address, or of all addresses together, further
 * logins get status 429 without a look at their password. Requests with a login cookie are not affected.
 *
 * <p>After 50 failed logins from one address, a center allows one attempt every 10 s from there. After 500 from all
 * addresses, it allows one a second in total.
 */
class LoginThrottle extends OncePerRequestFilter {
    private static final int MAX_ADDRESSES = 10_000;

    private final Counter failures;
    private final BearerTokens tokens;
    /** Higher than that of an address, so that one guesser does not keep the user from logging in elsewhere. */
    private final Bucket ofAll = RequestAuditor.rateLimit(500, Duration.ofSeconds(1));

    /** The addresses with the latest attempts to log in. */
    private final ConcurrentLruCache<String, Bucket> ofAddresses =
            new ConcurrentLruCache<>(MAX_ADDRESSES, address -> RequestAuditor.rateLimit(50, Duration.ofSeconds(10)));

    LoginThrottle(MeterRegistry meters, BearerTokens tokens) {
        this.tokens = tokens;
        failures = Counter.builder("dispatch.login.failures")
                .description("Logins with a wrong user or password, and logins refused after too many of them")
                .register(meters);
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        String token = tokens.resolve(request);
        boolean password = LoginController.LOGIN.matches(request)
                || (token == null && request.getHeader(HttpHeaders.AUTHORIZATION) != null);
        boolean unlimited = !password && (token == null || tokens.isForMonitoring(token));
        Stream<Bucket> limits = unlimited ? Stream.empty() : limits(request.getRemoteAddr(), !password);
        long nanos = limits.mapToLong(limit -> limit.estimateAbilityToConsume(1).getNanosToWaitForRefill())
                .max()
                .orElse(0);
        if (nanos == 0) {
            chain.doFilter(request, response);
            return;
        }
        failures.increment();
        long seconds = Duration.ofNanos(nanos).toSeconds() + 1;
        response.setHeader(HttpHeaders.RETRY_AFTER, String.valueOf(seconds));
        response.sendError(
                HttpStatus.TOO_MANY_REQUESTS.value(), "Too many logins have failed; log in again in " + seconds + " s");
    }

    void count(AuthenticationFailureBadCredentialsEvent failure) {
        failures.increment();
        Authentication login = failure.getAuthentication();
        if (login.getDetails() instanceof WebAuthenticationDetails client) {
            limits(client.getRemoteAddress(), login instanceof BearerTokenAuthenticationToken)
                    .forEach(limit -> limit.tryConsume(1));
        }
    }

    /** Wrong tokens, such as expired ones, delay no passwords. */
    private Stream<Bucket> limits(String address, boolean token) {
        return token ? Stream.of(ofAddresses.get("token from " + address)) : Stream.of(ofAddresses.get(address), ofAll);
    }
}
