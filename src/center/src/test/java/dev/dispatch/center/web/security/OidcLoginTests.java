package dev.dispatch.center.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dispatch.center.DispatchApplication;
import dev.dispatch.center.web.Cookies;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.settings.StartRefusedException;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.context.TestPropertySource;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Logins by an identity provider. */
@TestPropertySource(properties = LoginCenterTest.OPEN_READING)
class OidcLoginTests extends LoginCenterTest {
    private static final String LINK = "/oauth2/authorization/castle";
    private static final String WITH_USERNAME = "/oauth2/authorization/tower";
    private static final String WITH_OWN_PROMPT = "/oauth2/authorization/moat";
    private static final String PROMPT = "prompt=login";

    @BeforeEach
    @AfterEach
    void reset() {
        provider.userInfo = Map.of();
        provider.user = "alice";
        provider.audience = IdentityProvider.CLIENT;
        provider.claims = Map.of("realm", Map.of("roles", List.of("other", "dispatcher")));
    }

    @Test
    void dispatcherLogsInAndReturnsToThePage() {
        assertThat(visitor.page("/login?to=/?search=x").body())
                .contains("Log in with <bdi>The Castle</bdi>", LINK + "?to=/?search%3Dx");

        HttpResponse<String> loggedIn = logInAtProvider("?to=/?search%3Dx");

        assertThat(loggedIn.statusCode()).isEqualTo(303);
        assertThat(location(loggedIn)).isEqualTo("/?search=x");
        assertThat(visitor.page("/").body())
                .contains("Logged in as alice (castle).", "<span>alice (castle)</span>")
                .doesNotContain("class=\"guest");
        visitor.form("/heroes", Map.of("name", "Made By Alice"));
        assertThat(visitor.get("/api/heroes/Made%20By%20Alice").statusCode()).isEqualTo(200);
        awaitAudited("ENLISTED", "alice (castle)", "Made By Alice");

        // a failed login keeps the old one
        visitor.get("/login/oauth2/code/castle?code=1&state=1");
        assertThat(visitor.page("/").body()).contains("alice (castle)");

        // a role that is taken away counts until the next login
        provider.claims = Map.of("realm", Map.of("roles", "viewer"));
        logInAtProvider("");
        assertThat(visitor.page("/").body()).contains("class=\"guest viewer\"");
    }

    @Test
    void viewerMayOnlyLook() {
        provider.claims = Map.of("realm", Map.of("roles", "viewer"));
        logInAtProvider("");

        assertThat(visitor.page("/").body()).contains("alice (castle)", "class=\"guest viewer\"");
        HttpResponse<String> refused = visitor.form("/heroes", Map.of("name", "Made By A Viewer"));

        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("alice (castle) may not do this; it needs the role dispatcher");
        assertThat(visitor.get("/api/heroes/Made%20By%20A%20Viewer").statusCode())
                .isEqualTo(404);
        awaitAudited("REFUSED", "alice (castle)", "POST /heroes, status 403");
        assertThat(visitor.get("/actuator/auditevents").statusCode()).isEqualTo(200);
        assertThat(visitor.get("/actuator/metrics").statusCode()).isEqualTo(200);
        assertThat(visitor.get("/actuator/health").body()).contains("Gotham");
        assertThat(visitor.json("POST", "/api/heroes", "{}").statusCode()).isEqualTo(401);
    }

    @Test
    void userWithoutRoleIsNotLoggedIn() {
        provider.claims = Map.of("roles", List.of("dispatcher"));

        HttpResponse<String> refused = logInAtProvider("");

        assertThat(visitor.page(location(refused)).body()).contains("You have no role here.");
        assertThat(visitor.page("/").body()).contains("href=\"/login\"");
        awaitAudited("LOGIN_FAILED", "alice (castle)", "at an identity provider: the claim realm.roles has no role");
    }

    @Test
    void providerAsksForTheAccountAfterALogoutUntilTheNextLogin() {
        logInAtProvider("");
        assertThat(location(visitor.get(LINK))).doesNotContain(PROMPT);

        visitor.page("/");
        visitor.form("/logout", Map.of());

        assertThat(location(visitor.get(LINK))).contains(PROMPT);
        assertThat(location(visitor.get(LINK))).as("after an unfinished login").contains(PROMPT);
        logInAtProvider("");
        assertThat(location(visitor.get(LINK))).doesNotContain(PROMPT);
    }

    @Test
    void userLogsInAgainAtAProviderWhoseUriHasAPrompt() {
        visitor.get(askProvider(WITH_OWN_PROMPT));
        visitor.page("/");
        visitor.form("/logout", Map.of());

        assertThat(location(visitor.get(WITH_OWN_PROMPT))).contains(PROMPT);
        assertThat(location(visitor.get(askProvider(WITH_OWN_PROMPT)))).isEqualTo("/");

        assertThat(visitor.page("/").body()).contains("alice (moat)");
        assertThat(location(visitor.get(WITH_OWN_PROMPT))).contains("prompt=consent");
    }

    @ParameterizedTest
    @CsvSource({"invalid_request, false", "temporarily_unavailable, true"})
    void providerThatRefusesThePromptGetsTheNextLoginWithoutIt(String error, boolean asks) {
        logInAtProvider("");
        visitor.page("/");
        visitor.form("/logout", Map.of());

        visitor.get(askProvider(LINK).replaceFirst("code=[^&]*", "error=" + error));

        assertThat(location(visitor.get(LINK)).contains(PROMPT)).isEqualTo(asks);
    }

    @Test
    void forgedRefusalOfThePromptChangesNothing() {
        logInAtProvider("");
        visitor.page("/");
        visitor.form("/logout", Map.of());

        visitor.get("/login/oauth2/code/castle?error=invalid_request&state=1");
        visitor.get("/login/oauth2/code/castle");

        assertThat(location(visitor.get(LINK))).contains(PROMPT);
    }

    @Test
    void providerAsksForTheAccountAfterALoginWithoutRole() {
        provider.claims = Map.of();

        logInAtProvider("");

        assertThat(location(visitor.get(LINK))).contains(PROMPT);
    }

    @ParameterizedTest
    @CsvSource({"access_denied, true", "temporarily_unavailable, false"})
    void providerAsksForTheAccountAfterItHasRefusedOne(String error, boolean asks) {
        String answer = askProvider(LINK).replaceFirst("code=[^&]*", "error=" + error);

        assertThat(location(visitor.get(answer))).startsWith("/login?problem=PROVIDER");

        assertThat(location(visitor.get(LINK)).contains(PROMPT)).isEqualTo(asks);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nameComesFromTheIdTokenOrFromTheUserInfo(boolean isInIdToken) {
        Map<String, Object> name = Map.of("preferred_username", "Alice Liddell");
        Map<String, Object> role = provider.claims;
        provider.claims = isInIdToken ? name : role;
        provider.userInfo = isInIdToken ? role : name;

        visitor.get(askProvider(WITH_USERNAME));

        assertThat(visitor.page("/").body()).contains("Logged in as Alice Liddell (tower).");
    }

    @Test
    void userWithoutNameIsNotLoggedIn() {
        assertThat(location(visitor.get(askProvider(WITH_USERNAME)))).startsWith("/login?problem=PROVIDER");
        assertThat(location(visitor.get(WITH_USERNAME))).contains(PROMPT);
    }

    @Test
    void userInfoOfAnotherUserIsRefused() {
        provider.userInfo = Map.of("sub", "bob");

        assertThat(location(logInAtProvider(""))).startsWith("/login?problem=PROVIDER");
    }

    /** Several tabs can log in at once; those that nobody finishes are forgotten. */
    @Test
    void browserRemembersItsLatestLogins() {
        String first = askProvider(LINK);
        String second = askProvider(LINK + "?to=/?search%3D2");
        for (int i = 0; i < 3; i++) {
            askProvider(LINK);
        }
        String last = askProvider(LINK + "?to=/?search%3D6");

        assertThat(location(visitor.get(first))).startsWith("/login?problem=NO_COOKIE");
        assertThat(location(visitor.get(second))).isEqualTo("/?search=2");
        assertThat(location(visitor.get(last))).isEqualTo("/?search=6");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 499})
    void cookiesOfUnfinishedLoginsFitIntoAHeaderOfNginx(int lengthOfPage) {
        String link = LINK + "?to=/" + "x".repeat(lengthOfPage);
        Map<String, String> cookies = new HashMap<>();
        for (int login = 0; login < 10; login++) {
            for (String header : visitor.get(link).headers().allValues("Set-Cookie")) {
                HttpCookie cookie = HttpCookie.parse(header).get(0);
                cookies.put(cookie.getName(), cookie.hasExpired() ? "" : header.replaceAll(";.*", "; "));
            }
            // nginx allows 8 KB, and the browser has other cookies too
            assertThat(String.join("", cookies.values())).hasSizeLessThan(6_500);
        }
        String first = askProvider(link);
        String second = askProvider(link);

        assertThat(List.of(first, second))
                .allSatisfy(tab -> assertThat(location(visitor.get(tab))).matches("/x*"));
    }

    @Test
    void answerOfProviderCountsOnlyWithTheCookieOfItsRequest() {
        HttpResponse<String> redirect = visitor.get(LINK + "?to=/" + "x".repeat(499));
        String cookie = redirect.headers().allValues("Set-Cookie").stream()
                .filter(each -> each.startsWith("login-tests-provider-"))
                .map(each -> each.replaceAll(";.*", ""))
                .findFirst()
                .orElseThrow();
        assertThat(cookie).hasSizeLessThan(2000); // nginx allows 4 KB for all headers of a response
        int end = cookie.length() - 10; // in the signature
        String changed = cookie.substring(0, end) + (cookie.charAt(end) == 'M' ? 'N' : 'M') + cookie.substring(end + 1);
        String answer = answerOfProvider(redirect);
        Visitor other = new Visitor(port);

        for (String wrong : List.of("x=y", cookie.replaceAll("=.*", "=e30.00"), changed)) {
            HttpResponse<String> refused = other.get(answer, "Cookie", wrong, "Accept", "text/html");
            assertThat(location(refused)).startsWith("/login?problem=NO_COOKIE");
            assertThat(other.page(location(refused)).body()).contains("allow cookies for this site");
        }
        assertThat(location(other.get(answer, "Cookie", cookie))).startsWith("/xxx");
    }

    /** Such as one with another version of Spring Security. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{\"@class\": \"org.springframework.security.oauth2.core.endpoint.OAuth2AuthorizationRequest\"}"
            })
    void cookieOfOtherVersionMeansToLogInAgain(String json, @Autowired Cookies cookies) {
        assertThat(finishLogin(json, cookies)).startsWith("/login?problem=NO_COOKIE");
    }

    /** Returns the page to which the answer of the provider leads, if the cookie of the login has this text. */
    private String finishLogin(String json, Cookies cookies) {
        MockHttpServletResponse response = new MockHttpServletResponse();
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest(), response));
        cookies.sendSigned("provider-1", json, Duration.ofMinutes(1));
        RequestContextHolder.resetRequestAttributes();
        String cookie = String.valueOf(response.getHeader("Set-Cookie")).replaceAll(";.*", "");

        String answer = "/login/oauth2/code/castle?code=1&state=1";
        return location(visitor.get(answer, "Cookie", cookie, "Accept", "text/html"));
    }

    @Test
    void providerThatDoesNotAnswerIsReportedAndDisturbsNoOther() {
        String asked = location(visitor.get("/oauth2/authorization/ruin"));
        String state = asked.replaceAll(".*[?&]state=([^&]*).*", "$1");

        assertThat(location(visitor.get("/login/oauth2/code/ruin?code=1&state=" + state)))
                .startsWith("/login?problem=PROVIDER");
        assertThat(location(visitor.get("/oauth2/authorization/gone"))).startsWith("/login?problem=PROVIDER");
        awaitAudited("LOGIN_FAILED", "nobody", "at an identity provider");
        assertThat(location(logInAtProvider(""))).isEqualTo("/");
    }

    @Test
    void programsUseBearerTokens() {
        assertThat(post(provider).statusCode()).isEqualTo(201);
        assertThat(call("GET", "/actuator/metrics", "", "Bearer " + provider.token(""))
                        .statusCode())
                .isEqualTo(200);
        provider.claims = Map.of();
        assertThat(call("GET", "/actuator/health", "", "Bearer " + provider.token(""))
                        .body())
                .doesNotContain("Gotham");
        assertThat(call("GET", "/actuator/metrics", "", "Bearer " + provider.token(""))
                        .statusCode())
                .isEqualTo(403);
        HttpResponse<String> withoutRole = post(provider);
        assertThat(withoutRole.statusCode()).isEqualTo(403);
        assertThat(withoutRole.body()).contains("alice (token) may not do this");

        try (IdentityProvider other = new IdentityProvider()) {
            other.claims = Map.of("realm", Map.of("roles", "dispatcher"));
            provider.claims = other.claims;
            provider.audience = "another program";
            assertThat(post(provider).statusCode()).isEqualTo(401);
            HttpResponse<String> foreign = post(other);
            assertThat(foreign.statusCode()).isEqualTo(401);
            assertThat(foreign.body()).contains("\"status\":401");
        }
    }

    @Test
    void auditTrailSaysWhyATokenIsRefused() {
        provider.audience = "account";
        HttpResponse<String> refused = post(provider);

        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.headers().firstValue("WWW-Authenticate"))
                .hasValue("Bearer realm=\"Dispatch\", error=\"invalid_token\"");
        assertThat(Visitor.json(refused).path("detail").asString())
                .isEqualTo("The bearer token is not valid. The audit trail has the reason.");
        String entry = "POST /api/heroes, status 401: ";
        awaitAudited(
                "REFUSED",
                "nobody",
                entry + "the audience of the token is [account], but must include one of [dispatch]");

        provider.audience = IdentityProvider.CLIENT;
        provider.claims = Map.of("iss", "https://other.example");
        post(provider);
        awaitAudited(
                "REFUSED", "nobody", entry + "An error occurred while attempting to decode the Jwt: The iss claim");
    }

    private HttpResponse<String> post(IdentityProvider issuer) {
        return call("POST", "/api/heroes", "{}", "Bearer " + issuer.token(""));
    }

    @Test
    void providerWithoutPasswordIsRefused() {
        assertThatThrownBy(() -> new SpringApplicationBuilder(DispatchApplication.class)
                        .run(
                                "--dispatch.store.type=none",
                                "--dispatch.cluster.name=provider-tests",
                                "--spring.security.oauth2.resourceserver.jwt.issuer-uri=" + provider.issuer()))
                .hasRootCauseInstanceOf(StartRefusedException.class)
                .rootCause()
                .hasMessageContaining("DISPATCH_PASSWORD");
    }

    private HttpResponse<String> logInAtProvider(String query) {
        visitor.page("/login");
        return visitor.get(askProvider(LINK + query), "Accept", "text/html");
    }

    /** Follows the link to the provider, and returns the path to which the provider sends the browser back. */
    private String askProvider(String link) {
        return answerOfProvider(visitor.get(link));
    }

    private static String answerOfProvider(HttpResponse<String> redirect) {
        URI atProvider = URI.create(location(redirect));
        URI back = URI.create(location(
                new Visitor(atProvider.getPort()).get(atProvider.getRawPath() + "?" + atProvider.getRawQuery())));
        return back.getRawPath() + "?" + back.getRawQuery();
    }
}
