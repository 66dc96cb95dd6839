package dev.dispatch.engine.cluster;

import dev.dispatch.engine.model.roster.SortKeys;
import dev.dispatch.engine.model.roster.WorkerName;
import dev.dispatch.engine.model.roster.WorkerOrder;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * Which page of workers somebody asks for. The constructor and all methods throw an {@link IllegalArgumentException}
 * for a malformed value; its message says which and what is allowed.
 *
 * @param search part of the names, case-insensitive; empty for all workers
 * @param page from 0
 */
public record PageRequest(String search, WorkerOrder order, boolean descending, int page, int size) {
    public static final int MAX_SIZE = 500;
    public static final PageRequest DEFAULT = new PageRequest("", WorkerOrder.NAME, false, 0, 50);

    public PageRequest {
        search = search(search);
        checkBounds(page, size);
    }

    public static void checkBounds(int page, int size) {
        Assert.isTrue(size >= 1 && size <= MAX_SIZE, "size must be 1 to " + MAX_SIZE + ", not " + size);
        int lastPage = Integer.MAX_VALUE / size - 1;
        Assert.isTrue(page >= 0 && page <= lastPage, "page must be 0 to " + lastPage + ", not " + page);
    }

    /**
     * Reads the parameters {@code page}, {@code search}, {@code size} and {@code sort}. Missing ones have defaults, and
     * others are ignored.
     *
     * @param workers what messages call them, such as "Workers"
     */
    public static PageRequest of(Map<String, String> parameters, SortKeys<?> keys, String workers) {
        String sort = parameters.getOrDefault("sort", DEFAULT.order.field());
        Assert.isTrue(
                sort.matches("[^,]*(,(asc|desc))?"),
                "sort must be a field, optionally with asc or desc, such as name,asc");
        String field = sort.split(",", -1)[0];

        List<String> fields = WorkerOrder.fields(keys);
        Assert.isTrue(fields.contains(field), workers + " are sorted by one of " + fields + ", not by '" + field + "'");
        return new PageRequest(
                parameters.getOrDefault("search", ""),
                new WorkerOrder(field),
                sort.endsWith(",desc"),
                number(parameters, "page", DEFAULT.page),
                number(parameters, "size", DEFAULT.size));
    }

    /** Checks and normalizes a part of a name. */
    public static String search(String text) {
        String search = WorkerName.withSpaces(text);
        Assert.isTrue(
                search.codePointCount(0, search.length()) <= WorkerName.MAX_LENGTH,
                "search must have at most " + WorkerName.MAX_LENGTH + " characters");
        return search;
    }

    public static int number(Map<String, String> parameters, String name, int ifMissing) {
        String value = parameters.get(name);
        try {
            return value == null ? ifMissing : Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " must be a whole number, not '" + value + "'", e);
        }
    }

    /**
     * Decodes a query string. Rejects unknown and repeated parameters: ignoring a mistyped one could terminate the
     * wrong workers.
     *
     * @param query not the parameters of a request: containers drop a malformed one, or answer with an error page
     */
    public static Map<String, String> parameters(@Nullable String query, List<String> known) {
        String allowed = known.isEmpty() ? "none are allowed here" : "allowed: " + String.join(", ", known);
        Map<String, String> parameters = new HashMap<>();
        for (String pair : StringUtils.tokenizeToStringArray(query, "&")) {
            String[] parts = pair.split("=", 2);
            String name = URLDecoder.decode(parts[0], StandardCharsets.UTF_8);
            Assert.isTrue(known.contains(name), "Unknown parameter '" + name + "'; " + allowed);
            String before =
                    parameters.put(name, parts.length == 1 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
            Assert.isNull(before, "Parameter '" + name + "' must be given only once");
        }
        return parameters;
    }
}
