package dev.dispatch.center.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.dispatch.center.web.Cookies;
import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest;

class LoginPromptTests {
    @ParameterizedTest
    @CsvSource({
        "tenant=a%20b,                   tenant=a%20b&prompt=login",
        "prompt=consent&tenant=a%26b,    tenant=a%26b&prompt=login",
        "prompt=select_account,          prompt=login",
        "prompt=none,                    prompt=login",
        "prompt=,                        prompt=login",
        "prompt,                         prompt=login",
        "prompt=login,                   prompt=login",
        "prompt=login%20consent,         prompt=login%20consent",
        "prompt=consent+login,           prompt=consent+login",
        "no_prompt=login,                no_prompt=login&prompt=login"
    })
    void requestHasOnePromptAndTheOtherParametersOfTheProvider(String own, String sent) {
        Cookies cookies = mock();
        when(cookies.read("prompt")).thenReturn("login");
        OAuth2AuthorizationRequest.Builder request = OAuth2AuthorizationRequest.authorizationCode()
                .authorizationUri("https://login.example/authorize?" + own)
                .clientId("dispatch")
                .state("a=");

        new LoginPrompt(cookies).addTo(request);

        String query = URI.create(request.build().getAuthorizationRequestUri()).getRawQuery();
        assertThat(query.split("&", -1))
                .containsExactlyInAnyOrder((sent + "&response_type=code&client_id=dispatch&state=a%3D").split("&", -1));
    }
}
