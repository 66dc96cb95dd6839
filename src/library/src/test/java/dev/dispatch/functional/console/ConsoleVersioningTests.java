package dev.dispatch.functional.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.spring.UnstartedApplication;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.config.annotation.ApiVersionConfigurer;
import org.springframework.web.servlet.config.annotation.CorsRegistry;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.function.RequestPredicates;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.servlet.function.support.RouterFunctionMapping;
import org.springframework.web.servlet.handler.MappedInterceptor;

/** The console in an application that versions its own API. */
class ConsoleVersioningTests {
    private static final String PREFIX = "spring.mvc.apiversion.";
    private static final String BY_PATH = PREFIX + "use.path-segment=1";
    private static final String LOCAL = "http://localhost:3000";

    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(WebMvcAutoConfiguration.class))
            .withPropertyValues("dispatch.web.role=*")
            .withUserConfiguration(Shop.class, UnstartedApplication.class);

    /** Leaves its name in the answer, and refuses a request whose header {@code Stop} has that name. */
    private record Guard(String name) implements HandlerInterceptor {
        @Override
        public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
            response.addHeader("Guard", name);
            boolean stops = name.equals(request.getHeader("Stop"));
            response.setStatus(stops ? 401 : 200);
            return !stops;
        }
    }

    @RestController
    static class Shop implements WebMvcConfigurer {
        @GetMapping(path = "/api/{version}/orders", version = "1")
        String orders() {
            return "orders";
        }

        @GetMapping(path = "/dispatch/api/drivers", version = "1")
        String drivers() {
            return "drivers";
        }

        @Bean
        @Order(0)
        RouterFunction<ServerResponse> parcels() {
            return RouterFunctions.route()
                    .GET(
                            "/dispatch/api/parcels",
                            RequestPredicates.version("1"),
                            request -> ServerResponse.ok().body("parcels"))
                    .build();
        }

        @Bean
        static MappedInterceptor guard() {
            return new MappedInterceptor(new String[] {"/dispatch/**"}, new Guard("bean"));
        }

        @Override
        public void addInterceptors(InterceptorRegistry interceptors) {
            interceptors.addInterceptor(new Guard("all"));
            interceptors.addInterceptor(new Guard("console")).addPathPatterns("/dispatch/**");
            interceptors.addInterceptor(new Guard("shop")).addPathPatterns("/api/**");
        }

        @Override
        public void addCorsMappings(CorsRegistry rules) {
            rules.addMapping("/dispatch/**").allowedOrigins(LOCAL);
        }
    }

    static class VersionInAHeader implements WebMvcConfigurer {
        @Override
        public void configureApiVersioning(ApiVersionConfigurer versions) {
            versions.useRequestHeader("Version");
        }
    }

    private static MockMvcTester.MockMvcRequestBuilder get(MockMvcTester mvc, String path) {
        return mvc.get().uri(path).principal(() -> "Ada");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "use.path-segment=0",
                "use.path-segment=1",
                "use.path-segment=1 default=1",
                "use.header=Version required=true",
                "use.header=Version default=1",
                "use.query-parameter=version supported=1,2",
                "use.media-type-parameter[application/json]=version"
            })
    void consoleNeedsNoVersion(String settings) {
        application
                .withPropertyValues((PREFIX + settings.replace(" ", " " + PREFIX)).split(" ", -1))
                .run(context -> {
                    MockMvcTester mvc = MockMvcTester.from(context);

                    assertThat(get(mvc, "/dispatch")).hasStatusOk().hasContentTypeCompatibleWith("text/html");
                    assertThat(get(mvc, "/dispatch/workers/devices/7")).hasStatusOk();
                    assertThat(get(mvc, "/dispatch/files/workers/base.css")).hasContentTypeCompatibleWith("text/css");
                    assertThat(get(mvc, "/dispatch/api/none"))
                            .hasStatus(404)
                            .bodyText()
                            .contains("There is no GET");
                    assertThat(mvc.get().uri("/dispatch")).hasStatus(403);
                });
    }

    @Test
    void eachInterceptorGuardsTheConsoleOnce() {
        application.withPropertyValues(BY_PATH).run(context -> {
            MockMvcTester mvc = MockMvcTester.from(context);
            MvcTestResult page = get(mvc, "/dispatch/").exchange();

            assertThat(page).hasStatusOk();
            assertThat(page.getResponse().getHeaders("Guard")).containsExactly("bean", "all", "console");
            assertThat(get(mvc, "/dispatch/").header("Stop", "console"))
                    .hasStatus(401)
                    .hasBodyTextEqualTo("");
        });
    }

    @Test
    void corsRulesApplyToTheConsole() {
        application.withPropertyValues(BY_PATH).run(context -> {
            MockMvcTester mvc = MockMvcTester.from(context);

            assertThat(get(mvc, "/dispatch/").header("Origin", "https://other.example"))
                    .hasStatus(403);
            assertThat(mvc.options()
                            .uri("/dispatch/api/workers")
                            .header("Origin", LOCAL)
                            .header("Access-Control-Request-Method", "GET"))
                    .hasHeader("Access-Control-Allow-Origin", LOCAL);
        });
    }

    @Test
    void routesOfTheApplicationKeepTheirVersions() {
        application.withUserConfiguration(VersionInAHeader.class).run(context -> {
            MockMvcTester mvc = MockMvcTester.from(context);

            assertThat(get(mvc, "/dispatch/")).hasStatusOk();
            assertThat(get(mvc, "/api/1/orders").header("Version", "1")).hasBodyTextEqualTo("orders");
            assertThat(get(mvc, "/api/1/orders").header("Version", "2")).hasStatus(400);
            assertThat(get(mvc, "/api/1/orders")).hasStatus(400);
            assertThat(get(mvc, "/dispatch/api/drivers").header("Version", "1")).hasBodyTextEqualTo("drivers");
            assertThat(get(mvc, "/dispatch/api/drivers")).hasStatus(400);
            assertThat(get(mvc, "/dispatch/api/parcels").header("Version", "1")).hasBodyTextEqualTo("parcels");
            assertThat(context).hasSingleBean(RouterFunctionMapping.class);
        });
    }

    @Test
    void applicationWithoutVersionsGetsNoMapping() {
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(WebMvcAutoConfiguration.class))
                .withUserConfiguration(UnstartedApplication.class)
                .run(context -> assertThat(context.getBeansOfType(HandlerMapping.class))
                        .containsKey("routerFunctionMapping")
                        .doesNotContainKey("dispatch.consoleMapping"));
    }
}
