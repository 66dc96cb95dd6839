package dev.dispatch.engine.console;

import dev.dispatch.engine.shard.common.WorkerName;
import dev.dispatch.engine.shard.query.NameFilter;
import dev.dispatch.engine.shard.query.Order;
import dev.dispatch.engine.shard.query.Paging;
import dev.dispatch.engine.shard.query.SearchText;
import dev.dispatch.engine.shard.query.Selection;
import dev.dispatch.engine.shard.query.Selection.Condition;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.springframework.util.Assert;
import tools.jackson.databind.JsonNode;

/**
 * Reads which workers a request means, and which page of them. Lists and actions share these rules. Each method throws
 * an {@link IllegalArgumentException} for a malformed value; its message says which, and what is allowed.
 */
final class QueryParameters {
    /** The filters, as parameters of a list or as fields of an action's body. */
    static final List<String> FILTERS = List.of("search", "prefix", "status", "cause", "state");

    private static final int DEFAULT_SIZE = 50;
    private static final int MAX_JSON_TEXT = 200;

    private static final Map<String, Order.Key> ORDERS = new TreeMap<>(Map.of(
            "name", Order.Key.NAME,
            "instance", Order.Key.INSTANCE,
            "turns", Order.Key.TURNS,
            "nextTurnAt", Order.Key.NEXT_TURN,
            "failures", Order.Key.FAILURES,
            "health", Order.Key.HEALTH,
            "paused", Order.Key.PAUSED));

    private QueryParameters() {}

    static Paging paging(Map<String, String> parameters) {
        return new Paging(Http.number(parameters, "page", 0), Http.number(parameters, "size", DEFAULT_SIZE));
    }

    static Order order(Map<String, String> parameters) {
        String sort = parameters.getOrDefault("sort", "name");
        Assert.isTrue(
                sort.matches("[^,]*(,(asc|desc))?"),
                "sort must be a field, optionally with asc or desc, such as name,asc");
        String field = sort.split(",", -1)[0];
        Order.Key key = ORDERS.get(field);
        Assert.notNull(key, "Workers are sorted by one of " + ORDERS.keySet() + ", not by '" + field + "'");
        return new Order(key, null, sort.endsWith(",desc"));
    }

    static Selection selection(Map<String, String> parameters) {
        String cause = parameters.get("cause");
        String status = parameters.getOrDefault("status", cause == null ? null : "failing");
        Assert.isTrue(cause == null || "failing".equals(status), "Only failing workers have a cause");
        Assert.isTrue(
                cause == null || cause.matches("(?!0{16})[0-9a-f]{16}"),
                "cause must be that of a group of failures, not '" + cause + "'");
        String state = parameters.get("state");
        return Selection.ALL
                .with(names(parameters))
                .inCondition(
                        status == null ? Condition.ANY : condition(status),
                        cause == null ? 0 : HexFormat.fromHexDigitsToLong(cause),
                        System.currentTimeMillis())
                .withState(state == null ? null : jsonText("state", state), List.of());
    }

    private static Condition condition(String status) {
        Set<Condition> allowed = EnumSet.complementOf(EnumSet.of(Condition.ANY));
        return allowed.stream()
                .filter(each -> Http.text(each).equals(status))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("status must be one of %s, not '%s'"
                        .formatted(allowed.stream().map(Http::text).toList(), status)));
    }

    /** Reads {@code name}, {@code prefix} and {@code search}. */
    static NameFilter names(Map<String, String> parameters) {
        NameFilter names = NameFilter.ALL;
        String name = parameters.get("name");
        if (name != null) {
            names = names.among(List.of(WorkerName.requireUnchanged(name)));
        }
        String prefix = parameters.get("prefix");
        if (prefix != null) {
            names = names.startingWith(prefix);
        }
        String search = parameters.get("search");
        if (search != null) {
            Assert.isTrue(
                    WorkerName.normalize(search).codePoints().count() <= WorkerName.MAX_LENGTH,
                    "search must have at most " + WorkerName.MAX_LENGTH + " characters");
            names = names.containing(search);
        }
        return names;
    }

    static SearchText jsonText(String parameter, String text) {
        Assert.isTrue(text.isEmpty() || !text.isBlank(), parameter + " must not be only spaces");
        Assert.isTrue(
                text.codePoints().count() <= MAX_JSON_TEXT
                        && StandardCharsets.UTF_8.newEncoder().canEncode(text),
                parameter + " must be a valid text of at most " + MAX_JSON_TEXT + " characters");
        return SearchText.of(text);
    }

    /** Reads the body of an action, which {@link ActionsController} explains. */
    static Selection selection(JsonNode body) {
        JsonNode names = body.path("names");
        if (names.isArray()
                && body.size() == (body.path("status").stringValue("").equals("ended") ? 2 : 1)) {
            Assert.isTrue(
                    names.size() <= Paging.MAX_SIZE && names.valueStream().allMatch(JsonNode::isString),
                    "'names' must be at most " + Paging.MAX_SIZE + " strings");
            return selection(texts(body))
                    .named(names.valueStream()
                            .map(JsonNode::stringValue)
                            .map(WorkerName::requireUnchanged)
                            .toList());
        }
        boolean hasFilters = !body.propertyNames().isEmpty()
                && FILTERS.containsAll(body.propertyNames())
                && body.valueStream().allMatch(JsonNode::isString);
        Assert.isTrue(
                hasFilters || (body.size() == 1 && body.path("all").booleanValue(false)),
                "The body must be one of {\"names\": [\"…\"]}, {\"search\": \"…\"} and {\"all\": true}; a search can have a prefix, a status, a cause and a state");
        return selection(texts(body));
    }

    /** The fields of a body that are strings. */
    static Map<String, String> texts(JsonNode body) {
        return body.propertyStream()
                .filter(field -> field.getValue().isString())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, field -> field.getValue().stringValue()));
    }
}
