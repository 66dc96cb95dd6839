package dev.dispatch.center.superhero.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.feed.FeedEvent;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.testing.Slow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@CenterTest
@Slow
record EventsSectionTests(TemplateRenderer templates) {
    @Test
    void eventShowsTheTimeOfDay() {
        assertThat(render(Instant.parse("2030-01-02T09:04:05Z"))).contains(">09:04:05<");
    }

    private String render(Instant at) {
        FeedEvent event = new FeedEvent(at, FeedEvent.Type.CENTER_JOINED, "Gotham joined", null, "Gotham");
        return templates.render(
                "sections/events",
                Map.of("events", List.of(event), "eventsTopic", "/topic/events", "fn", new TemplateFunctions()));
    }
}
