package dev.dispatch.center.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.superhero.page.live.SlowNetwork;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.NeedsBrowser;
import dev.dispatch.testing.Nightly;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The page of centers with a password behind published ports, in a real browser. */
@NeedsBrowser
@Nightly
class PublishedPortsIT {
    private static final String PASSWORD = "correct horse battery";
    private static final Duration NEXT_CENTER = Duration.ofSeconds(10);
    private static final int FIRST = FreePorts.first();

    @RegisterExtension
    static final NetworkLock network = NetworkLock.ofBrowsers();

    @RegisterExtension
    static final ProcessCluster cluster = ProcessCluster.ofImmortals(Duration.ofSeconds(1))
            .with("DISPATCH_PASSWORD", PASSWORD)
            .with("DISPATCH_PUBLISHED_PORTS", FIRST + "-" + (FIRST + 9));

    private final List<SlowNetwork> published = new ArrayList<>();

    @AfterEach
    void end() throws IOException {
        for (SlowNetwork port : published) {
            port.close();
        }
    }

    @Test
    void pageMovesFromCenterToCenterAndStaysLoggedIn() throws IOException {
        List<CenterProcess> running = cluster.start("Gotham", "Metropolis", "Capitol");
        List<CenterApi> centers = cluster.apis(running);
        SlowNetwork gotham = publish(1, centers.get(0));
        SlowNetwork metropolis = publish(4, centers.get(1));
        try (Browser browser = Browser.open(FIRST + 1)) {
            browser.visit("/?search=Masked");
            browser.awaitText("#message", "Log in to see this page.");
            browser.find("#login [name=password]").sendKeys(PASSWORD);
            browser.click("#login .primary");
            browser.awaitText("#message", "Logged in as dispatcher.");
            browser.awaitText("#centers h3 a[href='http://localhost:" + (FIRST + 4) + "']", "Metropolis");

            enlist(browser, "Masked Two");
            assertThat(browser.run("return location.search")).isEqualTo("?search=Masked");

            gotham.cut();
            running.get(0).kill();
            browser.awaitText(
                    "#connection[data-state=live]", "Gotham is unavailable; connected to Metropolis", NEXT_CENTER);
            enlist(browser, "Masked Three");

            browser.awaitLive();
            // no client has called Capitol when the last center that the page knows is killed
            metropolis.cut();
            running.get(1).kill();
            browser.awaitText("#connection", "No center is reachable; retrying");
            publish(9, centers.get(2));
            browser.awaitText("#connection[data-state=live]", "connected to Capitol");
            browser.awaitText("h1", "Capitol Dispatcher");
            enlist(browser, "Masked Four");
        }
    }

    private static void enlist(Browser browser, String name) {
        browser.find("#new-name").clear();
        browser.find("#new-name").sendKeys(name);
        browser.click(".tools .primary");
        // tells that the next page is there, whose input is empty
        browser.awaitText("#message", "Enlisted " + name + ".");
        browser.awaitText("#heroes tbody", name);
        browser.awaitText(".who", "dispatcher");
    }

    private SlowNetwork publish(int place, CenterApi center) throws IOException {
        SlowNetwork port = new SlowNetwork(FIRST + place, center.url().getPort(), Duration.ZERO);
        published.add(port);
        return port;
    }
}
