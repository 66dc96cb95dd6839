package dev.dispatch.center.web.security;

import static org.springframework.security.authorization.SingleResultAuthorizationManager.permitAll;

import dev.dispatch.center.cluster.Centers;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.center.web.ProblemDetailsHandler;
import dev.dispatch.center.web.RequestAuditor;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.worker.WorkersUnavailableException;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.security.autoconfigure.actuate.web.servlet.EndpointRequest;
import org.springframework.boot.security.oauth2.server.resource.autoconfigure.OAuth2ResourceServerProperties;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.hierarchicalroles.RoleHierarchy;
import org.springframework.security.access.hierarchicalroles.RoleHierarchyImpl;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.authentication.event.AuthenticationFailureBadCredentialsEvent;
import org.springframework.security.authorization.AuthorityAuthorizationManager;
import org.springframework.security.authorization.AuthorizationManager;
import org.springframework.security.config.ObjectPostProcessor;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.config.annotation.web.configurers.AuthorizeHttpRequestsConfigurer;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.config.observation.SecurityObservationSettings;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.crypto.password.MessageDigestPasswordEncoder;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.server.resource.web.authentication.BearerTokenAuthenticationFilter;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.access.intercept.RequestAuthorizationContext;
import org.springframework.security.web.authentication.session.NullAuthenticatedSessionStrategy;
import org.springframework.security.web.authentication.www.BasicAuthenticationConverter;
import org.springframework.security.web.authentication.www.BasicAuthenticationFilter;
import org.springframework.security.web.context.SecurityContextHolderFilter;
import org.springframework.security.web.csrf.CsrfException;
import org.springframework.security.web.csrf.CsrfFilter;
import org.springframework.security.web.csrf.MissingCsrfTokenException;
import org.springframework.security.web.firewall.HttpFirewall;
import org.springframework.security.web.firewall.StrictHttpFirewall;
import org.springframework.security.web.servlet.util.matcher.PathPatternRequestMatcher;
import org.springframework.security.web.util.matcher.AndRequestMatcher;
import org.springframework.security.web.util.matcher.NegatedRequestMatcher;
import org.springframework.security.web.util.matcher.OrRequestMatcher;
import org.springframework.security.web.util.matcher.RequestMatcher;
import org.springframework.web.context.support.WebApplicationContextUtils;
import org.springframework.web.filter.RequestContextFilter;

/**
 * Decides who may do what. Without a password, everybody may do everything. With one, reading needs a
 * {@link Role#VIEWER}, and a change needs a {@link Role#DISPATCHER}. There are no HTTP sessions, so that every center
 * accepts the forms and logins of every other.
 *
 * <p>The content security policy allows only the center's own scripts, and no frames. A center also bounds the size of
 * requests, and disconnects stalled clients. Requests for pages beyond the first 1,000 heroes run one at a time, so
 * they can get 503.
 */
@Configuration(proxyBeanMethods = false)
class SecurityConfiguration {
    private static final RequestMatcher READ = new NegatedRequestMatcher(CsrfFilter.DEFAULT_CSRF_MATCHER);

    /** The login page and the files that it needs. */
    private static final String[] LOGIN_PAGE = {"/login", "/*.css", "/*.svg", "/js/**", "/webjars/**"};

    /** A page asks whether a center answers. That controller checks the login itself, to add the headers of CORS. */
    private static final RequestMatcher PRESENCE =
            request -> request.getRequestURI().equals("/ws") && request.getHeader(HttpHeaders.UPGRADE) == null;

    /**
     * Browsers send both headers with each request, unlike {@code Sec-Fetch-Dest}, which needs https or localhost. Some
     * programs send one of them.
     */
    private static final RequestMatcher BROWSER = request -> request.getHeader(HttpHeaders.ACCEPT_LANGUAGE) != null
            && String.valueOf(request.getHeader(HttpHeaders.USER_AGENT)).startsWith("Mozilla/5.0 (");

    private static final Authentication MONITOR = UsernamePasswordAuthenticationToken.authenticated(
            "monitor", null, AuthorityUtils.createAuthorityList(Role.MONITOR.authority()));

    private final DispatchProperties properties;
    private final CenterProperties settings;
    private final ObjectProvider<OidcLogin> providers;
    private final BearerTokens tokens;
    private final LoginCookies logins;
    private final LoginThrottle throttle;
    private final HostAndOriginFilter origins;
    private final AuditFilter audit;
    private final LoginController loginPage;

    SecurityConfiguration(
            AllowedHosts hosts,
            Centers centers,
            DispatchProperties properties,
            CenterProperties settings,
            ObjectProvider<OidcLogin> providers,
            ObjectProvider<JwtDecoder> decoders,
            ObjectProvider<OAuth2ResourceServerProperties> resourceServer,
            LoginCookies logins,
            LoginController loginPage,
            CsrfCookies csrfTokens,
            RequestAuditor audit,
            MeterRegistry meters) {
        this.properties = properties;
        this.settings = settings;
        this.providers = providers;
        JwtDecoder decoder = decoders.getIfAvailable();
        if ((providers.getIfAvailable() != null || decoder != null) && !properties.isLoginRequired()) {
            throw new StartRefusedException(
                    "An identity provider needs a DISPATCH_PASSWORD too: without one, everybody may do everything");
        }
        List<String> audiences = decoder == null
                ? List.of()
                : resourceServer.getObject().getJwt().getAudiences();
        if (decoder != null && audiences.stream().allMatch(String::isBlank)) {
            throw new StartRefusedException(
                    "SPRING_SECURITY_OAUTH2_RESOURCESERVER_JWT_AUDIENCES is not set: tokens for other programs would be accepted");
        }
        this.tokens = new BearerTokens(
                settings.monitoring().token(),
                decoder,
                audiences,
                settings.oidc().rolesClaim(),
                settings.monitoring().open());
        this.logins = logins;
        this.loginPage = loginPage;
        this.throttle = new LoginThrottle(meters, tokens);
        this.origins = new HostAndOriginFilter(hosts, centers, csrfTokens, settings);
        this.audit = new AuditFilter(audit);
    }

    /** Programs send their password or token with each request. */
    @Bean
    @Order(1)
    SecurityFilterChain apiSecurity(HttpSecurity http) {
        secure(http.securityMatchers(api -> api.requestMatchers("/api/**", "/actuator/**", "/v3/api-docs*/**")
                        .requestMatchers(EndpointRequest.toAnyEndpoint())))
                .csrf(AbstractHttpConfigurer::disable) // HostAndOriginFilter rejects requests of other sites
                .headers(headers -> headers.contentSecurityPolicy(
                        policy -> policy.policyDirectives("default-src 'none'; frame-ancestors 'none'")))
                .logout(AbstractHttpConfigurer::disable)
                .addFilterBefore(this::identifyReader, BearerTokenAuthenticationFilter.class);
        if (properties.isLoginRequired()) {
            http.httpBasic(basic -> basic.authenticationEntryPoint(this::askForPassword)
                            .withObjectPostProcessor(new OnlyFromPrograms()))
                    .oauth2ResourceServer(server -> server.authenticationEntryPoint(SecurityConfiguration::refuseToken)
                            .bearerTokenResolver(tokens)
                            .opaqueToken(opaque -> opaque.introspector(tokens)))
                    .exceptionHandling(errors -> errors.authenticationEntryPoint(this::askForPassword));
        }
        return http.build();
    }

    /**
     * Accepts the login of a browser for reads: other sites cannot see the answer. If monitoring is open, everybody
     * else is a monitor.
     */
    private void identifyReader(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest http = (HttpServletRequest) request;
        if (READ.matches(http)) {
            Authentication user = properties.isLoginRequired() ? logins.user() : MONITOR;
            if (user == null && settings.monitoring().open()) {
                user = MONITOR;
            }
            if (user != null) {
                SecurityContextHolder.setContext(new SecurityContextImpl(user));
            }
        }
        chain.doFilter(request, response);
    }

    @Bean
    SecurityFilterChain pageSecurity(HttpSecurity http, SecurityHeaders headers, CsrfCookies csrfTokens) {
        secure(http)
                .headers(headers::configurePages)
                .csrf(csrf -> csrf.csrfTokenRepository(csrfTokens)
                        .ignoringRequestMatchers(HostAndOriginFilter::replacesToken)
                        // a login would replace the token, which other open pages use
                        .sessionAuthenticationStrategy(new NullAuthenticatedSessionStrategy()));
        if (!properties.isLoginRequired()) {
            return http.logout(AbstractHttpConfigurer::disable).build();
        }
        providers.ifAvailable(login -> login.configure(http, loginPage));
        return http.securityContext(context -> context.securityContextRepository(logins))
                .formLogin(form -> form.loginPage("/login")
                        .successHandler(loginPage::loggedIn)
                        .failureHandler(loginPage::failed))
                .logout(logout -> logout.logoutSuccessHandler(loginPage::loggedOut))
                .exceptionHandling(errors -> errors.authenticationEntryPoint(loginPage::requireLogin))
                .build();
    }

    private HttpSecurity secure(HttpSecurity http) {
        return http.authorizeHttpRequests(requests -> {
                    if (properties.isLoginRequired()) {
                        requireRoles(requests);
                    } else {
                        requests.anyRequest().permitAll();
                    }
                })
                .sessionManagement(session -> session.sessionCreationPolicy(SessionCreationPolicy.STATELESS))
                .requestCache(AbstractHttpConfigurer::disable)
                .exceptionHandling(errors -> errors.accessDeniedHandler(this::deny))
                .headers(SecurityHeaders::configure)
                // the cookies need it, and a management server with its own port has none
                .addFilterBefore(new RequestContextFilter(), SecurityContextHolderFilter.class)
                .addFilterBefore(origins, CsrfFilter.class)
                .addFilterBefore(new ParameterFilter(), CsrfFilter.class)
                .addFilterBefore(throttle, CsrfFilter.class)
                .addFilterAfter(audit, SecurityContextHolderFilter.class)
                .addFilterAfter(SecurityConfiguration::reportUnavailable, SecurityContextHolderFilter.class);
    }

    /** Filters begin, check and end logins. Their failures do not reach the exception handlers of the controllers. */
    private static void reportUnavailable(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        try {
            chain.doFilter(request, response);
        } catch (WorkersUnavailableException e) {
            ProblemDetailsHandler.unavailable(e, (HttpServletResponse) response);
        }
    }

    private void requireRoles(
            AuthorizeHttpRequestsConfigurer<HttpSecurity>.AuthorizationManagerRequestMatcherRegistry requests) {
        boolean isOpen = settings.reading().open();
        requests.dispatcherTypeMatchers(DispatcherType.ERROR)
                .permitAll()
                // health hides its details from requests without a role
                .requestMatchers(reads("health"), new AndRequestMatcher(READ, PRESENCE))
                .permitAll()
                .requestMatchers(readsPaths("/livez", "/readyz"), readsPaths(LOGIN_PAGE))
                .permitAll()
                .requestMatchers(reads("info", "centers"), new AndRequestMatcher(READ, EndpointRequest.toLinks()))
                .access(isOpen ? permitAll() : hasRole(Role.MONITOR))
                .requestMatchers(reads("metrics", "prometheus", "sbom"))
                .hasRole(Role.MONITOR.name())
                .requestMatchers(reads("auditevents"))
                .hasRole(Role.VIEWER.name())
                .requestMatchers("/audit")
                .hasRole(Role.VIEWER.name())
                // for example a heap dump, which contains the password
                .requestMatchers(EndpointRequest.toAnyEndpoint().excludingLinks())
                .hasRole(Role.DISPATCHER.name())
                .requestMatchers(READ)
                .access(isOpen ? permitAll() : hasRole(Role.VIEWER))
                .anyRequest()
                .hasRole(Role.DISPATCHER.name());
    }

    private static AuthorizationManager<RequestAuthorizationContext> hasRole(Role role) {
        AuthorityAuthorizationManager<RequestAuthorizationContext> check =
                AuthorityAuthorizationManager.hasRole(role.name());
        check.setRoleHierarchy(roles());
        return check;
    }

    private static RequestMatcher readsPaths(String... patterns) {
        return new AndRequestMatcher(
                READ,
                new OrRequestMatcher(Stream.of(patterns)
                        .<RequestMatcher>map(PathPatternRequestMatcher::pathPattern)
                        .toList()));
    }

    private static RequestMatcher reads(String... endpoints) {
        return new AndRequestMatcher(READ, EndpointRequest.to(endpoints));
    }

    /** Whether a browser opens an address, as when its user follows a link. */
    private static boolean isVisit(HttpServletRequest request) {
        return READ.matches(request)
                && BROWSER.matches(request)
                && String.valueOf(request.getHeader(HttpHeaders.ACCEPT)).contains(MediaType.TEXT_HTML_VALUE);
    }

    /** Ignores a password that a browser has remembered, because a logout cannot make the browser forget it. */
    private static final class OnlyFromPrograms implements ObjectPostProcessor<BasicAuthenticationFilter> {

        @Override
        public <O extends BasicAuthenticationFilter> O postProcess(O filter) {
            BasicAuthenticationConverter passwords = new BasicAuthenticationConverter();
            filter.setAuthenticationConverter(request -> isVisit(request) ? null : passwords.convert(request));
            return filter;
        }
    }

    /**
     * Asks a program for HTTP Basic, and sends a browser to the login page. Where that is impossible, a browser gets an
     * unknown scheme, so that it shows no password dialog of its own.
     */
    private void askForPassword(
            HttpServletRequest request, HttpServletResponse response, @Nullable AuthenticationException exception)
            throws IOException {
        ApplicationContext server =
                WebApplicationContextUtils.getRequiredWebApplicationContext(request.getServletContext());
        // A management server with its own port has no login page
        if (isVisit(request) && !WebServerApplicationContext.hasServerNamespace(server, "management")) {
            loginPage.leadToLogin(request, response);
            return;
        }
        response.setHeader(
                HttpHeaders.WWW_AUTHENTICATE,
                (BROWSER.matches(request) ? "X-Basic" : "Basic") + " realm=\"Dispatch\", charset=\"UTF-8\"");
        if (isVisit(request)) { // the error page of a management server would drop the message
            response.setStatus(HttpStatus.UNAUTHORIZED.value());
            response.setContentType(MediaType.TEXT_PLAIN_VALUE);
            response.getWriter().write("Log in on the page of this center, and then reload this address.");
        } else {
            response.sendError(HttpStatus.UNAUTHORIZED.value(), LoginController.LOGIN_NEEDED + ", using HTTP Basic");
        }
    }

    /** Tells the reason only to the audit trail, because the reason can name settings and addresses. */
    private static void refuseToken(
            HttpServletRequest request, HttpServletResponse response, AuthenticationException exception)
            throws IOException {
        // Spring replaces a message that is not ASCII, so the cause has the better one
        request.setAttribute(
                AuditFilter.REASON,
                Objects.requireNonNullElse(exception.getCause(), exception).getMessage());
        response.setHeader(HttpHeaders.WWW_AUTHENTICATE, "Bearer realm=\"Dispatch\", error=\"invalid_token\"");
        response.sendError(
                HttpStatus.UNAUTHORIZED.value(), "The bearer token is not valid. The audit trail has the reason.");
    }

    /** Refuses a request of a user who lacks the role, or a form without its token. */
    private void deny(HttpServletRequest request, HttpServletResponse response, AccessDeniedException denied)
            throws IOException {
        if (MONITOR.equals(SecurityContextHolder.getContext().getAuthentication())) {
            askForPassword(request, response, null); // monitoring is open, and this client has not logged in
            return;
        }
        boolean isApiRead = READ.matches(request) && request.getRequestURI().startsWith("/api/");
        String reason = request.getRemoteUser() + " may not do this; it needs the role "
                + (isApiRead ? "viewer" : "dispatcher");
        if (denied instanceof MissingCsrfTokenException) {
            reason = "The browser did not return the cookie of this page. Go back, reload the page and try again."
                    + " If this message appears again, allow cookies for this site in the browser."
                    + " Behind a proxy: it must send the scheme of the browser in X-Forwarded-Proto.";
        } else if (denied instanceof CsrfException) {
            reason = null; // the error page says that the form has expired
        }
        response.sendError(HttpStatus.FORBIDDEN.value(), reason);
    }

    @EventListener
    void loginFailed(AuthenticationFailureBadCredentialsEvent failure) {
        throttle.count(failure);
    }

    @Bean
    static RoleHierarchy roles() {
        return RoleHierarchyImpl.fromHierarchy("ROLE_DISPATCHER > ROLE_VIEWER > ROLE_MONITOR");
    }

    /** Turns off observations of single filters. They took 10 % of the time of a small request. */
    @Bean
    static SecurityObservationSettings noFilterObservations() {
        return SecurityObservationSettings.noObservations();
    }

    /**
     * Returns a service without users if no password is set; otherwise Spring Boot would create a user and log its
     * password.
     */
    @Bean
    static UserDetailsService users(DispatchProperties properties, PasswordEncoder passwords) {
        String password = properties.password();
        return password == null
                ? new InMemoryUserDetailsManager()
                : new InMemoryUserDetailsManager(User.withUsername(CenterProperties.USER)
                        .password(passwords.encode(password))
                        .roles(Role.DISPATCHER.name())
                        .build());
    }

    /**
     * A fast hash: the password is a setting in plain text, and a slow hash would let attackers exhaust the processor.
     */
    @Bean
    @SuppressWarnings("deprecation") // too weak for stored passwords
    static PasswordEncoder passwords() {
        return new MessageDigestPasswordEncoder("SHA-256");
    }

    /**
     * Accepts every hero's name in a URL. The defaults protect applications whose access rules parse URLs differently
     * than their controllers; here both match the same parsed segments.
     */
    @Bean
    static HttpFirewall firewall() {
        StrictHttpFirewall firewall = new StrictHttpFirewall();
        firewall.setAllowUrlEncodedPercent(true);
        firewall.setAllowUrlEncodedSlash(true);
        firewall.setAllowUrlEncodedDoubleSlash(true);
        firewall.setAllowUrlEncodedPeriod(true);
        firewall.setAllowBackSlash(true);
        firewall.setAllowSemicolon(true);
        return firewall;
    }
}
