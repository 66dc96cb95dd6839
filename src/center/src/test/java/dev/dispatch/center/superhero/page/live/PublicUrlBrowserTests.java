package dev.dispatch.center.superhero.page.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.center.DispatchApplication;
import dev.dispatch.testing.Browser;
import dev.dispatch.testing.FreePorts;
import dev.dispatch.testing.NeedsBrowser;
import dev.dispatch.testing.Slow;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Centers on different hosts, in a real browser, for which all names below localhost are this machine. */
@NeedsBrowser
@Slow
class PublicUrlBrowserTests {
    private final String cluster = UUID.randomUUID().toString();
    private final int first = FreePorts.first();
    private final int second = first + 1;

    @Test
    void pageGoesOnAtOtherHostAndItsFormsWorkThere() {
        try (var _ = start("Metropolis", second);
                Browser browser = Browser.open(first)) {
            try (var _ = start("Gotham", first)) {
                browser.visitUrl("http://gotham.localhost:" + first);
                browser.awaitLive();
                browser.find("#centers h3 a[href='http://metropolis.localhost:" + second + "']");
                browser.find("#new-name").sendKeys("Commuter");
            }
            browser.awaitText("#connection[data-state=live]", "Gotham is unavailable; connected to Metropolis");

            browser.click(".tools .primary");

            browser.awaitText("#heroes tbody th", "Commuter");
            assertThat(browser.run("return location.host")).isEqualTo("metropolis.localhost:" + second);
        }
    }

    private ConfigurableApplicationContext start(String city, int port) {
        return new SpringApplicationBuilder(DispatchApplication.class)
                .run(
                        "--dispatch.city=" + city,
                        "--dispatch.port=" + port,
                        "--dispatch.public-url=http://%s.localhost:%d/".formatted(city.toLowerCase(Locale.ROOT), port),
                        "--dispatch.cluster.name=" + cluster,
                        "--dispatch.cluster.port=15781",
                        "--dispatch.cluster.members=127.0.0.1:15781",
                        "--dispatch.hero.max-wound=0");
    }
}
