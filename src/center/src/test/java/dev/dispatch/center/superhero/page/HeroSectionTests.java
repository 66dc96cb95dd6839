package dev.dispatch.center.superhero.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.Turn;
import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.center.superhero.registry.PlannedTerminations;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.grid.registry.LocatedWorker;
import dev.dispatch.grid.roster.Tombstone;
import dev.dispatch.grid.roster.WorkerName;
import dev.dispatch.grid.roster.WorkerSelection;
import dev.dispatch.testing.Slow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The page of one superhero in states that are hard to reach through the running program. */
@CenterTest
@Slow
record HeroSectionTests(TemplateRenderer templates, HeroRegistry registry, PlannedTerminations terminations) {
    @Test
    void fallenHeroShowsTimeAndTurns() {
        Instant fell = Instant.parse("2030-01-02T03:04:05Z");
        Tombstone tombstone = new Tombstone(
                Tombstone.Cause.FALLEN,
                fell.toEpochMilli(),
                fell.minusSeconds(12).toEpochMilli(),
                3);

        Turn last = new Turn(3, fell, Turn.Outcome.LOST, -5);

        String section = render(new HeroDetails("Icarus", null, tombstone, List.of(), List.of(last), null));

        assertThat(section)
                .containsSubsequence("Fallen at", "2030-01-02 03:04:05", "after 3 turns")
                .contains("aria-label=\"Health over the last turn: latest -5, lowest -5\"", "d=\"M0 100h0l360 0\"")
                .contains("Times are in UTC.")
                .doesNotContain("Terminated at", "formaction=\"/terminations\"");
    }

    @Test
    void plannedTerminationOffersUndo() {
        LocatedWorker hero = registry.enlist(new WorkerName("Isaac"));
        var plan = terminations.plan(WorkerSelection.named(List.of("Isaac"))).orElseThrow();

        terminations.undo(plan.id());
        String section = render(new HeroDetails("Isaac", hero, null, List.of(), List.of(), plan));

        assertThat(section)
                .contains("Terminating <time", "/terminations/" + plan.id() + "/undo", ">Undo</button>")
                .doesNotContain("formaction=\"/terminations\"");
    }

    private String render(HeroDetails details) {
        Map<String, Object> model = Map.of(
                "hero",
                details,
                "heroTopic",
                "/topic/hero",
                "fn",
                new TemplateFunctions(),
                "curl",
                new CurlCommand("http://localhost:1", false),
                "centers",
                List.of());
        return templates.render("sections/hero", model);
    }
}
