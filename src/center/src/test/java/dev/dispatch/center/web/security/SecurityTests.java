package dev.dispatch.center.web.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.engine.cluster.member.HostName;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.testing.Slow;
import dev.dispatch.testing.TestSettings;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.mock.web.MockHttpServletRequest;

@CenterTest
@Slow
record SecurityTests(Visitor visitor, @LocalServerPort int port) {
    @Test
    void formWithoutCsrfTokenIsRefused() {
        visitor.page("/");
        HttpResponse<String> response = visitor.send("POST", "/heroes?name=Forged", "", "Accept", "text/html");

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("This form has expired", "Gotham Dispatcher");
        assertThat(visitor.get("/api/heroes/Forged").statusCode()).isEqualTo(404);
    }

    @Test
    void withoutPasswordThereIsNoAuditTrail() {
        assertThat(visitor.page("/audit").statusCode()).isEqualTo(404);
        assertThat(visitor.page("/").body()).doesNotContain("Audit trail");
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /api/heroes, http://evil.example",
        "POST, /api/heroes, null",
        "POST, /api/heroes, http://localhost",
        "POST, /api/heroes, http://localhost:1",
        "DELETE, /api/heroes/x, http://evil.example",
        "POST, /%61pi/heroes, http://evil.example",
        "POST, /actuator/shutdown, http://evil.example",
    })
    void requestFromOtherOriginIsRefused(String method, String path, String origin) {
        HttpResponse<String> response =
                visitor.send(method, path, "", "Origin", origin, "Content-Type", "application/json");

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("another origin");
    }

    /** Such as a page of a center that this one no longer knows. */
    @Test
    void webSocketFromOtherPortNeedsCsrfToken() {
        HttpResponse<String> page = visitor.page("/");
        String cookie = page.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
        String token = visitor.token();
        String known = "/ws?_csrf=" + token;

        assertThat(handshake(known, "http://localhost:1", cookie)).startsWith("HTTP/1.1 101");
        assertThat(handshake(known, "http://evil.example", cookie)).startsWith("HTTP/1.1 403");
        assertThat(handshake(known, "null", cookie)).startsWith("HTTP/1.1 403");
        assertThat(handshake(known, "http://localhost:1", "x=y")).startsWith("HTTP/1.1 403");
        assertThat(handshake("/ws?_csrf=x", "http://localhost:1", cookie)).startsWith("HTTP/1.1 403");
        assertThat(handshake("/ws", "http://localhost:1", cookie)).startsWith("HTTP/1.1 403");

        // a page asks first whether the center answers
        assertThat(question(known, "http://localhost:1", cookie))
                .startsWith("HTTP/1.1 204")
                .contains("Access-Control-Allow-Origin: http://localhost:1", "Access-Control-Allow-Credentials: true");
        assertThat(question(known, "http://evil.example", cookie)).startsWith("HTTP/1.1 403");
        assertThat(question("/ws", "http://localhost:1", cookie)).startsWith("HTTP/1.1 403");
    }

    private String question(String path, String origin, String cookie) {
        return visitor.rawHead(
                "GET " + path + " HTTP/1.1",
                "Host: localhost",
                "Origin: " + origin,
                "Cookie: " + cookie,
                "Connection: close");
    }

    @Test
    void ownPageMayCallApi() {
        HttpResponse<String> response = visitor.send(
                "POST", "/api/heroes", "{}", "Origin", visitor.origin(), "Content-Type", "application/json");

        assertThat(response.statusCode()).isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"evil.example", "localhost.evil.example", "127.0.0.1.evil.example", "10.0.0.1.evil.example", ""})
    void foreignHostGets421(String host) {
        for (String path : new String[] {"/", "/api/heroes", "/ws", "/actuator/health", "/dispatch.css"}) {
            String response =
                    visitor.raw("GET " + path + " HTTP/1.1", "Host: " + host, "Accept: text/html", "Connection: close");
            assertThat(response)
                    .startsWith("HTTP/1.1 421")
                    .contains("DISPATCH_ALLOWED_HOSTS", "application/problem+json")
                    .doesNotContain("http://" + host + ":"); // in the content policy
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "LOCALHOST:80",
                "127.0.0.1:4900",
                "127.1.2.3",
                "[::1]:4900",
                "[0:0:0:0:0:0:0:1]",
                "10.0.0.1",
                "[fd00::2]"
            })
    void addressAndLoopbackNameAreAllowed(String host) {
        assertThat(visitor.raw("GET /api/centers HTTP/1.1", "Host: " + host, "Connection: close"))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void nameOfThisMachineIsAllowed() {
        String host = HostName.local().toUpperCase(Locale.ROOT);

        assertThat(visitor.raw("GET /api/centers HTTP/1.1", "Host: " + host, "Connection: close"))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void nameOfBindAddressIsAllowed() {
        AllowedHosts hosts = new AllowedHosts(
                TestSettings.of("dispatch.bind-address=dispatch.lan"),
                TestSettings.of(CenterProperties.class),
                mock(ClusterMember.class));
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.setServerName("Dispatch.lan");

        assertThat(hosts.allow(request)).isTrue();
    }

    @Test
    void pageHasSecurityHeaders() {
        HttpHeaders headers = visitor.page("/").headers();

        assertThat(headers.firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy.split("; "))
                        .containsExactlyInAnyOrder(
                                "default-src 'none'",
                                "script-src 'self'",
                                "style-src 'self' 'sha256-WAyOw4V+FqDc35lQPyRADLBWbuNK8ahvYEaQIYF1+Ps='",
                                "img-src 'self'",
                                "connect-src 'self' http://localhost:*",
                                "base-uri 'none'",
                                "form-action 'self' http://localhost:*",
                                "frame-ancestors 'none'"));
        assertThat(headers.firstValue("X-Content-Type-Options")).hasValue("nosniff");
        assertThat(headers.firstValue("X-Frame-Options")).hasValue("DENY");
        assertThat(headers.firstValue("Referrer-Policy")).hasValue("same-origin");
        assertThat(headers.firstValue("Cache-Control"))
                .hasValueSatisfying(cache -> assertThat(cache).contains("no-store"));
        assertThat(headers.allValues("Set-Cookie"))
                .singleElement() // there is no session
                .asString()
                .containsPattern("^[0-9a-f-]{36}-csrf-")
                .contains("HttpOnly", "SameSite=Lax");
    }

    @Test
    void compressionOfWebSocketFramesIsDeclined() {
        assertThat(handshake("/ws", "http://localhost", "x=y"))
                .startsWith("HTTP/1.1 101")
                .doesNotContainIgnoringCase("Sec-WebSocket-Extensions");
    }

    @Test
    void cookiesOfOtherProgramsOnTheHostDoNoHarm() {
        String[] page = {"GET / HTTP/1.1", "Host: localhost", "Accept: text/html", "Connection: close", "Cookie: other="
        };

        page[4] = "Cookie: other=" + "x".repeat(16 * 1024);
        assertThat(visitor.raw(page)).startsWith("HTTP/1.1 200");

        page[4] = "Cookie: other=" + "x".repeat(40 * 1024);
        assertThat(visitor.rawHead(page)).startsWith("HTTP/1.1 400");
    }

    @Test
    void pagesThatABrowserOpensAtOnceAllWork() {
        Visitor[] tabs = {new Visitor(port), new Visitor(port)};
        // the browser keeps the last of several cookies with the same name
        Map<String, String> kept = new HashMap<>();
        for (Visitor tab : tabs) {
            String cookie = tab.page("/").headers().firstValue("Set-Cookie").orElseThrow();
            kept.put(cookie.split("=", 2)[0], cookie.split(";", 2)[0]);
        }
        String cookies = String.join("; ", kept.values());

        for (Visitor tab : tabs) {
            assertThat(handshake("/ws?_csrf=" + tab.token(), "http://localhost:1", cookies))
                    .startsWith("HTTP/1.1 101");
            assertThat(new Visitor(port)
                            .send("POST", "/heroes?name=Tab&_csrf=" + tab.token(), "", "Cookie", cookies)
                            .statusCode())
                    .isEqualTo(303);
        }
    }

    private String handshake(String path, String origin, String cookie) {
        return visitor.rawHead(
                "GET " + path + " HTTP/1.1",
                "Host: localhost",
                "Origin: " + origin,
                "Cookie: " + cookie,
                "Connection: Upgrade, close",
                "Upgrade: websocket",
                "Sec-WebSocket-Version: 13",
                "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                "Sec-WebSocket-Extensions: permessage-deflate");
    }
}
