package dev.dispatch.center.web.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.util.MultivaluedMapUtils;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.springframework.web.util.UriUtils;
import tools.jackson.databind.json.JsonMapper;

/** A small OpenID provider. It logs everybody in at once, as {@link #user} with {@link #claims}. */
final class IdentityProvider implements AutoCloseable {
    static final String CLIENT = "dispatch";

    private final HttpServer server;
    private final RSAKey key;

    volatile String user = "alice";
    volatile String audience = CLIENT;
    volatile Map<String, Object> claims = Map.of();

    /** The claims of the user info, besides the subject. */
    volatile Map<String, Object> userInfo = Map.of();

    IdentityProvider() {
        try {
            key = new RSAKeyGenerator(2048).keyID("test").generate();
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (JOSEException | IOException e) {
            throw new AssertionError(e);
        }
        server.createContext("/.well-known/openid-configuration", exchange -> answer(exchange, metadata()));
        server.createContext("/keys", exchange -> answer(exchange, new JWKSet(key.toPublicJWK()).toJSONObject()));
        server.createContext("/authorize", IdentityProvider::authorize);
        server.createContext("/token", exchange -> {
            String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            answer(
                    exchange,
                    Map.of(
                            "access_token", "unused",
                            "token_type", "Bearer",
                            "id_token", token(parameter(form, "code"))));
        });
        server.createContext("/userinfo", exchange -> {
            Map<String, Object> info = new HashMap<>(userInfo);
            info.putIfAbsent("sub", user);
            answer(exchange, info);
        });
        server.createContext("/silent", HttpExchange::close);
        server.start();
    }

    String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** A signed token of the user. */
    String token(String nonce) {
        Instant now = Instant.now();
        JWTClaimsSet.Builder content = new JWTClaimsSet.Builder()
                .issuer(issuer())
                .subject(user)
                .audience(audience)
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plus(Duration.ofHours(1))))
                .claim("nonce", nonce);
        claims.forEach(content::claim);
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(), content.build());
        try {
            token.sign(new RSASSASigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
        return token.serialize();
    }

    private Map<String, Object> metadata() {
        return Map.of(
                "issuer", issuer(),
                "subject_types_supported", Set.of("public"),
                "authorization_endpoint", issuer() + "/authorize",
                "token_endpoint", issuer() + "/token",
                "userinfo_endpoint", issuer() + "/userinfo",
                "jwks_uri", issuer() + "/keys");
    }

    /** The code of a login is its nonce. As OAuth demands, a request must not have a parameter twice. */
    private static void authorize(HttpExchange exchange) throws IOException {
        String request = exchange.getRequestURI().getRawQuery();
        boolean isValid = URLUtils.parseParameters(request).values().stream().allMatch(values -> values.size() == 1);
        String back = "%s?%s&state=%s"
                .formatted(
                        parameter(request, "redirect_uri"),
                        isValid ? "code=" + parameter(request, "nonce") : "error=invalid_request",
                        UriUtils.encode(parameter(request, "state"), UTF_8));
        exchange.getResponseHeaders().add("Location", back);
        exchange.sendResponseHeaders(302, -1);
        exchange.close();
    }

    private static String parameter(String encoded, String name) {
        return MultivaluedMapUtils.getFirstValue(URLUtils.parseParameters(encoded), name);
    }

    private static void answer(HttpExchange exchange, Map<String, Object> body) {
        byte[] text = new JsonMapper().writeValueAsBytes(body);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        try (exchange) {
            exchange.sendResponseHeaders(200, text.length);
            exchange.getResponseBody().write(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
