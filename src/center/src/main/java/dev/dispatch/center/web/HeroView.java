package dev.dispatch.center.web;

import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.grid.registry.PageRequest;
import dev.dispatch.grid.roster.WorkerOrder;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.springframework.web.util.UriComponentsBuilder;
import org.springframework.web.util.UriUtils;

/**
 * The search term, sort order and page of a list of heroes, parsed from a query string. The page and STOMP topics
 * accept all parameters; the API accepts neither {@code events} nor {@code number}.
 *
 * @param search part of the names, case-insensitive; empty for all heroes
 * @param page from 0
 * @param events the types of events on the same page; empty for all types
 */
public record HeroView(
        String search, WorkerOrder order, boolean descending, int page, int size, Set<FeedEvent.Type> events) {
    private static final List<Integer> SIZES = List.of(10, 25, 50, 100, 250, PageRequest.MAX_SIZE);

    static final HeroView DEFAULT = new HeroView(PageRequest.DEFAULT, Set.of());

    /** @throws IllegalArgumentException if a value is out of range; the message says which and what is allowed */
    public HeroView {
        search = new PageRequest(search, order, descending, page, size).search();
    }

    private HeroView(PageRequest request, Set<FeedEvent.Type> events) {
        this(request.search(), request.order(), request.descending(), request.page(), request.size(), events);
    }

    /**
     * Reads a view from parameters. Missing ones have defaults, others are ignored. The page's form sends
     * {@code number}, which counts from 1, instead of {@code page}.
     *
     * @throws IllegalArgumentException if a parameter is malformed or out of range; the message says which and what is
     *     allowed
     */
    public static HeroView of(Map<String, String> parameters) {
        Map<String, String> given = new HashMap<>(parameters);
        if (parameters.containsKey("number")) {
            given.put("page", String.valueOf(PageRequest.number(parameters, "number", 1) - 1));
        }
        return new HeroView(
                PageRequest.of(given, Superhero.SORT_KEYS, "Superheroes"),
                EventTypes.parse(parameters.getOrDefault("events", "")));
    }

    /**
     * Returns the first value of each parameter of a query; throws {@link IllegalArgumentException} if its encoding is
     * malformed.
     */
    public static Map<String, String> parameters(String query) {
        Map<String, String> parameters = UriComponentsBuilder.newInstance()
                .query(query)
                .build()
                .getQueryParams()
                .toSingleValueMap();
        parameters.replaceAll(
                (name, value) -> URLDecoder.decode(Objects.requireNonNullElse(value, ""), StandardCharsets.UTF_8));
        return parameters;
    }

    /** Returns the query of this view, without the parameters that have their defaults. */
    public String query() {
        StringJoiner query = new StringJoiner("&");
        add(query, "search", UriUtils.encode(search, StandardCharsets.UTF_8), "");
        add(query, "sort", sort(), DEFAULT.sort());
        add(query, "page", page, DEFAULT.page);
        add(query, "size", size, DEFAULT.size);
        add(query, "events", eventTypes(), "");
        return query.toString();
    }

    private static void add(StringJoiner query, String name, Object value, Object ifMissing) {
        if (!value.equals(ifMissing)) {
            query.add(name + "=" + value);
        }
    }

    public String eventTypes() {
        return EventTypes.join(events);
    }

    public String sort() {
        return order.field() + (descending ? ",desc" : ",asc");
    }

    /** The page sizes to choose from, including the current one. */
    public SortedSet<Integer> sizes() {
        SortedSet<Integer> sizes = new TreeSet<>(SIZES);
        sizes.add(size);
        return sizes;
    }

    /** The path and query of the page that shows this view. */
    public String href() {
        String query = query();
        return query.isEmpty() ? "/" : "/?" + query;
    }

    public HeroView onPage(int page) {
        return new HeroView(search, order, descending, page, size, events);
    }

    public HeroView withEvents(Set<FeedEvent.Type> types) {
        return new HeroView(search, order, descending, page, size, types);
    }

    /** Sorts by a field, or reverses the order if this view has that field already. */
    public HeroView sortedBy(WorkerOrder order) {
        return new HeroView(search, order, order.equals(this.order) && !descending, 0, size, events);
    }
}
