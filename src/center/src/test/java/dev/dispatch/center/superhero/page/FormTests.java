package dev.dispatch.center.superhero.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.testing.Slow;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.web.util.UriUtils;

/** The forms of the page and their undo. */
@CenterTest
@Slow
record FormTests(Visitor visitor) {
    private static final Pattern UNDO = Pattern.compile("formaction=\"(/terminations/[0-9a-f-]{36}/undo)\"");

    @BeforeEach
    void openPage() {
        visitor.page("/");
    }

    @Test
    void heroesAreTerminatedAfterTheGracePeriod() {
        create("Bane", "Tick, A", "Tick, B", "Tick, C", "Zzmatch A", "A zzmatch B", "Bystander");

        HttpResponse<String> sent = visitor.form("/terminations", Map.of("hero", "Bane", "from", "/?search=Ba"));
        assertThat(sent.statusCode()).isEqualTo(303);
        assertThat(sent.headers().firstValue("Location")).hasValue("/?search=Ba");
        String page = visitor.page("/").body();
        assertThat(page).contains("Terminating <bdi>Bane</bdi> in 5 s.", ">Undo</button>", "\"/heroes/Bane\"");
        assertThat(visitor.page("/").body()).contains("\"/heroes/Bane\"").doesNotContain("id=\"message\"");
        visitor.fields("/terminations", "name=Tick,%20A&name=Tick,%20B");
        assertThat(visitor.page("/").body()).contains("Terminating <bdi>2 superheroes</bdi> in 5 s.");
        // the form ignores selected rows, and its selection may stand in the query
        visitor.fields("/terminations?all=true&search=ZZMATCH", "name=Bystander");
        assertThat(visitor.page("/").body()).contains("Terminating <bdi>2 superheroes</bdi> in 5 s.");

        await().until(() -> Stream.of("Bane", "Tick,%20A", "Tick,%20B", "Zzmatch%20A", "A%20zzmatch%20B")
                .noneMatch(this::exists));
        assertThat(List.of("Tick,%20C", "Bystander")).allMatch(this::exists);
        visitor.form("/terminations", Map.of("hero", "Bane"));
        assertThat(visitor.page("/").body()).contains("Superhero <bdi>Bane</bdi> no longer exists.");
        visitor.form(undo(page), Map.of());
        assertThat(visitor.page("/").body()).contains("Too late to undo", "class=\"failure\"");
        assertThat(visitor.form("/terminations/x/undo", Map.of()).statusCode()).isEqualTo(400);
    }

    @Test
    void terminationCanBeUndone() {
        create("Twoface");
        HttpResponse<String> sent = visitor.form("/terminations", Map.of("hero", "Twoface", "from", "/heroes/Twoface"));
        assertThat(sent.headers().firstValue("Location")).hasValue("/heroes/Twoface");
        String page = visitor.page("/heroes/Twoface").body();
        assertThat(page).contains("Terminating <bdi>Twoface</bdi> in 5 s.", "data-seconds=\"5\"");
        visitor.form("/terminations", Map.of("all", "true", "search", "twof"));
        String second = undo(visitor.page("/").body());

        assertThat(visitor.form(undo(page), Map.of()).statusCode()).isEqualTo(303);
        assertThat(visitor.page("/").body())
                .contains("Termination undone, but another planned termination may include the same superheroes.");
        HttpResponse<String> elsewhere = visitor.form(second, Map.of("from", "//evil.example"));
        assertThat(elsewhere.headers().firstValue("Location")).hasValue("/");
        assertThat(visitor.page("/").body()).contains("Termination undone.");
        assertThat(exists("Twoface")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Twice"})
    void formThatIsSentTwiceEnlistsOneHero(String name) {
        for (int i = 0; i < 2; i++) {
            visitor.form("/heroes", Map.of("name", name, "key", "same form"));
            assertThat(visitor.page("/").body()).contains("Enlisted <bdi>" + name);
        }
        assertThat(visitor.read("/api/heroes").findValuesAsString("name")).hasSize(1);

        visitor.form("/heroes", Map.of("name", name, "key", "next form"));

        assertThat(visitor.page("/").body()).contains(name.isEmpty() ? "Enlisted" : "There is already a superhero");
        assertThat(visitor.read("/api/heroes").findValuesAsString("name")).hasSize(name.isEmpty() ? 2 : 1);
    }

    @Test
    void nameFromRightToLeftIsIsolatedInSentences() {
        String name = "\u05d1\u05d0\u05d8\u05de\u05df";
        visitor.form("/heroes", Map.of("name", name));
        assertThat(visitor.page("/").body()).contains("Enlisted <bdi>" + name + "</bdi>.");
        await().untilAsserted(
                        () -> assertThat(visitor.page("/").body()).contains("<bdi>" + name + "</bdi> enlisted</a>"));

        visitor.form("/heroes", Map.of("name", name));

        assertThat(visitor.page("/").body())
                .contains("There is already a superhero named <bdi>" + name + "</bdi>;", "value=\"" + name + "\"");
    }

    @Test
    void emptySelectionTerminatesNothing() {
        visitor.form("/terminations", Map.of());

        assertThat(visitor.page("/").body()).containsPattern("No superheroes to terminate.</span>\\s*</p>");

        visitor.form("/terminations", Map.of("all", "true", "search", "nobody has this in the name"));
        assertThat(visitor.page("/").body()).contains("No superheroes to terminate.");

        visitor.fields("/terminations", many(501));
        assertThat(visitor.page("/").body()).contains("At most 500 can be chosen by name", "class=\"failure\"");
    }

    @Test
    void batchIsCreatedUnlessItsNumberIsInvalid() {
        visitor.form("/heroes", Map.of("count", "1000"));
        assertThat(visitor.page("/").body()).contains("Enlisted <bdi>1,000 superheroes</bdi>.");

        Map.of(
                        "0", "count must be 1 to 1,000,000, not 0",
                        "1000001", "count must be 1 to 1,000,000, not 1,000,001",
                        "many", "count must be a number from 1 to 1,000,000, not &#39;many&#39;",
                        "10&name=Batman", "Enter a name or a number, not both")
                .forEach((count, words) -> {
                    visitor.fields("/heroes", "count=" + count);
                    assertThat(visitor.page("/").body()).contains(words, "class=\"failure\"");
                });
    }

    @Test
    void shutdownOfLastCenterRequiresCity() {
        String center = visitor.read("/api/centers").path(0).path("id").asString();

        for (Map<String, String> said : List.of(Map.<String, String>of(), Map.of("city", "gotham"))) {
            assertThat(visitor.form("/centers/" + center + "/shutdown", said).statusCode())
                    .isEqualTo(303);
            assertThat(visitor.page("/").body()).contains("<bdi>Gotham</bdi> is the last center", "class=\"failure\"");
        }
        assertThat(visitor.get("/actuator/health/readiness").statusCode()).isEqualTo(200);
    }

    @Test
    void dialogsExplainActions() {
        visitor.form("/heroes", Map.of("name", "O'Zzcurl <i>"));

        String page = visitor.page("/?search=O'Zzcurl%20%3Ci%3E").body();

        assertThat(page)
                .contains("Terminate 1 superhero<", "/terminations?all=true")
                .contains("/api/heroes?search=O%27Zzcurl%20%3Ci%3E&#39;", "{&quot;count&quot;: 1000}")
                .contains("This is the last center.", "name=\"city\"", "/api/centers/")
                .doesNotContain("<i>");
    }

    @Test
    void eventFilterKeepsView() {
        visitor.form("/heroes", Map.of("name", "Feeder"));
        await().untilAsserted(() ->
                assertThat(visitor.page("/?events=ENLISTED").body()).contains("<bdi>Feeder</bdi> enlisted"));

        String joined = visitor.page("/?search=x&events=CENTER_JOINED").body();

        assertThat(joined)
                .contains("<bdi>Gotham</bdi> joined", "data-topic=\"/topic/events?type=CENTER_JOINED\"")
                .contains("href=\"/?search=x\"", "href=\"/?search=x&amp;events=CENTER_JOINED,FALLEN\"")
                .contains("href=\"/?search=x&amp;sort=name,desc&amp;events=CENTER_JOINED\"")
                .doesNotContain("<bdi>Feeder</bdi> enlisted");
    }

    private void create(String... names) {
        for (String name : names) {
            visitor.form("/heroes", Map.of("name", name));
        }
    }

    private static String undo(String page) {
        Matcher matcher = UNDO.matcher(page);
        assertThat(matcher.find()).isTrue();
        return matcher.group(1);
    }

    private boolean exists(String name) {
        return visitor.get("/api/heroes/" + name).statusCode() == 200;
    }

    @Test
    void fiveHundredHeroesCanBeTerminatedTogether() {
        String name = "\uD83E\uDDB8".repeat(61);
        String ticks = IntStream.range(100, 600)
                .mapToObj(i -> "name=" + UriUtils.encode(name + i, StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        visitor.form("/heroes", Map.of("name", name + 599));

        assertThat(visitor.fields("/terminations", ticks).statusCode()).isEqualTo(303);

        assertThat(visitor.page("/").body()).contains("Terminating <bdi>" + name + "599</bdi> in 5 s.");
        assertThat(visitor.fields("/terminations", many(600)).statusCode()).isEqualTo(400);
    }

    private static String many(int count) {
        return IntStream.range(0, count).mapToObj(i -> "name=" + i).collect(Collectors.joining("&"));
    }
}
