package dev.dispatch.center.superhero.page.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.center.superhero.registry.Termination.Choice;
import dev.dispatch.center.superhero.registry.Terminations;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.NeedsBrowser;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The page while another user plans and undoes terminations, in a real browser. */
@NeedsBrowser
@CenterTest
record UndoBrowserTests(@LocalServerPort int port, HeroRegistry registry, Terminations terminations) {
    /** Stops the page's clock, so that a resting pointer holds the table for as long as the test takes. */
    private static final String HOLD_FOREVER = "const now = performance.now(); performance.now = () => now;";

    private static final String NAMES =
            "return [...document.querySelectorAll('#heroes tbody th a')].map((name) => name.textContent)";

    @Test
    void rowsUnderThePointerShowTerminationsAndStayInPlace() {
        registry.enlist("Held B");
        registry.enlist("Held C");
        try (Browser browser = Browser.open(port)) {
            browser.show("/?search=Held").run(HOLD_FOREVER);
            browser.pointAt("#heroes tbody th");
            registry.enlist("Held A");
            browser.awaitText("#held", "Updates on hold");

            // only rows change, so the center pushes only these rows
            UUID plan = plan("Held A", "Held C");
            browser.awaitText("#heroes tr:last-child.ending .fate", "Terminating in");
            browser.awaitText("#heroes tr:last-child.ending button:enabled", "Undo all 2");
            assertThat(terminations.undo(plan)).isTrue();
            browser.awaitText("#heroes tr:last-child:not(.ending) button", "Terminate");
            assertThat(browser.shows("#heroes .fate")).isFalse();

            // with a new row, it pushes the whole table
            registry.enlist("Held AA");
            plan("Held B");
            browser.awaitText("#heroes tr:first-child.ending button", "Undo");
            assertThat(browser.run(NAMES)).isEqualTo(List.of("Held B", "Held C"));
            browser.click("#heroes tr.ending button");
            browser.awaitText("#message", "Termination undone.");
            assertThat(browser.consoleMessages()).isEmpty();
        }
    }

    @Test
    void rowWithSelectedTextShowsATerminationAndKeepsTheSelection() {
        registry.enlist("Marked");
        try (Browser browser = Browser.open(port)) {
            browser.show("/?search=Marked")
                    .run("getSelection().selectAllChildren(document.querySelector('#heroes tbody th a'))");

            UUID plan = plan("Marked");
            browser.awaitText("#heroes tr.ending button", "Undo");
            assertThat(terminations.undo(plan)).isTrue();
            browser.awaitNone("#heroes tr.ending");

            assertThat(browser.run("return getSelection().toString()")).isEqualTo("Marked");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/?search=Spared", "/heroes/Spared"})
    void messageAboutATerminationDisappearsWhenAnotherUserUndoesIt(String page) {
        registry.enlist("Spared");
        try (Browser browser = Browser.open(port)) {
            // without the timer that hides the message at the end of the grace period
            browser.show(page).run("""
                    const { setTimeout } = window;
                    window.setTimeout = (run, delay) => (delay === %d ? 0 : setTimeout(run, delay));
                    """.formatted(Terminations.GRACE.toMillis()));
            browser.click("button[name=hero]");
            browser.awaitText("#message", "Terminating Spared in 5 s.");

            browser.find(".plans li[hidden]");
            String action = String.valueOf(browser.find("#message button").getDomAttribute("formaction"));
            UUID plan = UUID.fromString(action.replaceAll("/terminations/|/undo", ""));
            assertThat(terminations.undo(plan)).isTrue();

            browser.awaitNone("#message");
            assertThat(browser.consoleMessages()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/?search=Bystander", "/heroes/Bystander"})
    void pageOffersUndoForAHeroThatItDoesNotShow(String page) {
        registry.enlist("Bystander");
        registry.enlist("Unseen");
        try (Browser browser = Browser.open(port)) {
            browser.show(page);

            plan("Unseen");

            browser.awaitText(".plans li", "Terminating Unseen");
            browser.click(".plans button");
            browser.awaitText("#message", "Termination undone.");
            browser.awaitNone(".plans");
            assertThat(browser.consoleMessages()).isEmpty();
        }
    }

    @Test
    void pausedPageCoversNoRowsWithAPlan() {
        registry.enlist("Unseen");
        try (Browser browser = Browser.open(port)) {
            browser.show("/?search=Bystander");
            plan("Unseen");
            browser.awaitText(".plans li", "Terminating Unseen");

            browser.click("#pause");

            assertThat(browser.shows(".plans li")).isFalse();
        }
    }

    private UUID plan(String... names) {
        return terminations
                .plan(Choice.named(List.of(names)), null)
                .orElseThrow()
                .id();
    }
}
