package dev.dispatch.center.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.authentication.event.AuthenticationFailureBadCredentialsEvent;
import org.springframework.security.web.authentication.WebAuthenticationDetails;

class LoginThrottleTests {
    private final LoginThrottle throttle =
            new LoginThrottle(new SimpleMeterRegistry(), new BearerTokens(null, null, List.of(), "roles", false));

    @Test
    void guessesOfAllAddressesCountEvenWithATokenBesideTheForm() throws ServletException, IOException {
        for (int i = 0; i < 500; i++) {
            var guess = new UsernamePasswordAuthenticationToken("dispatcher", "guess");
            guess.setDetails(new WebAuthenticationDetails("10.0.%d.%d".formatted(i / 250, i % 250), null));
            throttle.count(new AuthenticationFailureBadCredentialsEvent(guess, new BadCredentialsException("wrong")));
        }
        MockHttpServletRequest login = new MockHttpServletRequest("POST", "/login");
        login.setServletPath("/login");
        login.setRemoteAddr("10.1.0.0");
        login.addHeader("Authorization", "Bearer anything");
        MockHttpServletResponse answer = new MockHttpServletResponse();

        throttle.doFilter(login, answer, new MockFilterChain());

        assertThat(answer.getStatus()).isEqualTo(429);
    }
}
