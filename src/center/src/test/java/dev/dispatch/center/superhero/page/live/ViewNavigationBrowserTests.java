package dev.dispatch.center.superhero.page.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.registry.HeroRegistry;
import dev.dispatch.center.web.CenterTest;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.NeedsBrowser;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Search, sort and paging without a page load, in a real browser. */
@NeedsBrowser
@CenterTest
class ViewNavigationBrowserTests {
    private final HeroRegistry registry;

    @AutoClose
    private final Browser browser;

    ViewNavigationBrowserTests(@LocalServerPort int port, HeroRegistry registry) {
        this.registry = registry;
        this.browser = Browser.open(port);
    }

    @BeforeEach
    void enlist() {
        for (int i = 1; i <= 4; i++) {
            registry.enlist("Listed " + i);
        }
    }

    @Test
    void viewChangesWithoutAPageLoadAndTheBackButtonReturns() {
        browser.show("/").run("window.loadedOnce = true");
        browser.find("#search").sendKeys("Listed\n");
        browser.awaitText("#heroes caption", "4 superheroes matching “Listed”");
        // in one script, so that the click meets the table of the view before
        browser.run("""
                const size = document.getElementById("size");
                size.value = "10";
                size.dispatchEvent(new Event("change", { bubbles: true }));
                document.querySelector("#heroes thead a[href*='sort=name,desc']").click();
                """);
        browser.awaitText("#heroes tbody tr:first-child th", "Listed 4");
        assertThat(browser.find("#heroes thead [aria-sort=descending]").getText())
                .startsWith("Name");
        assertThat(search()).isEqualTo("?search=Listed&sort=name,desc&size=10");
        browser.click("#heroes tbody th a");
        browser.awaitText("#hero h2", "Listed 4");
        browser.awaitLive();

        browser.back();
        browser.awaitText("#heroes tbody tr:first-child th", "Listed 4");
        assertThat(search()).isEqualTo("?search=Listed&sort=name,desc&size=10");
        browser.back();
        browser.awaitText("#heroes tbody tr:first-child th", "Listed 1");
        assertThat(search()).isEqualTo("?search=Listed&size=10");
        browser.back();
        browser.find("#heroes[data-topic$='search=Listed']");
        assertThat(value("search") + value("size")).isEqualTo("Listed50");
        browser.back();
        browser.awaitNone("#heroes caption bdi");
        assertThat(search() + value("search")).isEmpty();
        assertThat(browser.run("return window.loadedOnce")).isEqualTo(true);
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void visitThatReplacesAHalfLoadedOneLogsNoError() {
        browser.show("/").run("""
                addEventListener("turbo:before-fetch-response", () => Turbo.visit("/?search=Listed"), { once: true });
                Turbo.visit("/?size=10");
                """);

        browser.awaitText("#heroes caption", "4 superheroes matching “Listed”");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void pageIsSelectedByItsNumber() {
        browser.show("/?search=Listed&size=1").run("window.loadedOnce = true");

        browser.find("#page-number").clear();
        browser.find("#page-number").sendKeys("3\n");
        browser.awaitText("#heroes .pages", "Page 3 of 4");
        assertThat(search()).isEqualTo("?search=Listed&page=2&size=1");

        browser.click("#heroes [rel=next]");
        browser.awaitText("#heroes .pages", "Page 4 of 4");
        browser.find("#page-number[value='4']");
        assertThat(value("page-number")).isEqualTo("4");
        assertThat(browser.run("return window.loadedOnce")).isEqualTo(true);
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void pushOfThePreviousViewIsDroppedAndTheEventFilterKeepsTheNewView() {
        browser.show("/?search=Listed");

        // in one script, so that the view changes before the browser renders the push
        browser.run("""
                Turbo.renderStreamMessage(`<turbo-stream action="replace" method="morph" target="heroes">
                    <template>${document.getElementById("heroes").outerHTML}</template></turbo-stream>`);
                const field = document.getElementById("search");
                field.value = "Listed 2";
                field.form.requestSubmit();
                """);
        browser.awaitText("#heroes caption", "1 superhero matching “Listed 2”");

        browser.click(".feed-filter a[href$='events=FALLEN']");
        browser.find("#events[data-topic$='type=FALLEN']");
        assertThat(search()).isEqualTo("?search=Listed%202&events=FALLEN");
    }

    private String search() {
        return String.valueOf(browser.run("return location.search"));
    }

    private String value(String id) {
        return String.valueOf(browser.run("return document.getElementById('" + id + "').value"));
    }
}
