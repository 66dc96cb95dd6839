package dev.dispatch.center.web.security;

import dev.dispatch.testing.Browser;
import dev.dispatch.testing.NeedsBrowser;
import dev.dispatch.testing.Slow;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;

@NeedsBrowser
@Slow
@DirtiesContext
@SpringBootTest(
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "dispatch.city=Gotham",
            "dispatch.cluster.name=${random.uuid}",
            "dispatch.reading.open=true",
            "dispatch.password=" + SwaggerLoginBrowserTests.PASSWORD
        })
class SwaggerLoginBrowserTests {
    /** With a character of Latin-1, and one beyond it. */
    static final String PASSWORD = "Königstraße für 5 € im Monat";

    @Test
    void swaggerUiSendsAPasswordThatIsNotAscii(@LocalServerPort int port) {
        try (Browser browser = Browser.open(port)) {
            browser.visit("/swagger-ui/index.html");
            browser.awaitText(".opblock", "/api/heroes", Duration.ofMinutes(2)); // the description is made on demand
            browser.click(".auth-wrapper .authorize");
            browser.find(".auth-container [name=username]").sendKeys("dispatcher");
            browser.find(".auth-container [name=password]").sendKeys(PASSWORD, Keys.ENTER);
            browser.click(".auth-container .btn-done");

            browser.click(".opblock-post [data-path='/api/heroes']");
            browser.click(".try-out__btn");
            browser.click(".execute");

            browser.awaitText(".live-responses-table .response .response-col_status", "201");
        }
    }
}
