package dev.dispatch.center.superhero.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.superhero.Career;
import dev.dispatch.center.superhero.Superhero;
import dev.dispatch.center.superhero.Superhero.Activity;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TemplateFunctionsTests {

    @Test
    void neighboursInListOfCitiesHaveDifferentColours() {
        assertThat(List.of(
                        "Gotham",
                        "Metropolis",
                        "Capitol",
                        "Star City",
                        "Central City",
                        "Coast City",
                        "Keystone City",
                        "Bludhaven",
                        "Smallville"))
                .extracting(TemplateFunctions::cityClass)
                .containsExactlyElementsOf(
                        IntStream.range(0, 9).mapToObj(i -> "center-" + i % 8).toList());
    }

    @Test
    void everyCityHasColour() {
        assertThat(List.of("", "x", "Star City", "\uD83E\uDDB8", "Krypton"))
                .extracting(TemplateFunctions::cityClass)
                .allMatch(css -> css.matches("center-[0-7]"));
    }

    @Test
    void cssClassFollowsEventType() {
        FeedEvent event = new FeedEvent(Instant.EPOCH, FeedEvent.Type.CENTER_JOINED, "Gotham joined", null, "Gotham");

        assertThat(TemplateFunctions.eventClass(event.type())).isEqualTo("event-center-joined");
    }

    @Test
    void winRateIsDashBeforeFirstFight() {
        assertThat(TemplateFunctions.winRate(hero(0, 0))).isEqualTo("–");
        assertThat(TemplateFunctions.winRate(hero(2, 1))).isEqualTo("67 %");
    }

    private static Superhero hero(int won, int lost) {
        return new Superhero(100, Activity.RESTING, won, lost, 5, Career.begin(1, "Gotham", 0));
    }

    @Test
    void namesAreIsolatedAndEscaped() {
        assertThat(TemplateFunctions.isolate("<b> & bdi moved from bdi to <b>", Arrays.asList(null, "<b>", "bdi", "X")))
                .isEqualTo("<bdi>&lt;b&gt;</bdi> &amp; <bdi>bdi</bdi> moved from bdi to &lt;b&gt;");
    }
}
