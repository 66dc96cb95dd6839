package dev.dispatch.engine.console;

import static org.springframework.http.HttpStatus.NOT_FOUND;

import dev.dispatch.engine.shard.query.Paging;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads requests and writes answers without the application's message converters and error pages. */
final class Http {
    static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final String CONTENT_POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; "
            + "img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'self'";

    record Problem(String title, int status, String detail, String instance) {}

    /** The place of a page in its list. The fields are those of Spring Data. */
    record PageMetadata(int size, int number, long totalElements, long totalPages) {
        static PageMetadata of(Paging page, long total) {
            return new PageMetadata(page.size(), page.number(), total, (total + page.size() - 1) / page.size());
        }
    }

    private Http() {}

    /**
     * The parameters of the query string. Rejects unknown and repeated ones, because ignoring a mistyped one could
     * terminate the wrong workers.
     */
    static Map<String, String> parameters(ServerRequest request, String... known) {
        String allowed = known.length == 0 ? "none are allowed here" : "allowed: " + String.join(", ", known);
        Map<String, String> parameters = new HashMap<>();
        // Not the parameters of the request: containers drop a malformed one, or answer with an error page
        for (String pair :
                StringUtils.tokenizeToStringArray(request.servletRequest().getQueryString(), "&")) {
            String[] parts = pair.split("=", 2);
            String name = URLDecoder.decode(parts[0], StandardCharsets.UTF_8);
            Assert.isTrue(List.of(known).contains(name), "Unknown parameter '" + name + "'; " + allowed);
            String before =
                    parameters.put(name, parts.length == 1 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
            Assert.isNull(before, "Parameter '" + name + "' must be given only once");
        }
        return parameters;
    }

    static int number(Map<String, String> parameters, String name, int ifMissing) {
        String value = parameters.get(name);
        try {
            return value == null ? ifMissing : Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " must be a whole number, not '" + value + "'", e);
        }
    }

    static JsonNode body(ServerRequest request, long maxBytes) throws IOException {
        // Other sites cannot send JSON without a CORS preflight
        if (!RequestPredicates.contentType(MediaType.APPLICATION_JSON).test(request)) {
            throw new ResponseStatusException(
                    HttpStatus.UNSUPPORTED_MEDIA_TYPE, "Set the Content-Type to application/json.");
        }
        byte[] body = request.servletRequest().getInputStream().readNBytes((int) maxBytes + 1);
        if (body.length > maxBytes) {
            throw new ResponseStatusException(HttpStatus.CONTENT_TOO_LARGE, "The body is too large");
        }
        try {
            return Http.JSON.readTree(body);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("The body is not valid JSON, or repeats a field", e);
        }
    }

    /** How the API spells a constant, such as {@code gave-up}. */
    static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static ServerResponse noRoute(ServerRequest request) {
        return problem(request, NOT_FOUND, "There is no " + request.method() + " at this address. Check the URL.");
    }

    static ServerResponse problem(ServerRequest request, HttpStatus status, @Nullable String detail) {
        Problem problem = new Problem(
                status.getReasonPhrase(),
                status.value(),
                String.valueOf(detail),
                request.requestPath().value());
        return answer(status, MediaType.APPLICATION_PROBLEM_JSON, JSON.writeValueAsBytes(problem));
    }

    static ServerResponse json(Object body) {
        return answer(HttpStatus.OK, MediaType.APPLICATION_JSON, JSON.writeValueAsBytes(body));
    }

    static ServerResponse answer(HttpStatus status, MediaType type, byte[] body) {
        ServerResponse.BodyBuilder answer = ServerResponse.status(status)
                .contentType(type)
                .header("Cache-Control", "no-store")
                .header("X-Frame-Options", "SAMEORIGIN")
                .header("X-Content-Type-Options", "nosniff")
                .header("Content-Security-Policy", CONTENT_POLICY);
        if (status == HttpStatus.SERVICE_UNAVAILABLE) {
            answer.header("Retry-After", "1");
        }
        return answer.build((request, response) -> {
            response.getOutputStream().write(body);
            return null;
        });
    }

    /** Reads the guard {@code until} of an action, in epoch milliseconds. Without it, there is no limit. */
    static long until(@Nullable String text) {
        if (text == null) {
            return Long.MAX_VALUE;
        }
        try {
            return Instant.parse(text).toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "until must be a time such as 2030-01-31T12:00:00Z, not '" + text + "'", e);
        }
    }
}
