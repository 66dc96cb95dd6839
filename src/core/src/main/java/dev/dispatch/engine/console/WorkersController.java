package dev.dispatch.engine.console;

import static dev.dispatch.engine.console.Http.json;
import static dev.dispatch.engine.console.Http.parameters;
import static dev.dispatch.engine.console.Http.problem;
import static org.springframework.http.HttpStatus.NOT_FOUND;
import static org.springframework.web.servlet.function.RequestPredicates.contentType;

import dev.dispatch.engine.registry.PageRequest;
import dev.dispatch.engine.registry.RosterAccess;
import dev.dispatch.engine.registry.WorkerPage;
import dev.dispatch.engine.registry.protocol.WorkerCommand;
import dev.dispatch.engine.roster.WorkerEntry;
import dev.dispatch.engine.roster.WorkerName;
import dev.dispatch.engine.roster.WorkerRoster;
import dev.dispatch.engine.roster.WorkerSelection;
import dev.dispatch.engine.roster.WorkerSnapshot;
import dev.dispatch.engine.turn.KindRunner;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.util.Assert;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** The API of the workers of each kind. */
record WorkersController(Map<String, KindRunner<?>> kinds) {
    private static final int MAX_BODY_BYTES = 512 * 1_024;

    record KindResource(String name, long workers, long failing, long paused, long timeoutMillis) {}

    record PageResource(List<WorkerResource> content, Page page) {
        record Page(int size, int number, long totalElements, long totalPages) {}
    }

    ServerResponse kinds(ServerRequest request) {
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

    ServerResponse list(ServerRequest request) {
        KindRunner<?> kind = kind(request);
        Map<String, String> parameters =
                PageRequest.parameters(request.servletRequest().getQueryString(), PageRequest.PARAMETERS);
        WorkerPage page = kind.page(PageRequest.of(parameters, WorkerEntry.SORT_KEYS, "Workers"));
        return json(new PageResource(
                page.content().stream().map(WorkerResource::of).toList(),
                new PageResource.Page(page.size(), page.number(), page.totalElements(), page.totalPages())));
    }

    ServerResponse find(ServerRequest request) {
        RosterAccess rosters = kind(request).rosters();
        WorkerSnapshot worker =
                rosters.lookUp(WorkerName.withSpaces(name(request))).worker();
        return worker == null ? noWorker(request) : json(WorkerResource.of(rosters.locate(worker)));
    }

    ServerResponse terminate(ServerRequest request) {
        return kind(request).workers().terminate(name(request))
                ? ServerResponse.noContent().build()
                : noWorker(request);
    }

    ServerResponse terminateAll(ServerRequest request) {
        Map<String, String> parameters = parameters(request, "search", "all");
        String search = PageRequest.search(parameters.getOrDefault("search", ""));
        Assert.isTrue(
                parameters.getOrDefault("all", "false").equals(String.valueOf(search.isEmpty())),
                "Set either search=… or all=true");
        return json(Map.of(
                "terminated",
                kind(request)
                        .rosters()
                        .terminate(UUID.randomUUID(), WorkerSelection.matching(search), System.currentTimeMillis())));
    }

    ServerResponse steer(ServerRequest request) throws IOException {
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
            return Http.JSON.readTree(body);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("The body is not valid JSON, or repeats a field", e);
        }
    }

    private static WorkerSelection selection(JsonNode body) {
        JsonNode names = body.path("names");
        String search = PageRequest.search(body.path("search").stringValue(""));
        Assert.isTrue(
                body.size() == 1
                        && (names.isArray()
                                || !search.isEmpty()
                                || body.path("all").booleanValue(false)),
                "The body must be one of {\"names\": [\"…\"]}, {\"search\": \"…\"} and {\"all\": true}");
        Assert.isTrue(
                names.size() <= PageRequest.MAX_SIZE && names.valueStream().allMatch(JsonNode::isString),
                "'names' must be at most " + PageRequest.MAX_SIZE + " strings");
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

    private static ServerResponse noWorker(ServerRequest request) {
        return problem(request, NOT_FOUND, "There is no worker '" + name(request) + "'");
    }
}
