package dev.dispatch.center.superhero.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.superhero.page.history.GeneratedHistory;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.center.web.Visitor;
import dev.dispatch.settings.DispatchProperties;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;

/** The page without JavaScript. */
@CenterTest
record PageTests(Visitor visitor, DispatchProperties properties, Sections sections) {
    @Test
    void pageShowsItsCityCentersAndCharts() {
        assertThat(visitor.page("/").body())
                .contains("<title>Gotham Dispatcher</title>", ">Gotham Dispatcher</a></h1>", "this center", "Shut down")
                .doesNotContain("id=\"message\"")
                .contains(
                        "card center-0 active",
                        "aria-label=\"Share of superheroes at Gotham\"",
                        "<dt>CPU</dt>",
                        "<dt>Backups</dt><dd>None</dd>",
                        "of a core")
                .containsPattern(">Last \\d+ (seconds|minutes)</h2>")
                .containsPattern(">\\d+ (s|min) ago</span>")
                .contains("data-topic=\"/topic/charts\"", "data-topic=\"/topic/takeover\" role=\"status\"");
        // another test may have added other centers to the charts
        await().untilAsserted(
                        () -> assertThat(visitor.page("/").body())
                                .containsPattern(
                                        "<svg viewBox=\"-2 -2 364 104\"[^>]*>\\s*<title[^>]*>Heroes over the last \\d+ (seconds|minutes), [^:]+: now "));
    }

    @Test
    void totalSaysHowManyHeroesFell(@Autowired HazelcastInstance hazelcast) {
        await().untilAsserted(() -> assertThat(visitor.page("/").body()).contains(">0 superheroes in all<"));

        GeneratedHistory.addFalls(sections.history(), sections.clock().millis(), 1_058);

        try {
            await().untilAsserted(() -> assertThat(visitor.page("/").body())
                    .containsPattern(">0 superheroes in all; 1,058 fell in the last \\d+ (seconds|minutes)<"));
        } finally {
            GeneratedHistory.clear(sections.history(), hazelcast);
        }
    }

    @Test
    void creatingHeroKeepsView() {
        visitor.page("/?search=Flash&sort=health,desc");

        HttpResponse<String> sent =
                visitor.form("/heroes", Map.of("name", "Flash", "from", "/?search=Flash&sort=health,desc"));

        assertThat(sent.statusCode()).isEqualTo(303);
        assertThat(sent.headers().firstValue("Location")).hasValue("/?search=Flash&sort=health,desc");
        assertThat(visitor.page("/?search=Flash&sort=health,desc").body())
                .contains("Enlisted <bdi>Flash</bdi>.", "href=\"/heroes/Flash\"");
        assertThat(visitor.page("/").body()).doesNotContain("Enlisted <bdi>Flash</bdi>.");
    }

    @Test
    void refusedNameShowsReasonAndStaysInField() {
        visitor.page("/");
        visitor.form("/heroes", Map.of("name", "y".repeat(65)));
        assertThat(visitor.page("/").body())
                .contains(
                        ">A name has at most 64",
                        "this one has 65",
                        "class=\"failure\"",
                        "value=\"" + "y".repeat(65) + "\"");
        assertThat(visitor.page("/").body()).doesNotContain("yyy");

        // truncated to fit a cookie, without splitting a surrogate pair
        visitor.form("/heroes", Map.of("name", "y".repeat(199) + "\uD83E\uDDB8"));
        assertThat(visitor.page("/").body()).contains("value=\"" + "y".repeat(199) + "\"");
    }

    @Test
    void markupInNameIsEscaped() {
        visitor.page("/");
        visitor.form("/heroes", Map.of("name", "<script>alert(1)</script>"));

        for (int visit = 0; visit < 2; visit++) {
            assertThat(visitor.page("/?search=%3Cscript").body())
                    .contains("&lt;script&gt;alert(1)&lt;/script&gt;")
                    .doesNotContain("<script>");
        }
    }

    @Test
    void foreignFlashCookieIsIgnored() {
        String name = properties.cluster().name() + "-flash";
        for (String cookie : new String[] {"x", "ENLISTED", "NONE:x", "ENLISTED:%zz", "ENLISTED:<b>x"}) {
            assertThat(visitor.get("/", "Accept", "text/html", "Cookie", name + "=" + cookie)
                            .body())
                    .doesNotContain("<b>")
                    .contains("Gotham");
        }
    }

    @Test
    void longTableIsPaginated() {
        visitor.page("/");
        for (int i = 1; i <= 4; i++) {
            visitor.form("/heroes", Map.of("name", "Leaf " + i));
        }

        // without the events, which name other heroes
        String third = visitor.page("/?search=Leaf&sort=name,asc&size=1&number=3")
                .body()
                .split("<section id=\"events\"", 2)[0];
        assertThat(third)
                .contains("Page 3 of 4", "name=\"number\" min=\"1\" max=\"4\" value=\"3\"", "/heroes/Leaf%203")
                .contains(
                        "name=\"search\" value=\"Leaf\"",
                        "data-topic=\"/topic/heroes?search=Leaf&amp;page=2&amp;size=1\"",
                        "href=\"/?search=Leaf&amp;size=1\"",
                        "href=\"/?search=Leaf&amp;page=3&amp;size=1\"",
                        "href=\"/?search=Leaf&amp;sort=name,desc&amp;size=1\"")
                .doesNotContain("/heroes/Leaf%202", "/heroes/Leaf%204");
        assertThat(visitor.page("/?search=Leaf&page=7&size=1").body())
                .contains("This page does not exist.", "href=\"/?search=Leaf&amp;page=3&amp;size=1\"");
        assertThat(visitor.page("/?search=Leaf&size=2").body()).doesNotContain("name=\"number\"");
        assertThat(visitor.page("/?number=0").statusCode()).isEqualTo(400);
        assertThat(visitor.get("/api/heroes?number=1").statusCode()).isEqualTo(400);
    }

    @Test
    void heroPageShowsDetails() {
        visitor.page("/");
        visitor.form("/heroes", Map.of("name", "Alfred"));

        String page = visitor.page("/heroes/Alfred").body();

        assertThat(page)
                .contains(
                        "<title>Alfred – Gotham Dispatcher</title>",
                        "Location history",
                        "<td><span class=\"city center-0\">Gotham</span></td>",
                        "<h3>Health</h3>",
                        "No turns yet.",
                        "<dt>Win rate</dt><dd>–</dd>",
                        "<dd class=\"city center-0\">Gotham</dd>",
                        "name=\"from\" value=\"/heroes/Alfred\"",
                        "Terminate")
                .containsPattern("<dt>Next turn</dt><dd><time class=\"due\" [^>]+>\\d\\d:\\d\\d:\\d\\d UTC<");

        visitor.send("DELETE", "/api/heroes/Alfred", "");
        assertThat(visitor.page("/heroes/Alfred").body())
                .contains("Terminated at", "Location history")
                .doesNotContain("formaction=\"/terminations\"");
        assertThat(visitor.page("/heroes/Alfre").statusCode()).isEqualTo(404);
    }

    @Test
    void scriptsAreCachedAndLargeOnesCompressed() {
        Matcher script = Pattern.compile("(?:defer|type=\"module\") src=\"([^\"]+)\"")
                .matcher(visitor.page("/").body());
        int scripts = 0;
        while (script.find()) {
            String path = script.group(1);
            assertThat(visitor.get(path).headers().firstValue("Cache-Control")).hasValue("max-age=31536000");
            // the page's own modules are imported by the small one that it names
            String large = path.endsWith("/app.js") ? path.replace("app.js", "heroes-table.js") : path;
            HttpResponse<String> compressed = visitor.get(large, "Accept-Encoding", "gzip");
            assertThat(compressed.statusCode()).isEqualTo(200);
            assertThat(compressed.headers().firstValue("Content-Encoding")).hasValue("gzip");
            scripts++;
        }
        assertThat(scripts).isEqualTo(4);
    }

    @Test
    void unknownCenterIsNotShutDown() {
        visitor.page("/");

        assertThat(visitor.form("/centers/00000000-0000-0000-0000-000000000000/shutdown", Map.of())
                        .statusCode())
                .isEqualTo(303);
        assertThat(visitor.page("/").body()).contains("This center has already left.");
        assertThat(visitor.form("/centers/x/shutdown", Map.of()).statusCode()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"en", "de", "ar-EG"})
    void pageAndPushAreEqualInEveryPreferredLanguage(String language) {
        visitor.page("/");
        visitor.form("/heroes", Map.of("name", "Polyglot " + language));
        Section heroes = Section.ofTopic("/topic/heroes?search=polyglot");

        // retried, because a turn in between changes the page
        await().untilAsserted(() -> assertThat(
                        visitor.get("/?search=polyglot", "Accept", "text/html", "Accept-Language", language)
                                .body())
                .contains(sections.render(heroes, sections.model(heroes)).strip()));
    }
}
