package dev.dispatch.functional.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dispatch.engine.spring.UnstartedApplication;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.io.UnsupportedEncodingException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.security.access.hierarchicalroles.RoleHierarchy;
import org.springframework.security.access.hierarchicalroles.RoleHierarchyImpl;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.core.GrantedAuthorityDefaults;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.web.servletapi.SecurityContextHolderAwareRequestWrapper;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.servlet.function.RouterFunction;

/** What the authorities and the role hierarchy of Spring Security allow in the console. */
class ConsoleAuthorityTests {
    private static final String AUTHORITY = "dispatch.web.authority=SCOPE_jobs";
    private static final String SUPPORT = "dispatch.web.read-only-role=SUPPORT";

    private enum Access {
        NONE,
        READ,
        CHANGE
    }

    private final WebApplicationContextRunner application =
            new WebApplicationContextRunner().withUserConfiguration(UnstartedApplication.class);

    private String prefix = "ROLE_";

    @AfterEach
    void logOut() {
        SecurityContextHolder.clearContext();
    }

    private WebApplicationContextRunner withHierarchy(String... lines) {
        return application.withBean(
                RoleHierarchy.class, () -> RoleHierarchyImpl.fromHierarchy(String.join("\n", lines)));
    }

    private MockMvcTester logIn(ApplicationContext context, String... authorities) {
        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("Ada", "", authorities));
        Filter security = (request, response, chain) -> chain.doFilter(
                new SecurityContextHolderAwareRequestWrapper((HttpServletRequest) request, prefix), response);
        return MockMvcTester.create(MockMvcBuilders.routerFunctions(context.getBean(RouterFunction.class))
                .addFilter(security)
                .build());
    }

    /** Also checks that the page and the API agree. */
    private Access access(ApplicationContext context, String... authorities) throws UnsupportedEncodingException {
        MockMvcTester mvc = logIn(context, authorities);
        MvcTestResult page = mvc.get().uri("/dispatch").exchange();
        boolean mayChange = page.getResponse().getContentAsString().contains("data-access=\"full\"");

        assertThat(page.getResponse().getStatus()).isIn(200, 403);
        assertThat(mvc.post().uri("/dispatch/api/none")).hasStatus(mayChange ? 404 : 403);
        return mayChange ? Access.CHANGE : page.getResponse().getStatus() == 200 ? Access.READ : Access.NONE;
    }

    @Test
    void hierarchyCountsForBothRolesAndTheAuthority() {
        withHierarchy(
                        "ROLE_OWNER > ROLE_ADMIN > ROLE_DISPATCH > ROLE_SUPPORT > ROLE_USER",
                        "SCOPE_all > SCOPE_jobs",
                        "SCOPE_jobs.read > ROLE_SUPPORT")
                .withPropertyValues(AUTHORITY, SUPPORT)
                .run(context -> {
                    assertThat(access(context, "ROLE_OWNER")).isEqualTo(Access.CHANGE);
                    assertThat(access(context, "ROLE_ADMIN", "ROLE_SUPPORT")).isEqualTo(Access.CHANGE);
                    assertThat(access(context, "ROLE_DISPATCH")).isEqualTo(Access.CHANGE);
                    assertThat(access(context, "SCOPE_all")).isEqualTo(Access.CHANGE);
                    assertThat(access(context, "SCOPE_jobs.read")).isEqualTo(Access.READ);
                    assertThat(access(context, "ROLE_SUPPORT")).isEqualTo(Access.READ);
                    assertThat(access(context, "ROLE_USER", "ADMIN", "DISPATCH"))
                            .isEqualTo(Access.NONE);
                    assertThat(access(context)).isEqualTo(Access.NONE);
                });
    }

    @Test
    void authorityAdmitsBesideTheRole() {
        application.withPropertyValues(AUTHORITY).run(context -> {
            assertThat(access(context, "SCOPE_jobs")).isEqualTo(Access.CHANGE);
            assertThat(access(context, "ROLE_DISPATCH")).isEqualTo(Access.CHANGE);
            assertThat(access(context, "ROLE_SCOPE_jobs", "SCOPE_JOBS")).isEqualTo(Access.NONE);
            assertThat(logIn(context).get().uri("/dispatch"))
                    .bodyText()
                    .contains("lacks the role DISPATCH and the authority SCOPE_jobs");
        });
    }

    @Test
    void roleNamesNoBareAuthority() {
        withHierarchy("SCOPE_all > SCOPE_jobs")
                .withPropertyValues("dispatch.web.role=SCOPE_jobs")
                .run(context -> {
                    assertThat(access(context, "ROLE_SCOPE_jobs")).isEqualTo(Access.CHANGE);
                    assertThat(access(context, "SCOPE_all")).isEqualTo(Access.NONE);
                    assertThat(logIn(context, "SCOPE_jobs").get().uri("/dispatch"))
                            .hasStatus(403)
                            .bodyText()
                            .contains("set dispatch.web.authority");
                });
    }

    @Test
    void readOnlyRoleAboveTheRoleStillOnlyReads() {
        withHierarchy("ROLE_SUPPORT > ROLE_DISPATCH > SCOPE_jobs")
                .withPropertyValues(AUTHORITY, SUPPORT)
                .run(context -> assertThat(access(context, "ROLE_SUPPORT")).isEqualTo(Access.READ));
    }

    @Test
    void impliedReadOnlyRoleDoesNotRestrictALocalUser() {
        withHierarchy("ROLE_LEAD > ROLE_SUPPORT")
                .withPropertyValues(SUPPORT, "dispatch.web.local=true")
                .run(context -> {
                    assertThat(access(context, "ROLE_LEAD")).isEqualTo(Access.CHANGE);
                    assertThat(access(context, "ROLE_SUPPORT")).isEqualTo(Access.READ);
                });
    }

    @Test
    void hierarchyUsesTheRolePrefixOfTheApplication() {
        prefix = "GROUP_";
        withHierarchy("GROUP_ADMIN > GROUP_DISPATCH", "ROLE_ADMIN > ROLE_DISPATCH")
                .withBean(GrantedAuthorityDefaults.class, () -> new GrantedAuthorityDefaults(prefix))
                .run(context -> {
                    assertThat(access(context, "GROUP_ADMIN")).isEqualTo(Access.CHANGE);
                    assertThat(access(context, "ROLE_ADMIN")).isEqualTo(Access.NONE);
                });
    }

    @Test
    void grantedRoleThatTheRequestDeniesAdmitsNobody() {
        prefix = "GROUP_";
        application.run(context -> assertThat(access(context, "ROLE_DISPATCH")).isEqualTo(Access.NONE));
    }

    @Test
    void ambiguousHierarchyDoesNotCount() {
        withHierarchy("ROLE_ADMIN > ROLE_DISPATCH")
                .withBean("other", RoleHierarchy.class, () -> RoleHierarchyImpl.fromHierarchy(""))
                .run(context -> assertThat(access(context, "ROLE_ADMIN")).isEqualTo(Access.NONE));
    }

    @ParameterizedTest
    @CsvSource({
        "*,            role=DISPATCH,          must be an authority",
        "SCOPE_jobs,   role=*,                 restricts nobody",
        "ROLE_SUPPORT, read-only-role=SUPPORT, must differ from dispatch.web.read-only-role"
    })
    void authorityThatCannotWorkIsRefused(String authority, String other, String rule) {
        application
                .withPropertyValues("dispatch.web.authority=" + authority, "dispatch.web." + other)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageStartingWith("dispatch.web.authority=" + authority + ": " + rule));
    }

    @Test
    void onlyTheAuthorityNeedsSpringSecurity() {
        WebApplicationContextRunner plain =
                application.withClassLoader(new FilteredClassLoader("org.springframework.security"));

        plain.withPropertyValues(SUPPORT).run(context -> {
            assertThat(access(context, "ROLE_DISPATCH")).isEqualTo(Access.CHANGE);
            assertThat(access(context, "ROLE_USER")).isEqualTo(Access.NONE);
        });
        plain.withPropertyValues(AUTHORITY)
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("needs Spring Security"));
    }
}
