package dev.dispatch.engine.console;

import dev.dispatch.engine.call.KindClient;
import dev.dispatch.engine.model.history.FailureGroup;
import dev.dispatch.engine.model.roster.WorkerSearch;
import dev.dispatch.engine.model.roster.WorkerSearch.Filter.Condition;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.function.ServerRequest;

/**
 * Finds the kind and the worker that a request is about.
 *
 * @param all the kinds of all instances
 * @param hasBean whether this instance has the Worker bean of a kind
 * @param stranded the rosters of a kind whose owners lack its bean, each with the name of its owner
 * @param failedCalls the causes of the failed calls of a kind, from all instances
 */
public record KindLookup(
        Supplier<Map<String, KindClient<?>>> all,
        Predicate<String> hasBean,
        Function<String, Map<Integer, String>> stranded,
        Function<String, List<FailureGroup>> failedCalls) {
    private static final int MAX_JSON_TEXT = 200;

    KindClient<?> of(ServerRequest request) {
        String kind = request.pathVariable("kind");
        KindClient<?> client = all.get().get(kind);
        if (client == null) {
            throw new ResponseStatusException(HttpStatus.NOT_FOUND, "There are no workers of the kind '" + kind + "'");
        }
        return client;
    }

    /** The parameters of a request for one worker, with its {@code name}, which may be in the path. */
    static Map<String, String> withName(ServerRequest request, String... others) {
        // Spring drops the rest of a segment, and would find the worker a for a;b
        Assert.doesNotContain(request.requestPath().value(), ";", "Pass a name with a semicolon as ?name=");
        String inPath = request.pathVariables().get("name");
        Map<String, String> parameters =
                Http.parameters(request, inPath == null ? StringUtils.addStringToArray(others, "name") : others);
        Assert.notNull(
                parameters.computeIfAbsent("name", missing -> inPath), "Required parameter 'name' is not present.");
        return parameters;
    }

    static ResponseStatusException noWorker(String name) {
        return new ResponseStatusException(HttpStatus.NOT_FOUND, "There is no worker '" + name + "'");
    }

    /** Reads the criteria that lists and actions share. Null for all workers. */
    static WorkerSearch.@Nullable Filter filter(@Nullable String status, @Nullable String cause, String state) {
        if (status == null && cause == null && state.isEmpty()) {
            return null;
        }
        checkJsonText("state", state);
        Assert.isTrue(
                status == null || status.matches("failing|running|overdue|paused|gave-up|has-messages|unscheduled"),
                "status must be failing, running, overdue, paused, gave-up, has-messages or unscheduled, or ended in a list; not '"
                        + status + "'");
        Assert.isTrue(cause == null || status == null || status.equals("failing"), "Only failing workers have a cause");
        Assert.isTrue(
                cause == null || cause.matches("(?!0{16})[0-9a-f]{16}"),
                "cause must be that of a group of failures, not '" + cause + "'");
        Condition implied = cause == null ? Condition.ANY : Condition.FAILING;
        return new WorkerSearch.Filter(
                status == null
                        ? implied
                        : Condition.valueOf(status.toUpperCase(Locale.ROOT).replace('-', '_')),
                cause == null ? 0 : HexFormat.fromHexDigitsToLong(cause),
                System.currentTimeMillis(),
                state);
    }

    /** Checks a text to search for in JSON. */
    static void checkJsonText(String parameter, String text) {
        Assert.isTrue(text.isEmpty() || !text.isBlank(), parameter + " must not be only spaces");
        Assert.isTrue(
                text.length() <= MAX_JSON_TEXT
                        && StandardCharsets.UTF_8.newEncoder().canEncode(text),
                parameter + " must be a valid text of at most " + MAX_JSON_TEXT + " characters");
    }

    /** Formats an id as hexadecimal text, because JavaScript rounds large numbers. */
    static String id(long number) {
        return HexFormat.of().toHexDigits(number);
    }
}
