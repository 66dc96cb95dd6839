package dev.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.dispatch.testing.Browser;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.NeedsBrowser;
import dev.dispatch.testing.Nightly;
import dev.dispatch.testing.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code bin/example heroes} in a browser. It runs in a copy of the project, because its build would replace the
 * classes of these tests.
 */
@Nightly
@NeedsBrowser
class HeroesExampleIT {
    private static final String NAME = "<b>Zoë: a/b & c";
    private static final String FIGHTS =
            "return [...document.querySelectorAll('#hero dd')].slice(1).reduce((sum, each) => sum + +each.textContent, 0)";

    /** The first click has removed the first row, so the second one hits the hero that has moved up. */
    private static final String SECOND_CLICK = """
            const original = fetch
            let requests = 0
            window.fetch = (...all) => (requests++, original(...all))
            document.querySelector('.terminate').dispatchEvent(new MouseEvent('click', {bubbles: true, detail: 2}))
            window.fetch = original
            return requests""";

    private final int port = FreePorts.first();

    @Test
    void pageFollowsAHeroThroughTheKillOfItsInstance(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws IOException, InterruptedException {
        Process script = start(folder);
        try (Browser browser = Browser.open(port)) {
            ProcessHandle third = ExamplePictures.awaitThirdInstance(script);
            browser.show("/");
            browser.find("tbody tr:nth-child(12)");

            browser.run("stomp.subscribe('/topic/a', () => window.echo = 1); stomp.publish({destination: '/topic/a'})");

            followThroughKill(browser, third);
            createAndTerminate(browser);
            assertThat(browser.run("return window.echo"))
                    .as("what a browser has sent")
                    .isNull();
            assertThat(browser.accessibilityProblems()).isEmpty();

            // An open page must not make the stop wait for the 30 s of Spring's graceful shutdown
            browser.click("#shutdown");
            browser.awaitText("#connection", "Reconnecting");
            await().atMost(Duration.ofSeconds(25))
                    .until(() ->
                            script.children().filter(HeroesExampleIT::isJava).count() == 1);
            browser.visitUrl("http://localhost:" + (port + 1));
            browser.awaitText("#instances li:only-child", "12 heroes");
            freeze(
                    browser,
                    script.children().filter(HeroesExampleIT::isJava).findAny().orElseThrow());
        } finally {
            script.toHandle().destroy(); // keeps the pipe open, unlike Process.destroy
            script.waitFor();
        }
    }

    private Process start(Path folder) throws IOException {
        String script = "cp -R --parents .mvn mvnw pom.xml LICENSE bin src/*/pom.xml src/*/src/main examples/pom.xml "
                + "examples/*/pom.xml examples/heroes/src \"$0\" && exec \"$0/bin/example\" heroes";
        ProcessBuilder command = new ProcessBuilder("sh", "-c", script, folder.toString()).redirectErrorStream(true);
        // With so few points, no hero falls during the test
        command.environment()
                .putAll(Map.of(
                        "PORT", "" + port, "JAVA_HOME", System.getProperty("java.home"), "HEROES_MAX_POINTS", "1"));
        return command.start();
    }

    private static boolean isJava(ProcessHandle process) {
        return process.info().command().orElse("").endsWith("java");
    }

    private static void followThroughKill(Browser browser, ProcessHandle third) {
        String followAtThird = "[...document.querySelectorAll('tbody tr')]"
                + ".find(row => row.textContent.includes('instance-3'))?.querySelector('.follow').click();"
                + "return document.querySelector('#hero').textContent.includes('instance-3')";
        await().until(() -> Boolean.TRUE.equals(browser.run(followAtThird)));
        await().atMost(Duration.ofMinutes(1)).until(() -> fights(browser) > 0);
        long before = fights(browser);

        third.destroyForcibly();

        browser.awaitNone("#instances li:nth-child(3)");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> fights(browser) > before
                        && !browser.find("#hero").getText().contains("instance-3"));
        browser.find("tbody tr:nth-child(12)");
    }

    private static long fights(Browser browser) {
        return Long.parseLong(String.valueOf(browser.run(FIGHTS)));
    }

    private static void createAndTerminate(Browser browser) {
        create(browser);
        browser.awaitText("#hero h2", NAME);
        browser.awaitText(".follow", NAME);
        create(browser);
        browser.awaitText("#message", NAME + " already exists");

        browser.click(".terminate[value^='<b>']");

        browser.awaitText("#hero", "was terminated");
        browser.awaitNone("tbody tr:nth-child(13)");
        assertThat(browser.run(SECOND_CLICK))
                .as("requests of the second click of a double click")
                .isEqualTo(0L);
    }

    private static void freeze(Browser browser, ProcessHandle instance) {
        browser.awaitLive();
        Signals.send("STOP", instance.pid());
        try {
            browser.awaitText("#connection[data-state=lost]", "Waiting for updates");
        } finally {
            Signals.send("CONT", instance.pid());
        }
        browser.awaitLive();
    }

    private static void create(Browser browser) {
        browser.find("#create input").sendKeys(NAME);
        browser.click("#create button");
    }
}
