package dev.dispatch.center.web;

import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.springframework.util.Assert;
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
        String search, String order, boolean descending, int page, int size, Set<FeedEvent.Type> events) {

    /** The fields by which heroes can be sorted. */
    public static final List<String> ORDERS = List.of(
            "name",
            "center",
            "turns",
            "nextTurnAt",
            "health",
            "activity",
            "fightsWon",
            "fightsLost",
            "rests",
            "winRate");

    private static final int MAX_SIZE = 500;
    private static final List<Integer> SIZES = List.of(10, 25, 50, 100, 250, MAX_SIZE);

    static final HeroView DEFAULT = new HeroView("", "name", false, 0, 50, Set.of());

    /** @throws IllegalArgumentException if a value is out of range; the message says which and what is allowed */
    public HeroView {
        Assert.isTrue(
                ORDERS.contains(order), "Superheroes are sorted by one of " + ORDERS + ", not by '" + order + "'");
        search = search(search);
        Assert.isTrue(size >= 1 && size <= MAX_SIZE, "size must be 1 to " + MAX_SIZE + ", not " + size);
        int lastPage = Integer.MAX_VALUE / size - 1;
        Assert.isTrue(page >= 0 && page <= lastPage, "page must be 0 to " + lastPage + ", not " + page);
    }

    /** Checks and trims a part of a name. The page may trim it, because it shows the matches before it acts. */
    public static String search(String text) {
        return requireShort(Workers.normalize(text));
    }

    public static String requireShort(String search) {
        Assert.isTrue(
                Workers.normalize(search).codePoints().count() <= HeroRegistry.MAX_NAME,
                "search must have at most " + HeroRegistry.MAX_NAME + " characters");
        return search;
    }

    /**
     * Reads a view from parameters. Missing ones have defaults, others are ignored. The page's form sends
     * {@code number}, which counts from 1, instead of {@code page}.
     *
     * @throws IllegalArgumentException if a parameter is malformed or out of range; the message says which and what is
     *     allowed
     */
    public static HeroView of(Map<String, String> parameters) {
        String sort = parameters.getOrDefault("sort", DEFAULT.order);
        Assert.isTrue(
                sort.matches("[^,]*(,(asc|desc))?"),
                "sort must be a field, optionally with asc or desc, such as name,asc");
        return new HeroView(
                parameters.getOrDefault("search", ""),
                sort.split(",", -1)[0],
                sort.endsWith(",desc"),
                parameters.containsKey("number")
                        ? number(parameters, "number", 1) - 1
                        : number(parameters, "page", DEFAULT.page),
                number(parameters, "size", DEFAULT.size),
                EventTypes.parse(parameters.getOrDefault("events", ""), FeedEvent.Type.class));
    }

    private static int number(Map<String, String> parameters, String name, int ifMissing) {
        String value = parameters.get(name);
        try {
            return value == null ? ifMissing : Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " must be a whole number, not '" + value + "'", e);
        }
    }

    /** The heroes of this view, in its order. */
    public WorkerQuery heroes() {
        return sort(WorkerQuery.all().nameContains(search));
    }

    /** Gives a query the order of this view. */
    public WorkerQuery sort(WorkerQuery found) {
        WorkerQuery sorted = switch (order) {
            case "name" -> found;
            case "center" -> found.orderByInstance();
            case "nextTurnAt" -> found.orderByNextTurn();
            default -> found.orderBy(order);
        };
        return descending ? sorted.descending() : sorted;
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
        return order + (descending ? ",desc" : ",asc");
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
    public HeroView sortedBy(String order) {
        return new HeroView(search, order, order.equals(this.order) && !descending, 0, size, events);
    }
}
