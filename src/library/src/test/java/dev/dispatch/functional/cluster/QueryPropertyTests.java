package dev.dispatch.functional.cluster;

import static dev.dispatch.fixtures.DispatchExtension.workers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.testing.Slow;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Status;
import dev.dispatch.worker.TestWorkers;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.WorkerPage;
import dev.dispatch.worker.WorkerQuery;
import dev.dispatch.worker.Workers;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.util.Assert;
import org.springframework.web.context.WebApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Applies random selections to random workers through each interface, and compares each result with a plain list. */
class QueryPropertyTests {
    private static final long SEED = Long.getLong("seed", 157);
    private static final int ROUNDS = Integer.getInteger("rounds", 40);
    private static final int WORKERS = 150;
    private static final String NOTES = "/dispatch/api/workers/notes";
    private static final List<String> NAME_PARTS =
            List.of("7", "1", "/", " ", "a", "B", "b", "Ö", "ö", "İ", "i", "Σ", "ς", "%", "_", "\\", "'", "+", "🦸");
    private static final List<String> TEXT_PARTS =
            List.of("q", "Q", "Ö", "ö", "\\", "\"", "/", "\n", " ", "%", "🦸", "z".repeat(199));
    private static final Comparator<String> TEXTS =
            String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder());

    record Note(String text, int number) {}

    static class Notes implements Worker<Note> {
        @Override
        public Note turn(Note note, Turn turn) {
            return note;
        }

        @Override
        public Schedule schedule(Note note) {
            return Schedule.never();
        }
    }

    @EnableAutoConfiguration
    static class Application {
        @Bean
        Notes notes() {
            return new Notes();
        }
    }

    record Row(String name, Note note, boolean isPaused) {}

    /** Null stands for a filter that is not set. Java compares the field {@code text}, and the API searches it. */
    record Filters(
            @Nullable List<String> names,
            @Nullable String prefix,
            @Nullable String part,
            @Nullable String text,
            boolean isPaused) {
        boolean isBlank() {
            return Stream.of(prefix, part).anyMatch(each -> each != null && each.isBlank());
        }
    }

    record Listing(List<String> names, long total) {}

    /** One of the ways to query. Its methods throw an {@link IllegalArgumentException} for a refusal. */
    interface Interface {
        Map<String, Comparator<Row>> orders();

        boolean matchesText(Note note, String text);

        Listing page(Filters filters, String order, boolean isDescending, int number, int size);

        long terminate(Filters filters);

        long erase(Filters filters);
    }

    @RegisterExtension
    final DispatchExtension dispatch = new DispatchExtension();

    private final Random random = new Random(SEED);
    private final Map<String, Row> living = new TreeMap<>();
    private final Map<String, Row> ended = new TreeMap<>();

    @Test
    void testWorkersAgreeWithAList() {
        Workers<Note> notes = new TestWorkers<>(new Notes(), Note.class, Instant.EPOCH);
        check(notes, new Java(notes));
    }

    @Test
    @Slow
    void javaAndTheApiOfAClusterAgreeWithAList() {
        DataSource store = dispatch.pool(dispatch.memoryDatabase());
        Workers<Note> notes = workers(start(store), "notes");
        Api api = new Api(MockMvcTester.from((WebApplicationContext) start(store)));
        dispatch.awaitMembers();

        check(notes, new Java(notes));
        check(notes, api);
    }

    @Test
    @Slow
    void unpairedSurrogateIsNoQuestionMarkAtAnotherInstance() {
        DataSource store = dispatch.pool(dispatch.memoryDatabase());
        Workers<Note> notes = workers(start(store), "notes");
        start(store);
        dispatch.awaitMembers();
        IntStream.range(0, 40).forEach(each -> notes.enlist(each + "?", new Note(each < 10 ? "\uD800" : "?", 0)));
        await().until(() -> notes.countByInstance().size() == 2);

        assertThat(notes.terminateAll(WorkerQuery.all().nameContains("\uD800"))).isZero();
        assertThat(notes.terminateAll(WorkerQuery.all().where("text", "\uD800")))
                .isEqualTo(10);
    }

    private ConfigurableApplicationContext start(DataSource store) {
        return dispatch.application(Application.class)
                .withWebServer()
                .storingIn(store)
                .properties("dispatch.web.role=*")
                .run();
    }

    private void check(Workers<Note> notes, Interface tested) {
        Set<String> outcomes = new HashSet<>();
        for (int round = 0; round < ROUNDS; round++) {
            refill(notes);
            Filters filters = filters();
            checkPage(tested, filters);
            boolean erases = round % 2 == 0;
            LongSupplier change = () -> erases ? tested.erase(filters) : tested.terminate(filters);
            if (filters.isBlank()) {
                assertThatIllegalArgumentException().as("%s", filters).isThrownBy(change::getAsLong);
                outcomes.add("refused");
            } else {
                List<Row> hit = select(living, tested, filters);
                List<Row> gone = erases && !filters.isPaused() ? select(ended, tested, filters) : List.of();
                assertThat(change.getAsLong()).as("%s", filters).isEqualTo(hit.size() + gone.size());
                hit.forEach(row -> ended.put(row.name(), living.remove(row.name())));
                if (erases) {
                    Stream.concat(hit.stream(), gone.stream()).map(Row::name).forEach(name -> {
                        ended.remove(name);
                        assertThat(notes.findEnded(name)).as(name).isEmpty();
                    });
                }
                outcomes.add(!gone.isEmpty() ? "erased ended" : hit.isEmpty() ? "none" : "changed");
            }
            assertThat(notes.stream().map(Status::name).sorted())
                    .as("%s", filters)
                    .isEqualTo(List.copyOf(living.keySet()));
        }
        assertThat(ended.keySet()).allMatch(name -> notes.findEnded(name).isPresent());
        assertThat(outcomes).contains("refused", "erased ended", "none", "changed");
    }

    private void checkPage(Interface tested, Filters filters) {
        String order = pick(tested.orders().keySet().stream().sorted().toList());
        Comparator<Row> ascending =
                Objects.requireNonNull(tested.orders().get(order)).thenComparing(Row::name, TEXTS);
        boolean isDescending = random.nextBoolean();
        List<Row> all = select(living, tested, filters);
        int size = 1 + random.nextInt(30);
        int number = random.nextInt(1 + all.size() / size);

        List<String> names = all.stream()
                .sorted(isDescending ? ascending.reversed() : ascending)
                .skip((long) number * size)
                .limit(size)
                .map(Row::name)
                .toList();

        assertThat(tested.page(filters, order, isDescending, number, size))
                .as("page %d by %s of %s", number, order, filters)
                .isEqualTo(new Listing(names, all.size()));
    }

    private static List<Row> select(Map<String, Row> rows, Interface tested, Filters filters) {
        return rows.values().stream()
                .filter(row -> filters.names() == null || filters.names().contains(row.name()))
                .filter(row -> filters.prefix() == null || row.name().startsWith(filters.prefix()))
                .filter(row -> filters.part() == null || contains(row.name(), filters.part()))
                .filter(row -> filters.text() == null || tested.matchesText(row.note(), filters.text()))
                .filter(row -> row.isPaused() || !filters.isPaused())
                .toList();
    }

    private static boolean contains(String value, String part) {
        return IntStream.range(0, value.length() + 1)
                .anyMatch(at -> value.regionMatches(true, at, part, 0, part.length()));
    }

    /** Some new workers take the names of ended ones. */
    private void refill(Workers<Note> notes) {
        Map<String, Note> added = new HashMap<>();
        List<String> paused = new ArrayList<>();
        while (living.size() < WORKERS) {
            Row row = new Row(
                    Workers.normalize(text(NAME_PARTS, 1, 5)),
                    new Note(text(TEXT_PARTS, 0, 4), random.nextInt(21) - 10),
                    random.nextInt(20) == 0);
            if (!row.name().isEmpty() && living.putIfAbsent(row.name(), row) == null) {
                ended.remove(row.name());
                added.put(row.name(), row.note());
                paused.addAll(row.isPaused() ? List.of(row.name()) : List.of());
            }
        }
        assertThat(notes.enlist(added)).isEqualTo(added.size());
        paused.forEach(notes::pause);
    }

    private Filters filters() {
        if (random.nextInt(8) == 0) {
            List<String> known = Stream.concat(living.keySet().stream(), ended.keySet().stream())
                    .toList();
            return new Filters(List.of(pick(known), pick(known), "nobody"), null, null, null, false);
        }
        return new Filters(
                null,
                random.nextInt(3) == 0 ? text(NAME_PARTS, 0, 2).replace("  ", " ") : null,
                random.nextInt(3) == 0 ? text(NAME_PARTS, 0, 2).replace("  ", " ") : null,
                random.nextInt(3) == 0 ? pick(List.of("q", "ö")) + text(TEXT_PARTS.subList(0, 11), 0, 1) : null,
                random.nextInt(8) == 0);
    }

    private String text(List<String> parts, int least, int most) {
        return Stream.generate(() -> pick(parts))
                .limit(random.nextInt(least, most + 1))
                .collect(Collectors.joining());
    }

    private String pick(List<String> all) {
        return all.get(random.nextInt(all.size()));
    }

    private record Java(Workers<Note> notes) implements Interface {
        @Override
        public Map<String, Comparator<Row>> orders() {
            return Map.of(
                    "name", (_, _) -> 0,
                    "text", comparing(row -> row.note().text(), TEXTS),
                    "number", Comparator.comparingInt(row -> row.note().number()));
        }

        @Override
        public boolean matchesText(Note note, String text) {
            return note.text().equals(text);
        }

        @Override
        public Listing page(Filters filters, String order, boolean isDescending, int number, int size) {
            WorkerQuery query =
                    order.equals("name") ? query(filters) : query(filters).orderBy(order);
            WorkerPage<Note> page = notes.page(isDescending ? query.descending() : query, number, size);
            assertThat(notes.count(query)).isEqualTo(page.totalElements());
            return new Listing(page.content().stream().map(Status::name).toList(), page.totalElements());
        }

        @Override
        public long terminate(Filters filters) {
            return notes.terminateAll(query(filters));
        }

        @Override
        public long erase(Filters filters) {
            return notes.eraseAll(query(filters));
        }

        private static WorkerQuery query(Filters filters) {
            WorkerQuery query = WorkerQuery.all();
            query = filters.names() == null ? query : query.nameIn(filters.names());
            query = filters.prefix() == null ? query : query.nameStartsWith(filters.prefix());
            query = filters.part() == null ? query : query.nameContains(filters.part());
            query = filters.text() == null ? query : query.where("text", filters.text());
            return filters.isPaused() ? query.status(WorkerQuery.Condition.PAUSED) : query;
        }
    }

    private record Api(MockMvcTester mvc) implements Interface {
        @Override
        public Map<String, Comparator<Row>> orders() {
            return Map.of("name", (_, _) -> 0, "paused", comparing(Row::isPaused));
        }

        @Override
        public boolean matchesText(Note note, String text) {
            return contains("{\"text\":\"%s\",\"number\":%d}".formatted(note.text(), note.number()), text)
                    || (text.contains("\\") && contains(JsonMapper.shared().writeValueAsString(note), text));
        }

        /** A list takes no names, so this method filters them itself. */
        @Override
        public Listing page(Filters filters, String order, boolean isDescending, int number, int size) {
            String query = parameters(filters).entrySet().stream()
                    .map(each -> "&" + each.getKey() + "=" + URLEncoder.encode(each.getValue(), UTF_8))
                    .collect(Collectors.joining());
            String sorted = NOTES + "?sort=" + order + (isDescending ? ",desc" : "") + query;
            if (filters.names() != null) {
                List<String> found = get(sorted + "&size=500").names().stream()
                        .filter(filters.names()::contains)
                        .toList();
                return new Listing(
                        found.stream().skip((long) number * size).limit(size).toList(), found.size());
            }
            return get(sorted + "&page=" + number + "&size=" + size);
        }

        private Listing get(String address) {
            JsonNode page = read(
                    mvc.get().uri(URI.create(address)).principal(() -> "ada").exchange());
            return new Listing(
                    page.get("content").findValuesAsString("name"),
                    page.at("/page/totalElements").asLong());
        }

        @Override
        public long terminate(Filters filters) {
            return post("terminate", filters);
        }

        @Override
        public long erase(Filters filters) {
            return post("erase", filters);
        }

        private long post(String action, Filters filters) {
            Map<String, ?> body = filters.names() != null
                    ? Map.of("names", filters.names())
                    : parameters(filters).isEmpty() ? Map.of("all", true) : parameters(filters);
            return read(mvc.post()
                            .uri(NOTES + "/" + action)
                            .principal(() -> "ada")
                            .contentType(MediaType.APPLICATION_JSON)
                            .content(JsonMapper.shared().writeValueAsBytes(body))
                            .exchange())
                    .get("workers")
                    .asLong();
        }

        private static Map<String, String> parameters(Filters filters) {
            Map<String, String> parameters = new TreeMap<>();
            parameters.compute("prefix", (_, _) -> filters.prefix());
            parameters.compute("search", (_, _) -> filters.part());
            parameters.compute("state", (_, _) -> filters.text());
            parameters.compute("status", (_, _) -> filters.isPaused() ? "paused" : null);
            return parameters;
        }

        private static JsonNode read(MvcTestResult result) {
            JsonNode answer = JsonMapper.shared().readTree(result.getResponse().getContentAsByteArray());
            Assert.isTrue(result.getResponse().getStatus() != 400, answer::toString);
            assertThat(result).as("%s", answer).hasStatusOk();
            return answer;
        }
    }
}
