package dev.dispatch.functional.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.spring.UnstartedApplication;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.filter.ForwardedHeaderFilter;
import org.springframework.web.servlet.function.RouterFunction;

/** Who may use the console. */
class ConsoleAccessTests {

    private static final String LOCAL = "dispatch.web.local=true";

    /** The detail of a refusal; empty if the request is admitted. */
    private static String refusal(Consumer<MockHttpServletRequest> change, String... settings) {
        AtomicReference<String> detail = new AtomicReference<>();
        new WebApplicationContextRunner()
                .withUserConfiguration(UnstartedApplication.class)
                .withPropertyValues(settings)
                .run(context -> {
                    MvcTestResult result = MockMvcTester.create(
                                    MockMvcBuilders.routerFunctions(context.getBean(RouterFunction.class))
                                            .addFilter(new ForwardedHeaderFilter(false))
                                            .build())
                            .get()
                            .uri("/dispatch")
                            .with(request -> {
                                change.accept(request);
                                return request;
                            })
                            .exchange();
                    assertThat(result.getResponse().getStatus()).isIn(200, 403);
                    detail.set(
                            result.getResponse().getStatus() == 200
                                    ? ""
                                    : result.getResponse().getContentAsString());
                });
        return Objects.requireNonNull(detail.get());
    }

    private static Consumer<MockHttpServletRequest> user(String role) {
        return request -> {
            request.setRemoteAddr("192.0.2.7");
            request.setUserPrincipal(() -> "Ada");
            request.addUserRole(role);
        };
    }

    @Test
    void thisMachineIsToldWhichLineToAdd() {
        assertThat(refusal(request -> {})).contains("with the role DISPATCH", "add dispatch.web.local=true");
        assertThat(refusal(request -> request.addHeader("Origin", "http://localhost:8080"), LOCAL))
                .isEmpty();
    }

    @Test
    void userNeedsTheRole() {
        assertThat(refusal(user("CUSTOMER"))).contains("lacks the role DISPATCH", "dispatch.web.role");
        assertThat(refusal(user("DISPATCH"))).isEmpty();
        assertThat(refusal(user("ADMIN"), "dispatch.web.role=ADMIN")).isEmpty();
        assertThat(refusal(user("CUSTOMER"), "dispatch.web.role=*")).isEmpty();
        assertThat(refusal(request -> {}, "dispatch.web.role=*")).contains("Log in");
    }

    @Test
    void readOnlyRoleAdmitsOnlyItsUsers() {
        String setting = "dispatch.web.read-only-role=";

        assertThat(refusal(user("SUPPORT"))).contains("lacks the role DISPATCH");
        assertThat(refusal(user("SUPPORT"), setting + "SUPPORT")).isEmpty();
        assertThat(refusal(user("CUSTOMER"), setting + "SUPPORT")).contains("lacks the role DISPATCH");
        assertThat(refusal(user("CUSTOMER"), setting + "*")).isEmpty();
        assertThat(refusal(request -> {}, setting + "*")).contains("Log in");
    }

    @ParameterizedTest
    @CsvSource({
        "POST, instances/1/drain",
        "POST, kinds/mails/pause",
        "POST, kinds/mails/dead-letters/discard",
        "POST, kinds/mails/messages/retry",
        "POST, workers/mails/terminate",
        "POST, workers/mails/retry",
        "POST, workers/mails/edit",
        "POST, workers/mails/erase",
        "DELETE, workers/mails",
        "DELETE, workers/mails/Ada"
    })
    void readOnlyRoleMayChangeNothing(String method, String path) {
        Consumer<MockHttpServletRequest> change = user("SUPPORT").andThen(request -> {
            request.setRemoteAddr("127.0.0.1");
            request.setMethod(method);
            request.setRequestURI("/dispatch/api/" + path);
        });

        assertThat(refusal(change, LOCAL, "dispatch.web.read-only-role=SUPPORT"))
                .contains("may only read; changes need the role DISPATCH");
    }

    @ParameterizedTest
    @CsvSource({"*", "SUPPORT"})
    void readOnlyRoleThatWouldRestrictNobodyIsRefused(String role) {
        new WebApplicationContextRunner()
                .withUserConfiguration(UnstartedApplication.class)
                .withPropertyValues("dispatch.web.role=" + role, "dispatch.web.read-only-role=SUPPORT")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("set it to another role"));
    }

    @ParameterizedTest
    @CsvSource({
        "Host, shop.example",
        "X-Forwarded-For, 127.0.0.1",
        "X-Forwarded-Proto, http",
        "Forwarded, for=127.0.0.1",
        "X-Real-IP, 192.0.2.7",
        "Via, 1.1 proxy",
        "Origin, https://localhost.shop.example"
    })
    void headerOfAProxyClosesTheConsole(String header, String value) {
        assertThat(refusal(request -> request.addHeader(header, value), LOCAL)).contains("behind a proxy");
    }

    @Test
    void otherSignsOfAProxyCloseTheConsole() {
        assertThat(List.of(
                        refusal(request -> request.setRemoteAddr("192.0.2.7"), LOCAL),
                        refusal(request -> request.setProtocol("HTTP/1.0"), LOCAL),
                        refusal(request -> {}, LOCAL, "server.forward-headers-strategy=native"),
                        refusal(request -> {}, LOCAL, "spring.main.cloud-platform=kubernetes")))
                .allMatch(detail -> detail.contains("behind a proxy"));
    }
}
