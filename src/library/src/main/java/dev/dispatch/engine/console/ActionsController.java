package dev.dispatch.engine.console;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.dispatch.engine.client.KindClient;
import dev.dispatch.engine.cluster.protocol.ShardQuery.FindNames.Which;
import dev.dispatch.engine.cluster.protocol.WorkerCommand;
import dev.dispatch.engine.cluster.shards.WorkerFinder;
import dev.dispatch.engine.shard.CommandHandler;
import dev.dispatch.engine.shard.common.WorkerName;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.query.Selection.Condition;
import dev.dispatch.engine.shard.worker.WorkerSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.http.HttpStatus;
import org.springframework.util.Assert;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import tools.jackson.databind.JsonNode;

/**
 * The API by which people change workers. Each change is logged.
 *
 * <p>The body of an action selects the workers in one of three ways:
 *
 * <ul>
 *   <li>{@code {"names": ["Printer"]}}: the named workers, up to 500.
 *   <li>{@code {"all": true}}: all workers of the kind.
 *   <li>{@code {"search": "Print", "status": "failing"}}: the matching workers. {@code prefix}, {@code state} and
 *       {@code cause} work too. A blank text is refused.
 * </ul>
 *
 * <p>{@code /retry} takes only failing workers, so its body needs that status or a cause. It ends the backoff of what
 * has failed, and resumes the workers that Dispatch itself has paused. Like {@code /run}, it skips other paused
 * workers. With such a body, {@code /run} also repeats only what has failed: a failing message causes no turn.
 *
 * <p>With {@code ?atMost=12}, an action answers 409 and changes nothing if the body selects more than 12 workers. If
 * you copy {@code until} from a list into {@code ?until=}, an action spares the workers that have enlisted since.
 */
record ActionsController(KindLookup kinds) {
    /** Has room for 500 names of 255 characters, which JSON may escape with 12 bytes each. */
    private static final int MAX_BODY_BYTES = 2 << 20;

    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final Map<String, String> PAST_TENSE =
            Map.of("run", "ran", "retry", "retried", "pause", "paused", "resume", "resumed", "terminate", "terminated");

    /** An edit is retried, because a failed attempt of a turn can change the worker between the read and the write. */
    private static final int EDIT_ATTEMPTS = 3;

    record Outcome(
            int workers,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int skippedPaused) {}

    ServerResponse terminate(ServerRequest request) {
        KindClient<?> kind = kinds.of(request);
        String name = Objects.requireNonNull(KindLookup.withName(request).get("name"));
        Selection named = Selection.of(WorkerName.requireUnchanged(name));
        if (apply(request, kind, "terminate", named, UNLIMITED).workers() == 0) {
            throw KindLookup.noWorker(name);
        }
        return ServerResponse.noContent().build();
    }

    ServerResponse terminateAll(ServerRequest request) {
        Map<String, String> parameters = Http.parameters(request, "search", "prefix", "all", "state");
        String all = Objects.requireNonNullElse(parameters.remove("all"), "false");
        boolean isUnfiltered = parameters.values().stream().allMatch(String::isBlank);
        Assert.isTrue(
                all.equals(String.valueOf(isUnfiltered)),
                "Set either search=… or all=true; prefix=… and state=… can narrow or replace the search");
        Selection selection = isUnfiltered ? Selection.ALL : QueryParameters.selection(parameters);
        Outcome outcome = apply(request, kinds.of(request), "terminate", selection, UNLIMITED);
        return Http.json(Map.of("terminated", outcome.workers()));
    }

    ServerResponse applyAction(ServerRequest request) throws IOException {
        Map<String, String> guards = Http.parameters(request, "atMost", "until");
        int atMost = atMost(guards);
        KindClient<?> kind = kinds.of(request);
        Selection selection =
                QueryParameters.selection(Http.body(request, MAX_BODY_BYTES)).until(Http.until(guards.get("until")));
        return Http.json(apply(request, kind, request.pathVariable("action"), selection, atMost));
    }

    private static Outcome apply(
            ServerRequest request, KindClient<?> kind, String action, Selection asked, int atMost) {
        Assert.isTrue(
                !action.equals("retry") || asked.condition() == Condition.FAILING,
                "Only failing workers can be retried; set the status failing, or a cause");
        Assert.isTrue(asked.condition() != Condition.ENDED, "Ended workers can only be listed and erased");
        WorkerFinder finder = kind.finder();
        Selection selection = limited(finder, finder.forChange(asked), atMost);
        // Counted first, because the turns change which workers match. A selection has only one condition, so this
        // count can be too high
        long paused = action.equals("run") || action.equals("retry")
                ? finder.count(selection.inCondition(Condition.PAUSED, 0, 0))
                : 0;
        long selected = paused == 0 ? 0 : finder.count(selection);
        String subject = kind.kind().name() + ": " + AuditLog.describe(asked);
        int changed = AuditLog.logged(
                request,
                () -> change(kind, action, selection),
                count -> "%s %d of %s".formatted(PAST_TENSE.get(action), count, subject),
                "%s some of %s".formatted(action.equals("run") ? action : PAST_TENSE.get(action), subject));
        return new Outcome(changed, Math.clamp(selected - changed, 0, (int) paused));
    }

    private static Selection limited(WorkerFinder finder, Selection selection, int atMost) {
        if (atMost == UNLIMITED) {
            return selection;
        }
        Selection listed = selection.named(finder.names(selection, Which.LIVING));
        requireAtMost(listed.names().list().size(), atMost);
        return listed;
    }

    private static int atMost(Map<String, String> guards) {
        int atMost = Http.number(guards, "atMost", UNLIMITED);
        Assert.isTrue(atMost >= 0, "atMost must be 0 or more, not " + atMost);
        return atMost;
    }

    private static void requireAtMost(long matches, int atMost) {
        if (matches > atMost) {
            throw new ResponseStatusException(HttpStatus.CONFLICT, matches + " match by now. Nothing was changed");
        }
    }

    private static int change(KindClient<?> kind, String action, Selection selection) {
        UUID command = UUID.randomUUID();
        if (action.equals("terminate")) {
            return kind.terminate(command, selection);
        }
        var control = CommandHandler.Control.valueOf(action.toUpperCase(Locale.ROOT));
        return kind.change(selection, part -> new WorkerCommand.ControlWorkers(command, part, control));
    }

    /**
     * Erases the workers that the body of an action selects, and answers under how many names something was kept. For
     * the body {@code {"name": "Ada"}}, it answers 204. {@code atMost} counts only the living workers, and
     * {@code names} may come with the status {@code ended}.
     */
    ServerResponse erase(ServerRequest request) throws IOException {
        Map<String, String> guards = Http.parameters(request, "atMost", "until");
        long until = Http.until(guards.get("until"));
        KindClient<?> kind = kinds.of(request);
        JsonNode body = Http.body(request, MAX_BODY_BYTES);
        boolean isSingle = body.size() == 1 && body.path("name").isString();
        Selection selection =
                isSingle ? QueryParameters.selection(QueryParameters.texts(body)) : QueryParameters.selection(body);
        if (guards.containsKey("atMost")) {
            requireAtMost(kind.finder().count(selection.until(until)), atMost(guards));
        }
        String subject = kind.kind().name() + ": " + AuditLog.describeErased(selection);
        long erased = AuditLog.logged(
                request,
                () -> kind.eraseAll(selection, until),
                count -> "erased %d of %s".formatted(count, subject),
                "erased some of " + subject);
        return isSingle ? ServerResponse.noContent().build() : Http.json(Map.of("workers", erased));
    }

    /** Replaces a state, unless it has changed since the person read it. */
    ServerResponse edit(ServerRequest request) throws IOException {
        Http.parameters(request);
        KindClient<?> kind = kinds.of(request);
        if (!kinds.hasBean().test(kind.kind().name())) {
            throw new ResponseStatusException(
                    HttpStatus.UNPROCESSABLE_CONTENT,
                    "This instance has no Worker bean %s, so it cannot check a state. Edit it at an instance that has the bean"
                            .formatted(kind.kind().name()));
        }
        // The body can be larger than the state, because the state is indented, and escaped as a string
        JsonNode body = Http.body(
                request,
                MAX_BODY_BYTES + 4 * Math.min(kind.kind().settings().maxState().toBytes(), 1 << 26));
        Assert.isTrue(
                body.size() == 3
                        && Stream.of("name", "revision", "state")
                                .map(body::path)
                                .allMatch(JsonNode::isString),
                "The body must have the strings name, revision and state");
        String name = WorkerName.requireUnchanged(body.get("name").stringValue());
        for (int attempt = 0; attempt < EDIT_ATTEMPTS; attempt++) {
            WorkerSnapshot worker = kind.lookUp(name).worker();
            if (worker == null) {
                throw KindLookup.noWorker(name);
            }
            if (!WorkerDetails.revision(worker).equals(body.get("revision").stringValue())) {
                throw new ResponseStatusException(
                        HttpStatus.CONFLICT,
                        "The state has changed since it was read. Pause the worker, and edit its present state");
            }
            if (edit(request, kind, worker, body.get("state").stringValue())) {
                return Http.json(Map.of("workers", 1));
            }
        }
        throw new ResponseStatusException(HttpStatus.CONFLICT, "The worker takes a turn. Pause it, and save again");
    }

    private static boolean edit(ServerRequest request, KindClient<?> kind, WorkerSnapshot worker, String state) {
        String change = "edited the state of '%s' of %s"
                .formatted(worker.name(), kind.kind().name());
        byte[] json = state.getBytes(StandardCharsets.UTF_8);
        return AuditLog.logged(
                request,
                () -> kind.edit(worker, json) == CommandHandler.UpdateResult.MADE,
                isMade -> isMade ? change : null,
                change);
    }
}
