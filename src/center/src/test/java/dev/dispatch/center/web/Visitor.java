package dev.dispatch.center.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.CookieManager;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Scope;
import org.springframework.web.util.UriUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An HTTP client like a browser without JavaScript: keeps cookies and sends forms with the CSRF token of its last page.
 */
@Scope("prototype")
public class Visitor {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern TOKEN = Pattern.compile("name=\"_csrf\" value=\"([^\"]+)\"");

    private final HttpClient http;
    private final String origin;
    private String token = "";

    @Autowired
    public Visitor(@LocalServerPort int port) {
        this(HttpClient.newBuilder().cookieHandler(new CookieManager()).build(), "http://localhost:" + port);
    }

    private Visitor(HttpClient http, String origin) {
        this.http = http;
        this.origin = origin;
    }

    /** Returns a client of a server that has one of these certificates. */
    public static Visitor overTls(int port, SSLContext certificates) {
        HttpClient http = HttpClient.newBuilder()
                .cookieHandler(new CookieManager())
                .sslContext(certificates)
                .build();
        return new Visitor(http, "https://localhost:" + port);
    }

    /** Returns a client of another address with the same cookies. */
    public Visitor at(String otherOrigin) {
        return new Visitor(http, otherOrigin);
    }

    public String origin() {
        return origin;
    }

    public HttpResponse<String> page(String path) {
        HttpResponse<String> page = send("GET", path, "", "Accept", "text/html");
        Matcher matcher = TOKEN.matcher(page.body());
        token = matcher.find() ? matcher.group(1) : "";
        return page;
    }

    public HttpResponse<String> form(String path, Map<String, String> fields) {
        return fields(
                path,
                fields.entrySet().stream()
                        .map(field -> field.getKey() + "=" + UriUtils.encode(field.getValue(), UTF_8))
                        .collect(Collectors.joining("&")));
    }

    /** Sends a form with repeated fields. */
    public HttpResponse<String> fields(String path, String encoded) {
        String body = "_csrf=" + token + "&" + encoded;
        String type = "application/x-www-form-urlencoded";
        return send("POST", path, body, "Content-Type", type, "Accept", "text/html", "Origin", origin());
    }

    /** Logs in, opens the page, and returns a copy of the login's cookie for a header {@code Cookie}. */
    public String logIn(String password) {
        page("/login");
        HttpResponse<String> answer = form("/login", Map.of("username", "dispatcher", "password", password));
        page("/");
        return answer.headers().allValues("Set-Cookie").stream()
                .filter(cookie -> cookie.contains("-login="))
                .map(cookie -> cookie.substring(0, cookie.indexOf(';')))
                .findFirst()
                .orElseThrow();
    }

    /** Creates a hero by the API. */
    public HttpResponse<String> create(String name) {
        return json("POST", "/api/heroes", JSON.writeValueAsString(Map.of("name", name)));
    }

    public HttpResponse<String> json(String method, String path, String body) {
        return send(method, path, body, "Content-Type", "application/json");
    }

    /** Returns the JSON at a path. */
    public JsonNode read(String path) {
        return json(get(path));
    }

    public HttpResponse<String> get(String path, String... headers) {
        return send("GET", path, "", headers);
    }

    public HttpResponse<String> send(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(origin + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Sends a request that an HTTP client would refuse to send, and reads until the server closes the connection. */
    public String raw(String... lines) {
        return raw(line -> true, lines);
    }

    /** Sends a raw request and returns the status line and the headers; the connection may stay open. */
    public String rawHead(String... lines) {
        return raw(line -> !line.isEmpty(), lines);
    }

    private String raw(Predicate<String> wanted, String... lines) {
        try (Socket socket = new Socket("localhost", URI.create(origin).getPort());
                BufferedReader answer = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))) {
            socket.getOutputStream().write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(UTF_8));
            return answer.lines().takeWhile(wanted).collect(Collectors.joining("\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the CSRF token of the last page. */
    public String token() {
        return token;
    }

    public static JsonNode json(HttpResponse<String> response) {
        return JSON.readTree(response.body());
    }
}
