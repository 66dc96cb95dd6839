package dev.dispatch.center.web.security;

import dev.dispatch.center.web.Cookies;
import java.time.Duration;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest;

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
            // Not select_account, which Keycloak does not support
            request.additionalParameters(parameters -> parameters.put("prompt", "login"));
        }
    }
}
