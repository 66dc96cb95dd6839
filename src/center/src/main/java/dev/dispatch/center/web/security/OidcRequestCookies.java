package dev.dispatch.center.web.security;

import dev.dispatch.center.web.Cookies;
import dev.dispatch.center.web.FormRedirect;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.security.jackson.SecurityJacksonModules;
import org.springframework.security.oauth2.client.web.AuthorizationRequestRepository;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest;
import org.springframework.security.oauth2.core.endpoint.OAuth2ParameterNames;
import org.springframework.security.oauth2.core.oidc.OidcScopes;
import org.springframework.security.oauth2.core.oidc.endpoint.OidcParameterNames;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Keeps the request to an identity provider in a cookie until the provider sends the browser back. Each request has a
 * cookie of its own, so that several tabs can log in at once.
 */
record OidcRequestCookies(Cookies cookies) implements AuthorizationRequestRepository<OAuth2AuthorizationRequest> {
    /** The parameter and attribute for the page to which the login leads. */
    static final String RETURN_TO = "to";

    /** Browsers accept cookies of 4,096 bytes. */
    private static final int MAX_RETURN_TO = 500;

    private static final String PURPOSE = "provider-";

    /**
     * The room for the cookies of unfinished logins, which is enough for five. They and all other cookies must fit into
     * the header {@code Cookie}, for which nginx allows 8 KB.
     */
    private static final int MAX_BYTES = 6_300;

    private static final int NONCE_LENGTH = 43;
    private static final Duration LIFETIME = Duration.ofMinutes(10);
    private static final JsonMapper JSON = JsonMapper.builder()
            .addModules(SecurityJacksonModules.getModules(OidcRequestCookies.class.getClassLoader()))
            .build();

    /**
     * Cuts Spring's random nonce from 768 to 258 bits, so that one more login fits into the cookies. Spring keeps the
     * nonce as an attribute, and sends its hash to the provider.
     */
    static void shortenNonce(OAuth2AuthorizationRequest.Builder request) {
        request.attributes(attributes -> {
            if (attributes.get(OidcParameterNames.NONCE) instanceof String nonce) {
                String shorter = nonce.substring(0, NONCE_LENGTH);
                attributes.put(OidcParameterNames.NONCE, shorter);
                request.additionalParameters(parameters -> parameters.put(OidcParameterNames.NONCE, hash(shorter)));
            }
        });
    }

    private static String hash(String nonce) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(nonce.getBytes(StandardCharsets.US_ASCII));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Each JDK has SHA-256", e);
        }
    }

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
        String page = FormRedirect.local(request.getParameter(RETURN_TO));
        String text = toShortJson(ofProvider, page.length() > MAX_RETURN_TO ? "/" : page);
        deleteOldest(MAX_BYTES - cookies.sendSigned(purpose(ofProvider.getState()), text, LIFETIME));
    }

    /**
     * Writes only what the end of a login needs, because the whole request is twice as large. The format is that of
     * Spring's mapper, which reads the cookie.
     */
    private static String toShortJson(OAuth2AuthorizationRequest request, String page) {
        Map<String, Object> attributes = new LinkedHashMap<>(Map.of("@class", HashMap.class.getName()));
        attributes.putAll(request.getAttributes());
        attributes.put(RETURN_TO, page);
        List<String> scopes =
                request.getScopes().stream().filter(OidcScopes.OPENID::equals).toList();

        Map<String, Object> json = new LinkedHashMap<>(Map.of("@class", OAuth2AuthorizationRequest.class.getName()));
        json.put(
                "authorizationGrantType", Map.of("value", request.getGrantType().getValue()));
        // The mapper demands these three, but nothing reads them
        json.put("authorizationUri", "-");
        json.put("authorizationRequestUri", "-");
        json.put("clientId", "-");
        json.put("scopes", List.of(HashSet.class.getName(), scopes));
        json.put("state", request.getState());
        json.put("redirectUri", request.getRedirectUri());
        json.put("attributes", attributes);
        return JsonMapper.shared().writeValueAsString(json);
    }

    /** Deletes the cookies of the oldest unfinished logins, until the others fit into this room. */
    private void deleteOldest(int room) {
        Map<String, String> oldestFirst = cookies.readAll(PURPOSE);
        int bytes = oldestFirst.values().stream().mapToInt(String::length).sum();
        for (Map.Entry<String, String> cookie : oldestFirst.entrySet()) {
            if (bytes > room) {
                cookies.delete(cookie.getKey());
                bytes -= cookie.getValue().length();
            }
        }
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
