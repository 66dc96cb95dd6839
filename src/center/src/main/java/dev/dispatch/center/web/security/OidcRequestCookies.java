package dev.dispatch.center.web.security;

import dev.dispatch.center.web.Cookies;
import dev.dispatch.center.web.FormRedirect;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.security.jackson.SecurityJacksonModules;
import org.springframework.security.oauth2.client.web.AuthorizationRequestRepository;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest;
import org.springframework.security.oauth2.core.endpoint.OAuth2ParameterNames;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Keeps the request to an identity provider in a cookie until the provider sends the browser back. Each request has a cookie of its own, so
 * that several tabs can log in at once.
 */
record OidcRequestCookies(Cookies cookies) implements AuthorizationRequestRepository<OAuth2AuthorizationRequest> {
    /** The parameter and attribute for the page to which the login leads. */
    static final String RETURN_TO = "to";

    /** Browsers accept cookies of 4,096 bytes. */
    private static final int MAX_RETURN_TO = 500;

    private static final String PURPOSE = "provider-";

    /** Further ones replace the oldest: together, they must fit into the header of a request. */
    private static final int MAX_REQUESTS = 5;

    private static final Duration LIFETIME = Duration.ofMinutes(10);
    private static final JsonMapper JSON = JsonMapper.builder()
            .addModules(SecurityJacksonModules.getModules(OidcRequestCookies.class.getClassLoader()))
            .build();

    @Override
    public @Nullable OAuth2AuthorizationRequest loadAuthorizationRequest(HttpServletRequest request) {
        String text = cookies.readSigned(purpose(request.getParameter(OAuth2ParameterNames.STATE)), LIFETIME);
        try {
            return text == null ? null : JSON.readValue(text, OAuth2AuthorizationRequest.class);
        } catch (JacksonException | IllegalArgumentException ofOtherVersion) {
            return null;
        }
    }

    @Override
    public void saveAuthorizationRequest(
            OAuth2AuthorizationRequest ofProvider, HttpServletRequest request, HttpServletResponse response) {
        // browsers send the oldest first
        Set<String> unfinished = cookies.readAll(PURPOSE).keySet();
        unfinished.stream()
                .limit(Math.max(0, unfinished.size() - MAX_REQUESTS + 1))
                .forEach(cookies::delete);
        String page = FormRedirect.local(request.getParameter(RETURN_TO));
        OAuth2AuthorizationRequest withPage = OAuth2AuthorizationRequest.from(ofProvider)
                .attributes(attributes -> attributes.put(RETURN_TO, page.length() > MAX_RETURN_TO ? "/" : page))
                .build();
        cookies.sendSigned(purpose(ofProvider.getState()), JSON.writeValueAsString(withPage), LIFETIME);
    }

    /** Also notes the page to which the login leads as an attribute of the request. */
    @Override
    public @Nullable OAuth2AuthorizationRequest removeAuthorizationRequest(
            HttpServletRequest request, HttpServletResponse response) {
        OAuth2AuthorizationRequest ofProvider = loadAuthorizationRequest(request);
        if (ofProvider != null) {
            request.setAttribute(RETURN_TO, ofProvider.getAttribute(RETURN_TO));
            cookies.delete(purpose(ofProvider.getState()));
        }
        return ofProvider;
    }

    private static String purpose(@Nullable String state) {
        return PURPOSE + "%.8s".formatted(state);
    }
}
