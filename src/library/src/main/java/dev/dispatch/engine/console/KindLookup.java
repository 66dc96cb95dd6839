package dev.dispatch.engine.console;

import dev.dispatch.engine.client.KindClient;
import dev.dispatch.engine.shard.history.FailureGroup;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
 * @param stranded the shards of a kind whose owners lack its bean, each with the name of its owner
 * @param failedCalls the causes of the failed calls of a kind, from all instances
 */
public record KindLookup(
        Supplier<Map<String, KindClient<?>>> all,
        Predicate<String> hasBean,
        Function<String, Map<Integer, String>> stranded,
        Function<String, List<FailureGroup>> failedCalls) {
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

    /** Formats an id as hexadecimal text, because JavaScript rounds large numbers. */
    static String id(long number) {
        return HexFormat.of().toHexDigits(number);
    }
}
