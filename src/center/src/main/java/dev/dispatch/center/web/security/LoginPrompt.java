package dev.dispatch.center.web.security;

import dev.dispatch.center.web.Cookies;
import java.net.URI;
import java.time.Duration;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest;
import org.springframework.web.util.UriBuilder;
import org.springframework.web.util.UriComponentsBuilder;

/**
 * Lets a user choose another account after a logout or a refusal. The identity provider still has its own session then,
 * and would log the same account in without a question. That session stays, because other applications share it.
 */
record LoginPrompt(Cookies cookies) {
    private static final String PURPOSE = "prompt";

    /** Outlasts the usual session of a provider, also with "Remember me". */
    private static final Duration LIFETIME = Duration.ofDays(90);

    /** Makes providers ask for credentials in this browser, until {@link #clear}. */
    void require() {
        cookies.send(PURPOSE, "login", LIFETIME);
    }

    void clear() {
        cookies.delete(PURPOSE);
    }

    void addTo(OAuth2AuthorizationRequest.Builder request) {
        if (cookies.read(PURPOSE) != null) {
            request.authorizationRequestUri(LoginPrompt::withLoginPrompt);
        }
    }

    /**
     * The provider's URI may have its own prompt, and OAuth forbids a parameter twice. This method replaces that prompt
     * instead of extending it, because {@code none} excludes other values, and a provider may accept only one.
     */
    private static URI withLoginPrompt(UriBuilder builder) {
        URI uri = builder.build();
        String own = UriComponentsBuilder.fromUri(uri).build().getQueryParams().getFirst("prompt");
        if (own != null && own.contains("login")) {
            return uri;
        }
        // Not select_account, which Keycloak does not support
        return builder.replaceQueryParam("prompt", "login").build();
    }
}
