package dev.dispatch.center.web.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.NeedsBrowser;
import dev.dispatch.testing.Nginx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;
import org.springframework.test.context.TestPropertySource;

/** A center behind a real nginx, with the recipe of docs/center/security.md and with mistakes in it. */
@EnabledIf(value = "dev.dispatch.testing.Nginx#isInstalled", disabledReason = "Needs nginx, such as Debian's package")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestPropertySource(properties = LoginCenterTest.OPEN_READING)
class ProxyTests extends LoginCenterTest {
    private static final Pattern RECIPE = Pattern.compile("(?s)```nginx\n(.*?)```");

    /** The ways in which nginx is configured. */
    enum Variant {
        TLS("", ""),
        PLAIN("ssl", ""),
        /** Sends the name of the upstream as Host. */
        WITHOUT_HOST("header Host", ""),
        WITHOUT_ORIGIN("", "proxy_set_header Origin '';"),
        WITHOUT_UPGRADE("ssl_|header (Upgrade|Connection)", ""),
        UNTRUSTED("", "proxy_bind 127.0.0.9;"),
        UNTRUSTED_WITHOUT_HOST("header Host", "proxy_set_header Host 127.0.0.1; proxy_bind 127.0.0.9;"),
        WITH_PREFIX("Prefix", "proxy_set_header X-Forwarded-Prefix /dispatch;");

        /** A regular expression for parts of lines; empty for none. */
        private final String removed;

        private final String added;

        Variant(String removed, String added) {
            this.removed = removed;
            this.added = added;
        }

        private boolean isPlain() {
            return this == PLAIN || this == WITHOUT_UPGRADE;
        }

        /** Applies this variant to the recipe. */
        private String of(String recipe, int center) {
            String name = "centers" + ordinal();
            String text = recipe.replaceAll("127\\.0\\.0\\.1:\\d+", "127.0.0.1:" + center)
                    .replaceFirst("listen 443", "listen PORT")
                    .replace("upstream centers", "upstream " + name)
                    .replace("http://centers", "http://" + name)
                    .replace("connection_upgrade", "connection_upgrade" + ordinal());
            return text.lines()
                    .map(line -> isPlain() ? line.replace(" ssl;", ";") : line)
                    .filter(line -> removed.isEmpty()
                            || !Pattern.compile(removed).matcher(line).find())
                    .map(line -> line.contains("proxy_pass") ? line + added : line)
                    .collect(Collectors.joining("\n", "", "\n"));
        }
    }

    private final Logger log = (Logger) LoggerFactory.getLogger(HostAndOriginFilter.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

    @AutoClose
    private Nginx nginx;

    @BeforeAll
    void startNginx() throws IOException, InterruptedException {
        warnings.start();
        log.addAppender(warnings);
        Matcher recipe = RECIPE.matcher(Files.readString(Path.of("docs/center/security.md")));
        assertThat(recipe.find()).isTrue();
        nginx = new Nginx(Arrays.stream(Variant.values())
                .map(variant -> variant.of(recipe.group(1), port))
                .toList());
    }

    @AfterAll
    void stopLogging() {
        log.detachAppender(warnings);
    }

    /** Each problem is logged once a minute at most, so in whichever test it occurs first. */
    private void assertLoggedOnce(String part) {
        assertThat(List.copyOf(warnings.list))
                .filteredOn(event -> event.getFormattedMessage().contains(part))
                .hasSizeBetween(1, 2)
                .allSatisfy(event -> assertThat(event.getFormattedMessage()).hasSizeLessThan(500));
    }

    @Test
    void everythingIsSecureBehindTls() throws Exception {
        visitor = visitor(Variant.TLS);
        HttpHeaders page = visitor.page("/").headers();
        HttpResponse<String> loggedIn = logIn("/");

        assertThat(page.allValues("Set-Cookie"))
                .singleElement()
                .asString()
                .startsWith("__Host-login-tests-csrf-")
                .contains("; Secure");
        assertThat(page.firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy)
                        .contains(
                                "connect-src 'self' https://localhost:*;", "form-action 'self' https://localhost:*;"));
        assertThat(page.firstValue("Strict-Transport-Security")).isEmpty();
        assertThat(loggedIn.headers().allValues("Set-Cookie"))
                .filteredOn(cookie -> cookie.contains("-login="))
                .singleElement()
                .asString()
                .contains("; Secure");
        assertThat(location(visitor.get("/swagger-ui.html"))).isEqualTo("/swagger-ui/index.html");
        assertThat(visitor.read("/v3/api-docs").at("/servers/0/url").asString()).isEqualTo(visitor.origin());
        visitor.form("/logout", Map.of());
        assertThat(visitor.get("/login", "Accept", "text/html", "Referer", visitor.origin() + "/?search=x")
                        .body())
                .contains("value=\"/?search=x\"");
    }

    @ParameterizedTest
    @EnumSource(names = {"TLS", "PLAIN", "WITHOUT_ORIGIN", "UNTRUSTED"})
    void formsApiAndLiveUpdatesWork(Variant variant) throws Exception {
        visitor = visitor(variant);
        logIn("/");
        visitor.page("/");
        String name = "a/b " + UUID.randomUUID();

        assertThat(visitor.fields("/heroes", "name=" + name.replace("/", "%2F").replace(" ", "%20"))
                        .statusCode())
                .isEqualTo(303);
        assertThat(visitor.page("/").body()).contains("href=\"/heroes/?name=a%2Fb%20");
        String[] headers = {
            "Content-Type", "application/json", "Authorization", WITH_PASSWORD, "Origin", visitor.origin()
        };
        HttpResponse<String> created = visitor.send("POST", "/api/heroes", "{}", headers);
        assertThat(created.statusCode()).isEqualTo(201);
        assertThat(visitor.get(location(created)).statusCode()).isEqualTo(200);
        assertThat(connect(variant)).startsWith("CONNECTED");
        if (variant == Variant.UNTRUSTED) {
            assertThat(visitor(variant).page("/").headers().allValues("Set-Cookie"))
                    .isNotEmpty()
                    .allSatisfy(cookie -> assertThat(cookie).doesNotContain("Secure"));
            assertLoggedOnce("ignoring X-Forwarded-* headers of a client that is not one of DISPATCH_TRUSTED_PROXIES");
        }
    }

    @Test
    void addressOfClientCounts() throws IOException {
        int plain = nginx.port(Variant.PLAIN.ordinal());
        try (Socket socket = new Socket("127.0.0.1", plain, InetAddress.getByName("127.0.0.78"), 0)) {
            socket.getOutputStream()
                    .write("POST /api/heroes HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 401");
        }
        await().until(() -> audited("REFUSED").stream()
                .anyMatch(entry -> entry.at("/data/address").asString().equals("127.0.0.78")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WITHOUT_HOST           | 421 | DISPATCH_ALLOWED_HOSTS or use localhost. Behind a proxy: it must pass the header Host on
            WITH_PREFIX            | 400 | a proxy must serve Dispatch at the root of a host, not below a path as in the header X-Forwarded-Prefix
            UNTRUSTED_WITHOUT_HOST | 403 | a page of another origin; send it from a page of this center. Behind a proxy: it must pass the header Host on
            """)
    void mistakeOfProxyIsNamedInAnswerAndLog(Variant variant, int status, String mistake) throws Exception {
        visitor = visitor(variant);
        visitor.get("/", "Origin", "x".repeat(500)); // is cut in the log
        for (int i = 0; i < 3; i++) {
            visitor.page("/");
            HttpResponse<String> refused = visitor.fields("/heroes", "name=Nobody");
            assertThat(refused.statusCode()).isEqualTo(status);
            assertThat(refused.body()).contains(mistake);
        }
        assertLoggedOnce(mistake);
        assertThat(connect(variant)).isEqualTo(String.valueOf(status));
    }

    /** The browser still says that a page of another site has sent the request. */
    @Test
    void requestFromOtherSiteIsRefusedEvenWithoutOrigin() throws Exception {
        HttpResponse<String> refused = visitor(Variant.WITHOUT_ORIGIN)
                .send("POST", "/actuator/shutdown", "", "Authorization", WITH_PASSWORD, "Sec-Fetch-Site", "cross-site");

        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("has no header Origin; the proxy must pass it on");
    }

    /** A page of a rebound name reaches the center from the address of a trusted proxy, and can send such headers. */
    @Test
    void forwardedHostDoesNotCount() {
        assertThat(visitor.raw(
                        "GET / HTTP/1.1", "Host: evil.example", "X-Forwarded-Host: localhost", "Connection: close"))
                .startsWith("HTTP/1.1 421");
    }

    @Test
    @NeedsBrowser
    void pageSaysThatProxyBlocksLiveUpdates() throws Exception {
        assertThat(connect(Variant.WITHOUT_UPGRADE)).isEqualTo("400");
        assertLoggedOnce("came without the header Upgrade");
        try (Browser browser = Browser.open(nginx.port(Variant.WITHOUT_UPGRADE.ordinal()))) {
            browser.visit("/nowhere"); // other pages have a link to the center itself, and connect there

            browser.awaitText("#connection", "Live updates are blocked, probably by a proxy");
        }
    }

    private Visitor visitor(Variant variant) {
        int at = nginx.port(variant.ordinal());
        return variant.isPlain() ? new Visitor(at) : Visitor.overTls(at, nginx.certificates());
    }

    /** Opens a WebSocket as a page does, and returns the answer to CONNECT, or why there is no connection. */
    private String connect(Variant variant) throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        String origin = visitor(variant).origin();
        HttpClient http =
                HttpClient.newBuilder().sslContext(nginx.certificates()).build();
        try {
            http.newWebSocketBuilder()
                    .subprotocols("v12.stomp")
                    .header("Origin", origin)
                    .header("Sec-Fetch-Site", "same-origin")
                    .buildAsync(URI.create(origin.replaceFirst("http", "ws") + "/ws"), new WebSocket.Listener() {
                        @Override
                        public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
                            answer.complete(data.toString());
                            socket.abort();
                            return CompletableFuture.completedStage(null);
                        }
                    })
                    .get(30, TimeUnit.SECONDS)
                    .sendText("CONNECT\naccept-version:1.2\nhost:localhost\n\n\0", true)
                    .get(30, TimeUnit.SECONDS);
            return answer.get(30, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            return String.valueOf(
                    e.getCause() instanceof WebSocketHandshakeException refused
                            ? refused.getResponse().statusCode()
                            : e);
        }
    }
}
