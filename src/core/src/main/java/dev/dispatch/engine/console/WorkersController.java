package dev.dispatch.engine.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.springframework.http.HttpStatus.NOT_FOUND;
import static org.springframework.web.servlet.function.RequestPredicates.GET;
import static org.springframework.web.servlet.function.RequestPredicates.contentType;
import static org.springframework.web.servlet.function.RequestPredicates.path;

import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.dispatch.engine.cluster.AloneCheck;
import dev.dispatch.engine.cluster.DrainRefusedException;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.engine.registry.LocatedWorker;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.WorkerPage;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.Roster;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerName;
import dev.dispatch.engine.roster.WorkerOrder;
import dev.dispatch.engine.roster.WorkerQuery;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.turn.KindRunner;
import dev.dispatch.worker.Workers;
import dev.dispatch.worker.WorkersUnavailableException;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.MediaTypeFactory;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.function.HandlerFunction;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.util.HtmlUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves the console and the API of an application's workers. The application's security rules apply, and requests from other machines
 * need a login. Routes and JSON bypass the application's component scan, controller advice, message converters and error pages.
 */
public record WorkersController(
        Map<String, KindRunner<?>> kinds, Supplier<Instances> instances, Supplier<AloneCheck> alone) {
    private static final String API = "/dispatch/api/workers";
    private static final String CENTERS = "/dispatch/api/centers";
    private static final String KIND = API + "/{kind}";
    private static final Set<String> FORWARDED = Set.of("Forwarded", "X-Forwarded-For");
    private static final Set<String> LOCAL_NAMES = Set.of("localhost", "127.0.0.1", "[::1]", "::1");
    private static final int MAX_SIZE = 500;
    private static final int MAX_BODY_BYTES = 512 * 1_024;
    private static final Logger log = LoggerFactory.getLogger(Workers.class);
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    record KindResource(String name, long workers, long failing, long paused, long timeoutMillis) {}

    /** The instances of the application; {@code warning} says if this one misses the others. */
    record CentersResource(
            List<CenterResource> centers, @Nullable String warning) {
        record CenterResource(UUID id, String city, Instance.State state, boolean self) {}
    }

    record PageResource(List<WorkerResource> content, Page page) {
        record Page(int size, int number, long totalElements, long totalPages) {}
    }

    record Problem(String title, int status, String detail, String instance) {}

    /** A worker; {@code failures} counts the failed attempts of its present turn, and {@code lastFailure} outlasts a success. */
    record WorkerResource(
            String name,
            @JsonRawValue String state,
            String center,
            Instant enlistedAt,
            @Nullable Instant nextTurnAt,
            @Nullable Instant runningSince,
            boolean paused,
            int failures,
            @Nullable Outcome lastOutcome,
            @Nullable Failure lastFailure) {
        record Outcome(boolean succeeded, long durationMillis) {}

        record Failure(Instant at, String message) {}

        static WorkerResource of(LocatedWorker located) {
            WorkerEntry entry = WorkerEntry.of(located.worker());
            WorkerEntry.Attempt attempt = entry.attempt();
            WorkerEntry.Failure failure = entry.failure();
            long next = located.worker().nextTurnAt();
            boolean hasOutcome = entry.isFailing() || entry.lastDueAt() != WorkerEntry.NO_TURN;
            return new WorkerResource(
                    located.worker().name(),
                    new String(entry.state(), UTF_8),
                    located.center(),
                    Instant.ofEpochMilli(located.worker().enlistedAt()),
                    next == Roster.NEVER ? null : Instant.ofEpochMilli(next),
                    attempt == null ? null : Instant.ofEpochMilli(attempt.since()),
                    entry.paused(),
                    entry.failedAttempts(),
                    hasOutcome ? new Outcome(!entry.isFailing(), entry.tookMillis()) : null,
                    failure == null ? null : new Failure(Instant.ofEpochMilli(failure.at()), failure.message()));
        }
    }

    public RouterFunction<ServerResponse> routes() {
        return RouterFunctions.route()
                .route(GET("/dispatch").or(GET("/dispatch/")).or(GET("/dispatch/workers/**")), WorkersController::page)
                .GET("/dispatch/files/{folder:workers|static}/{file:[a-z]+\\.(?:css|js|svg)}", WorkersController::file)
                .GET(CENTERS, this::centers)
                .POST(CENTERS + "/{id}/{action:drain|resume}", this::steerCenter)
                .GET(API, this::kinds)
                .GET(KIND, this::list)
                .DELETE(KIND, this::terminateAll)
                .GET(KIND + "/{name}", this::find)
                .DELETE(KIND + "/{name}", this::terminate)
                // ?name= is for names that cannot be path segments, such as .. or a/b
                .GET(KIND + "/", this::find)
                .DELETE(KIND + "/", this::terminate)
                .POST(KIND + "/{action:run|pause|resume|terminate}", this::steer)
                .route(path("/dispatch/api/**"), WorkersController::noRoute)
                .filter(WorkersController::guard)
                .build();
    }

    /** Checks the access, and turns each exception into a problem detail. */
    private static ServerResponse guard(ServerRequest request, HandlerFunction<ServerResponse> handler) {
        try {
            return request.principal().isPresent() || isLocal(request.servletRequest())
                    ? handler.handle(request)
                    : problem(
                            request,
                            HttpStatus.FORBIDDEN,
                            "Log in to the application, or open this page on its machine");
        } catch (ResponseStatusException e) {
            return problem(request, HttpStatus.valueOf(e.getStatusCode().value()), e.getReason());
        } catch (IllegalArgumentException e) {
            return problem(request, HttpStatus.BAD_REQUEST, e.getMessage());
        } catch (DrainRefusedException e) {
            return problem(request, HttpStatus.CONFLICT, e.getMessage());
        } catch (WorkersUnavailableException e) {
            return problem(request, HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
        } catch (Exception e) {
            log.error(
                    "{} {} failed; answering 500",
                    request.method(),
                    request.requestPath().value(),
                    e);
            return problem(request, HttpStatus.INTERNAL_SERVER_ERROR, "The log of the application has the cause");
        }
    }

    private static boolean isLocal(HttpServletRequest request) throws IOException {
        // The name counts, too: another site can point its own name to this machine (DNS rebinding)
        return LOCAL_NAMES.contains(request.getServerName())
                && FORWARDED.stream().allMatch(header -> request.getHeader(header) == null)
                && InetAddress.getByName(request.getRemoteAddr()).isLoopbackAddress();
    }

    private static ServerResponse page(ServerRequest request) throws IOException {
        // Relative links work with any context path, servlet path and proxy
        String path = request.requestPath().pathWithinApplication().value();
        String page = new ClassPathResource("dispatch/workers/index.html")
                .getContentAsString(UTF_8)
                .replace("{base}", "../".repeat(StringUtils.countOccurrencesOf(path, "/") - 1) + "dispatch")
                .replace("{csrfHeader}", csrf(request, "headerName"))
                .replace("{csrfToken}", csrf(request, "token"));
        return answer(HttpStatus.OK, MediaType.TEXT_HTML, page.getBytes(UTF_8));
    }

    /** Reads Spring Security's CSRF token by reflection, as the application may not have that library. */
    private static String csrf(ServerRequest request, String property) {
        return request.attribute("_csrf")
                .map(token ->
                        HtmlUtils.htmlEscape(String.valueOf(new BeanWrapperImpl(token).getPropertyValue(property))))
                .orElse("");
    }

    private static ServerResponse file(ServerRequest request) throws IOException {
        ClassPathResource file = new ClassPathResource(
                "dispatch/" + request.pathVariable("folder") + "/" + request.pathVariable("file"));
        MediaType type = MediaTypeFactory.getMediaType(file).orElseThrow();
        return file.exists() ? answer(HttpStatus.OK, type, file.getContentAsByteArray()) : noRoute(request);
    }

    private ServerResponse centers(ServerRequest request) {
        parameters(request);
        return json(new CentersResource(
                instances.get().all().stream()
                        .map(each ->
                                new CentersResource.CenterResource(each.id(), each.city(), each.state(), each.self()))
                        .toList(),
                alone.get().warning()));
    }

    /** Needs no protection from other sites: they cannot read the id. */
    private ServerResponse steerCenter(ServerRequest request) {
        parameters(request);
        String id = request.pathVariable("id");
        Instance center = instances
                .get()
                .find(UUID.fromString(id))
                .orElseThrow(() -> new ResponseStatusException(NOT_FOUND, "There is no center " + id));
        instances.get().setDrained(center, request.pathVariable("action").equals("drain"));
        return ServerResponse.accepted().build();
    }

    private ServerResponse kinds(ServerRequest request) {
        parameters(request);
        return json(kinds.entrySet().stream()
                .map(kind -> {
                    RosterAccess rosters = kind.getValue().rosters();
                    WorkerRoster.Count count =
                            rosters.query(rosters.keys(), new WorkerCommand.CountWorkers()).values().stream()
                                    .reduce(WorkerRoster.Count.NONE, WorkerRoster.Count::plus);
                    long timeout = kind.getValue().kind().settings().timeout().toMillis();
                    return new KindResource(kind.getKey(), count.workers(), count.failing(), count.paused(), timeout);
                })
                .toList());
    }

    private ServerResponse list(ServerRequest request) {
        KindRunner<?> kind = kind(request);
        Map<String, String> parameters = parameters(request, "page", "search", "size", "sort");
        String sort = parameters.getOrDefault("sort", "name");
        Assert.isTrue(
                sort.matches("[^,]*(,(asc|desc))?"),
                "sort must be a field, optionally with asc or desc, such as name,asc");
        String field = sort.split(",", -1)[0];
        List<String> fields = WorkerOrder.fields(WorkerEntry.SORT_KEYS);
        Assert.isTrue(fields.contains(field), "Workers are sorted by one of " + fields + ", not by '" + field + "'");
        int size = number("size", parameters.getOrDefault("size", "50"), 1, MAX_SIZE);
        int number = number("page", parameters.getOrDefault("page", "0"), 0, Integer.MAX_VALUE / size - 1);
        WorkerQuery query = new WorkerQuery(
                search(parameters.getOrDefault("search", "")), new WorkerOrder(field), sort.endsWith(",desc"), null);
        WorkerPage page = kind.page(query, number, size);
        return json(new PageResource(
                page.content().stream().map(WorkerResource::of).toList(),
                new PageResource.Page(size, number, page.totalElements(), page.totalPages())));
    }

    private ServerResponse find(ServerRequest request) {
        RosterAccess rosters = kind(request).rosters();
        WorkerSnapshot worker =
                rosters.lookUp(WorkerName.withSpaces(name(request))).worker();
        return worker == null ? noWorker(request) : json(WorkerResource.of(rosters.locate(worker)));
    }

    private ServerResponse terminate(ServerRequest request) {
        return kind(request).workers().terminate(name(request))
                ? ServerResponse.noContent().build()
                : noWorker(request);
    }

    private ServerResponse terminateAll(ServerRequest request) {
        Map<String, String> parameters = parameters(request, "search", "all");
        String search = search(parameters.getOrDefault("search", ""));
        Assert.isTrue(
                parameters.getOrDefault("all", "false").equals(String.valueOf(search.isEmpty())),
                "Set either search=… or all=true");
        return json(Map.of(
                "terminated",
                kind(request)
                        .rosters()
                        .terminate(UUID.randomUUID(), WorkerSelection.matching(search), System.currentTimeMillis())));
    }

    private ServerResponse steer(ServerRequest request) throws IOException {
        parameters(request);
        RosterAccess rosters = kind(request).rosters();
        WorkerSelection selection = selection(body(request));
        String action = request.pathVariable("action").toUpperCase(Locale.ROOT);
        UUID command = UUID.randomUUID();
        long now = System.currentTimeMillis();
        int changed = action.equals("TERMINATE")
                ? rosters.terminate(command, selection, now)
                : rosters.change(
                        selection,
                        part -> new WorkerCommand.SteerWorkers(
                                command, part, WorkerRoster.Steering.valueOf(action), now));
        return json(Map.of("workers", changed));
    }

    private static JsonNode body(ServerRequest request) throws IOException {
        // Other sites cannot send JSON without a CORS preflight
        if (!contentType(MediaType.APPLICATION_JSON).test(request)) {
            throw new ResponseStatusException(
                    HttpStatus.UNSUPPORTED_MEDIA_TYPE, "Set the Content-Type to application/json.");
        }
        byte[] body = request.servletRequest().getInputStream().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            throw new ResponseStatusException(HttpStatus.CONTENT_TOO_LARGE, "The body is too large");
        }
        try {
            return JSON.readTree(body);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("The body is not valid JSON, or repeats a field", e);
        }
    }

    private static WorkerSelection selection(JsonNode body) {
        JsonNode names = body.path("names");
        String search = search(body.path("search").stringValue(""));
        Assert.isTrue(
                body.size() == 1
                        && (names.isArray()
                                || !search.isEmpty()
                                || body.path("all").booleanValue(false)),
                "The body must be one of {\"names\": [\"…\"]}, {\"search\": \"…\"} and {\"all\": true}");
        Assert.isTrue(
                names.size() <= MAX_SIZE && names.valueStream().allMatch(JsonNode::isString),
                "'names' must be at most " + MAX_SIZE + " strings");
        return names.isArray()
                ? WorkerSelection.named(names.valueStream()
                        .map(JsonNode::stringValue)
                        .map(WorkerName::withSpaces)
                        .toList())
                : WorkerSelection.matching(search);
    }

    private KindRunner<?> kind(ServerRequest request) {
        String kind = request.pathVariable("kind");
        KindRunner<?> runner = kinds.get(kind);
        if (runner == null) {
            throw new ResponseStatusException(NOT_FOUND, "There are no workers of the kind '" + kind + "'");
        }
        return runner;
    }

    private static String name(ServerRequest request) {
        // Spring drops the rest of a segment, and would find the worker a for a;b
        Assert.doesNotContain(request.requestPath().value(), ";", "Pass a name with a semicolon as ?name=");
        String inPath = request.pathVariables().get("name");
        Map<String, String> parameters = inPath == null ? parameters(request, "name") : parameters(request);
        String name = parameters.getOrDefault("name", inPath);
        Assert.notNull(name, "Required parameter 'name' is not present.");
        return name;
    }

    /** Rejects unknown and repeated parameters: ignoring a mistyped one could terminate the wrong workers. */
    private static Map<String, String> parameters(ServerRequest request, String... known) {
        String allowed = known.length == 0 ? "none are allowed here" : "allowed: " + String.join(", ", known);
        Map<String, String> parameters = new HashMap<>();
        // Not request.params(): containers drop a malformed parameter, or answer with an error page
        String query = request.servletRequest().getQueryString();
        for (String pair : StringUtils.tokenizeToStringArray(query, "&")) {
            String[] parts = pair.split("=", 2);
            Assert.isTrue(List.of(known).contains(parts[0]), "Unknown parameter '" + parts[0] + "'; " + allowed);
            String before = parameters.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
            Assert.isNull(before, "Parameter '" + parts[0] + "' must be given only once");
        }
        return parameters;
    }

    private static String search(String text) {
        String search = WorkerName.withSpaces(text);
        Assert.isTrue(
                search.codePointCount(0, search.length()) <= WorkerName.MAX_LENGTH,
                "search must have at most " + WorkerName.MAX_LENGTH + " characters");
        return search;
    }

    private static int number(String name, String value, int min, int max) {
        Assert.isTrue(value.matches("-?\\d{1,18}"), name + " must be a whole number, not '" + value + "'");
        long number = Long.parseLong(value);
        Assert.isTrue(number >= min && number <= max, name + " must be " + min + " to " + max + ", not " + number);
        return (int) number;
    }

    private static ServerResponse noWorker(ServerRequest request) {
        return problem(request, NOT_FOUND, "There is no worker '" + name(request) + "'");
    }

    private static ServerResponse noRoute(ServerRequest request) {
        return problem(request, NOT_FOUND, "There is no " + request.method() + " at this address. Check the URL.");
    }

    private static ServerResponse problem(ServerRequest request, HttpStatus status, @Nullable String detail) {
        Problem problem = new Problem(
                status.getReasonPhrase(),
                status.value(),
                String.valueOf(detail),
                request.requestPath().value());
        return answer(status, MediaType.APPLICATION_PROBLEM_JSON, JSON.writeValueAsBytes(problem));
    }

    private static ServerResponse json(Object body) {
        return answer(HttpStatus.OK, MediaType.APPLICATION_JSON, JSON.writeValueAsBytes(body));
    }

    private static ServerResponse answer(HttpStatus status, MediaType type, byte[] body) {
        ServerResponse.BodyBuilder answer = ServerResponse.status(status)
                .contentType(type)
                .header("Cache-Control", "no-store")
                .header("X-Frame-Options", "SAMEORIGIN");
        if (status == HttpStatus.SERVICE_UNAVAILABLE) {
            answer.header("Retry-After", "1");
        }
        return answer.build((request, response) -> {
            response.getOutputStream().write(body);
            return null;
        });
    }
}
