package dev.dispatch.center.web.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dispatch.center.web.Cookies;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.security.web.csrf.CsrfTokenRepository;
import org.springframework.security.web.csrf.DefaultCsrfToken;
import org.springframework.security.web.csrf.XorCsrfTokenRequestAttributeHandler;
import org.springframework.stereotype.Component;

/**
 * Keeps CSRF tokens in cookies, so that every center of a host accepts the forms of the others. Each token has a cookie
 * of its own: pages that a browser opens at once each get a token, and none replaces that of another page.
 */
@Component
record CsrfCookies(Cookies cookies) implements CsrfTokenRepository {
    private static final String PURPOSE = "csrf-";
    private static final Duration UNTIL_BROWSER_CLOSES = Duration.ofSeconds(-1);

    @Override
    public CsrfToken generateToken(HttpServletRequest request) {
        return token(UUID.randomUUID().toString());
    }

    /** Ignores null, which deletes the token at a logout: other open pages still use it. */
    @Override
    public void saveToken(@Nullable CsrfToken token, HttpServletRequest request, HttpServletResponse response) {
        if (token != null) {
            cookies.send(PURPOSE + token.getToken().substring(0, 8), token.getToken(), UNTIL_BROWSER_CLOSES);
        }
    }

    @Override
    public @Nullable CsrfToken loadToken(HttpServletRequest request) {
        return sentToken(request).or(() -> tokens().findFirst()).orElse(null);
    }

    /** Returns the token that a page has sent, if the browser has its cookie. */
    Optional<CsrfToken> sentToken(HttpServletRequest request) {
        return tokens().filter(token -> {
                    String sent = new XorCsrfTokenRequestAttributeHandler().resolveCsrfTokenValue(request, token);
                    return sent != null
                            && MessageDigest.isEqual(
                                    sent.getBytes(UTF_8), token.getToken().getBytes(UTF_8));
                })
                .findFirst();
    }

    private Stream<CsrfToken> tokens() {
        return cookies.readAll(PURPOSE).values().stream()
                .filter(value -> !value.isEmpty())
                .map(CsrfCookies::token);
    }

    private static CsrfToken token(String value) {
        return new DefaultCsrfToken("X-CSRF-TOKEN", "_csrf", value);
    }
}
