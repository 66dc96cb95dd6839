package dev.dispatch.worker;

import com.fasterxml.jackson.annotation.JsonRawValue;
import dev.dispatch.registry.LocatedWorker;
import dev.dispatch.registry.RegistryUnavailableException;
import dev.dispatch.registry.WorkerPage;
import dev.dispatch.registry.WorkerPager;
import dev.dispatch.roster.Roster;
import dev.dispatch.roster.Task;
import dev.dispatch.roster.Tasks.Steering;
import dev.dispatch.roster.WorkerOrder;
import dev.dispatch.roster.WorkerQuery;
import dev.dispatch.roster.WorkerSelection;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.MediaTypeFactory;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.util.HtmlUtils;

/**
 * The console and the API of an application's workers. The rules of the application's security apply. Besides, a user must be logged in,
 * unless the request comes from this machine.
 */
@RestController
@ConditionalOnBean(WorkerEngine.class) // a center finds this class, too
@RequestMapping("/dispatch")
record WorkersController(WorkerEngine engine) {
    private static final Set<String> FORWARDED = Set.of("Forwarded", "X-Forwarded-For");
    private static final Set<String> LOCAL_NAMES = Set.of("localhost", "127.0.0.1", "[::1]", "::1");
    private static final int MAX_SIZE = 500;

    /** A worker; {@code attempts} counts the failed ones of its present turn, and {@code running} says whether one runs now. */
    record WorkerResource(
            String name,
            @JsonRawValue String state,
            String center,
            @Nullable Instant nextTurnAt,
            Instant enlistedAt,
            boolean paused,
            boolean running,
            int attempts,
            @Nullable Instant failingSince,
            @Nullable String failure) {
        static WorkerResource of(LocatedWorker located) {
            Task task = (Task) located.worker().state();
            Task.Failure failure = task.failure();
            long next = located.worker().nextTurnAt();
            return new WorkerResource(
                    located.worker().name(),
                    new String(task.state(), StandardCharsets.UTF_8),
                    located.center(),
                    next == Roster.NEVER ? null : Instant.ofEpochMilli(next),
                    Instant.ofEpochMilli(located.worker().enlistedAt()),
                    task.paused(),
                    task.attempt() != null,
                    task.failedAttempts(),
                    failure == null ? null : Instant.ofEpochMilli(failure.since()),
                    failure == null ? null : failure.message());
        }
    }

    record PageResource(List<WorkerResource> content, Page page) {
        record Page(int size, int number, long totalElements, long totalPages) {}
    }

    /** Selects by names, or by a part of the name; an empty part selects all. */
    record Selection(@Nullable List<String> names, @Nullable String search) {}

    record Changed(int workers) {}

    @ModelAttribute
    void requireUser(HttpServletRequest request) throws UnknownHostException {
        // Another site can let its own name stand for this machine
        boolean isLocal = LOCAL_NAMES.contains(request.getServerName())
                && InetAddress.getByName(request.getRemoteAddr()).isLoopbackAddress()
                && FORWARDED.stream().allMatch(header -> request.getHeader(header) == null);
        if (request.getUserPrincipal() == null && !isLocal) {
            throw new ResponseStatusException(
                    HttpStatus.FORBIDDEN, "Log in to the application, or open this page on its machine");
        }
    }

    @GetMapping(
            path = {"", "/", "/workers", "/workers/{kind}"},
            produces = MediaType.TEXT_HTML_VALUE)
    String page(HttpServletRequest request) throws IOException {
        String page = new ClassPathResource("dispatch/workers/index.html").getContentAsString(StandardCharsets.UTF_8);
        return page.replace("{base}", HtmlUtils.htmlEscape(request.getContextPath()) + "/dispatch");
    }

    @GetMapping("/console/{file:workers\\.(?:css|js)}")
    ResponseEntity<Resource> file(@PathVariable String file) {
        return ResponseEntity.ok()
                .contentType(MediaTypeFactory.getMediaType(file).orElseThrow())
                .body(new ClassPathResource("dispatch/workers/" + file));
    }

    @GetMapping("/api/workers")
    Set<String> kinds() {
        return engine.workers().keySet();
    }

    @GetMapping("/api/workers/{kind}")
    PageResource list(
            @PathVariable String kind,
            @RequestParam(defaultValue = "") String search,
            @RequestParam(defaultValue = "name,asc") String sort,
            @RequestParam(defaultValue = "0") int page,
            @RequestParam(defaultValue = "50") int size) {
        WorkerPager pager = engine.pager(kind);
        if (pager == null) {
            throw unknown(kind);
        }
        String[] order = sort.split(",", 2);
        if (!WorkerOrder.fields(Task.TYPE).contains(order[0]) || page < 0 || size < 1 || size > MAX_SIZE) {
            throw new ResponseStatusException(
                    HttpStatus.BAD_REQUEST,
                    "sort must be one of %s; page at least 0; size 1 to %d"
                            .formatted(String.join(", ", WorkerOrder.fields(Task.TYPE)), MAX_SIZE));
        }
        boolean descending = order.length > 1 && order[1].equals("desc");
        WorkerPage found =
                pager.page(new WorkerQuery(search.strip(), new WorkerOrder(order[0]), descending, null), page, size);
        return new PageResource(
                found.content().stream().map(WorkerResource::of).toList(),
                new PageResource.Page(found.size(), found.number(), found.totalElements(), found.totalPages()));
    }

    /** JSON only, which other sites cannot send without asking. */
    @PostMapping(path = "/api/workers/{kind}/{action}", consumes = MediaType.APPLICATION_JSON_VALUE)
    Changed change(@PathVariable String kind, @PathVariable String action, @RequestBody Selection body) {
        KindWorkers<?> workers = engine.workers().get(kind);
        if (workers == null) {
            throw unknown(kind);
        }
        if ((body.names() == null) == (body.search() == null)) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "Set either names or search");
        }
        WorkerSelection selection = body.names() == null
                ? WorkerSelection.matching(Objects.requireNonNull(body.search()).strip())
                : WorkerSelection.named(body.names());
        return new Changed(
                switch (action) {
                    case "run" -> workers.steer(selection, Steering.RUN);
                    case "pause" -> workers.steer(selection, Steering.PAUSE);
                    case "resume" -> workers.steer(selection, Steering.RESUME);
                    case "terminate" -> workers.terminate(selection);
                    default ->
                        throw new ResponseStatusException(
                                HttpStatus.NOT_FOUND, "The actions are run, pause, resume and terminate");
                });
    }

    private static ResponseStatusException unknown(String kind) {
        return new ResponseStatusException(HttpStatus.NOT_FOUND, "There are no workers of the kind " + kind);
    }

    @ExceptionHandler
    ResponseEntity<ProblemDetail> explain(ResponseStatusException failure) {
        return ResponseEntity.status(failure.getStatusCode()).body(failure.getBody());
    }

    @ExceptionHandler
    ProblemDetail explain(RegistryUnavailableException failure) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, String.valueOf(failure.getMessage()));
    }
}
