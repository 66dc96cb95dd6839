package dev.dispatch.functional.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.spring.UnstartedApplication;
import dev.dispatch.settings.UnknownSettings;
import dev.dispatch.testing.LoggedWarnings;
import dev.dispatch.worker.Workers;
import jakarta.servlet.DispatcherType;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.HttpStatus;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Where the console is, and how it shares that path with the application. */
@ExtendWith(OutputCaptureExtension.class)
class ConsolePathTests {
    private static final String FILE = "/files/workers/workers.css";
    private static final Pattern LINK = Pattern.compile("(?:href|src)=\"([^\"#]+)\"");

    @RegisterExtension
    final LoggedWarnings routeWarnings = new LoggedWarnings(Workers.class);

    @RegisterExtension
    final LoggedWarnings settingWarnings = new LoggedWarnings(UnknownSettings.class);

    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withPropertyValues("dispatch.web.local=true")
            .withUserConfiguration(Parcels.class, UnstartedApplication.class);

    @EnableWebMvc
    @RestController
    static class Parcels implements WebMvcConfigurer {
        @GetMapping("/dispatch")
        String list() {
            return "parcels";
        }

        @PostMapping("/dispatch/workers/new")
        void hire() {}

        @Override
        public void addViewControllers(ViewControllerRegistry views) {
            views.addRedirectViewController("/dispatch/workers/old", "/staff");
            views.addStatusController("/**", HttpStatus.GONE);
        }
    }

    @Test
    void routesOfTheApplicationWinAndAreReported(CapturedOutput output) {
        application.run(context -> {
            MockMvcTester mvc = MockMvcTester.from(context);

            assertThat(mvc.get().uri("/dispatch")).hasBodyTextEqualTo("parcels");
            assertThat(mvc.get().uri("/dispatch/workers/old")).hasRedirectedUrl("/staff");
            assertThat(mvc.get().uri("/dispatch/workers/new")).bodyText().contains(FILE);
            assertThat(output).contains("route /dispatch wins over the console").doesNotContain("route /** ");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "/jobs,        /jobs,                       jobs",
        "/admin/jobs/, /admin/jobs,                 jobs",
        "/admin/jobs,  /admin/jobs/workers/devices, ./.."
    })
    void consoleMovesToItsPath(String path, String page, String base, CapturedOutput output) {
        application.withPropertyValues("dispatch.web.path=" + path).run(context -> {
            MockMvcTester mvc = MockMvcTester.from(context);

            assertThat(mvc.get().uri(page)).bodyText().contains('"' + base + FILE);
            assertThat(mvc.get().uri(path + FILE)).hasContentTypeCompatibleWith("text/css");
            assertThat(mvc.get().uri(path + "/api/workers/none")).hasContentType("application/problem+json");
            assertThat(mvc.get().uri("/dispatch" + FILE)).hasStatus(HttpStatus.GONE);
            assertThat(output).doesNotContain("wins over", "has no effect");
        });
    }

    /** A proxy publishes the console as {@code /jobs/}. Only the second link to relocate.js may leave this path. */
    @Test
    void linksStayInsideTheConsole() {
        application.run(context -> {
            for (String page : List.of("", "workers", "workers/a", "workers/a/", "workers/a/b", "workers/a/b%2Fc")) {
                MvcTestResult answer = MockMvcTester.from(context)
                        .get()
                        .uri(URI.create("/shop/dispatch/" + page))
                        .contextPath("/shop")
                        .exchange();

                assertThat(LINK.matcher(answer.getResponse().getContentAsString())
                                .results()
                                .map(link -> URI.create("/jobs/" + page)
                                        .resolve(link.group(1))
                                        .toString()))
                        .contains("/jobs/", "/jobs" + FILE, "/jobs/api/workers")
                        .filteredOn(link -> !link.startsWith("/jobs/"))
                        .containsExactly("/dispatch/files/workers/relocate.js");
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"/admin/jobs, ../", "/admin/jobs/, ../../", "/admin/jobs/workers/a, ../../../"})
    void pageLinksToRelocateScriptByQueryAndByPath(String page, String toApplication) {
        application.withPropertyValues("dispatch.web.path=/admin/jobs").run(context -> {
            MockMvcTester mvc = MockMvcTester.from(context);

            assertThat(mvc.get().uri(page))
                    .bodyText()
                    .contains(
                            "src=\"?file=relocate.js\"", '"' + toApplication + "admin/jobs/files/workers/relocate.js");
            assertThat(mvc.get().uri(page + "?file=relocate.js")).bodyText().contains("location.replace");
        });
    }

    @Test
    void forwardedPageLinksToThePathOfTheConsole() {
        application.run(context -> assertThat(
                        MockMvcTester.from(context).get().uri("/dispatch/").with(request -> {
                            request.setDispatcherType(DispatcherType.FORWARD);
                            return request;
                        }))
                .bodyText()
                .contains("\"../dispatch" + FILE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "jobs", "/{jobs}", "/jobs/**", "/../jobs"})
    void invalidPathIsRefused(String path) {
        application
                .withPropertyValues("dispatch.web.path=" + path)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("dispatch.web.path=", "must be a path such as /admin/dispatch"));
    }
}
