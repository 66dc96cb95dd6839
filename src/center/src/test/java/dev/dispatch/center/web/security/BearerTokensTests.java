package dev.dispatch.center.web.security;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.dispatch.testing.FreePorts;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtDecoders;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.security.oauth2.jwt.SupplierJwtDecoder;
import org.springframework.security.oauth2.server.resource.introspection.BadOpaqueTokenException;

class BearerTokensTests {
    /** The header {"alg":"RS256"}, no claims, and some signature. */
    private static final String TOKEN = "eyJhbGciOiJSUzI1NiJ9.e30.c2ln";

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusalSaysThatTheProviderIsDown(boolean isFoundByIssuer) {
        String down = "http://127.0.0.1:" + FreePorts.first();
        JwtDecoder decoder = isFoundByIssuer
                ? new SupplierJwtDecoder(() -> JwtDecoders.fromIssuerLocation(down))
                : NimbusJwtDecoder.withJwkSetUri(down).build();
        BearerTokens tokens = new BearerTokens(null, decoder, List.of("dispatch"), "roles", false);

        assertThatExceptionOfType(BadOpaqueTokenException.class)
                .isThrownBy(() -> tokens.introspect(TOKEN))
                .withMessageStartingWith("cannot get the keys of the identity provider: ")
                .withMessageContaining("ConnectException");
    }
}
