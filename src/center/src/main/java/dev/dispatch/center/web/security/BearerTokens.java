package dev.dispatch.center.web.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jwt.JWTParser;
import jakarta.servlet.http.HttpServletRequest;
import java.security.MessageDigest;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.http.HttpHeaders;
import org.springframework.security.core.GrantedAuthority;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.oauth2.core.DefaultOAuth2AuthenticatedPrincipal;
import org.springframework.security.oauth2.core.OAuth2AuthenticatedPrincipal;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtDecoderInitializationException;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtValidationException;
import org.springframework.security.oauth2.server.resource.introspection.BadOpaqueTokenException;
import org.springframework.security.oauth2.server.resource.introspection.OpaqueTokenIntrospector;
import org.springframework.security.oauth2.server.resource.web.BearerTokenResolver;

/**
 * The bearer tokens of programs.
 *
 * @param monitoring the token that grants the {@link Role#MONITOR}
 * @param provider verifies the tokens of an identity provider
 * @param audiences a token of the provider must have one of these audiences
 * @param rolesClaim the claim that has the role in the provider's tokens
 * @param isMonitoringOpen whether everybody is a monitor, and so also a user whose token has no role
 */
record BearerTokens(
        @Nullable String monitoring,
        @Nullable JwtDecoder provider,
        List<String> audiences,
        String rolesClaim,
        boolean isMonitoringOpen)
        implements BearerTokenResolver, OpaqueTokenIntrospector {
    private static final String BEARER = "Bearer ";

    /** Allows more characters than Spring's resolver, because {@code DISPATCH_MONITORING_TOKEN} does. */
    @Override
    public @Nullable String resolve(HttpServletRequest request) {
        String sent = request.getHeader(HttpHeaders.AUTHORIZATION);
        return sent != null && sent.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? sent.substring(BEARER.length())
                : null;
    }

    boolean isForMonitoring(String token) {
        return monitoring != null && MessageDigest.isEqual(token.getBytes(UTF_8), monitoring.getBytes(UTF_8));
    }

    @Override
    public OAuth2AuthenticatedPrincipal introspect(String token) {
        if (isForMonitoring(token)) {
            return new DefaultOAuth2AuthenticatedPrincipal(
                    "monitor", Map.of("active", true), AuthorityUtils.createAuthorityList(Role.MONITOR.authority()));
        }
        if (provider == null) {
            throw new BadOpaqueTokenException("unknown token");
        }
        try {
            Jwt jwt = provider.decode(token);
            String name = Objects.requireNonNullElse(jwt.getSubject(), "somebody");
            List<GrantedAuthority> roles = new ArrayList<>(Role.in(jwt.getClaims(), rolesClaim));
            if (isMonitoringOpen) {
                roles.addAll(AuthorityUtils.createAuthorityList(Role.MONITOR.authority()));
            }
            return new DefaultOAuth2AuthenticatedPrincipal(name + " (token)", jwt.getClaims(), roles);
        } catch (JwtValidationException e) {
            throw new BadOpaqueTokenException(explain(e, token), e);
        } catch (BadJwtException e) {
            throw new BadOpaqueTokenException(String.valueOf(e.getMessage()), e);
        } catch (JwtException | JwtDecoderInitializationException e) {
            throw new BadOpaqueTokenException(
                    "cannot get the keys of the identity provider: " + NestedExceptionUtils.getMostSpecificCause(e), e);
        }
    }

    /** Says which claim of a correctly signed token is wrong. Spring's message about the audience has no values. */
    private String explain(JwtValidationException refusal, String token) {
        try {
            List<String> sent = JWTParser.parse(token).getJWTClaimsSet().getAudience();
            return Collections.disjoint(sent, audiences)
                    ? "the audience of the token is %s, but must include one of %s".formatted(sent, audiences)
                    : String.valueOf(refusal.getMessage());
        } catch (ParseException e) {
            throw new IllegalStateException("The decoder has parsed this token before", e);
        }
    }
}
