package dev.dispatch.engine.spring;

import static dev.dispatch.engine.turn.settings.LibrarySetting.WEB_AUTHORITY;
import static dev.dispatch.engine.turn.settings.LibrarySetting.WEB_ENABLED;
import static dev.dispatch.engine.turn.settings.LibrarySetting.WEB_LOCAL;
import static dev.dispatch.engine.turn.settings.LibrarySetting.WEB_PATH;
import static dev.dispatch.engine.turn.settings.LibrarySetting.WEB_READ_ONLY_ROLE;
import static dev.dispatch.engine.turn.settings.LibrarySetting.WEB_ROLE;
import static dev.dispatch.engine.turn.settings.LibrarySetting.WEB_TRACE_URL;

import dev.dispatch.engine.console.Authorities;
import dev.dispatch.engine.console.ConsoleAccess;
import dev.dispatch.engine.console.ConsoleRoutes;
import dev.dispatch.engine.console.KindLookup;
import dev.dispatch.engine.spring.lifecycle.Engine;
import dev.dispatch.engine.turn.settings.LibrarySetting;
import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.worker.Workers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.web.accept.ApiVersionStrategy;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.support.RouterFunctionMapping;

/**
 * Adds the console and the API of workers to an application with Spring MVC, unless {@code dispatch.web.enabled} is
 * false.
 */
@AutoConfiguration(after = WorkersAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE) // or "after" would pull that configuration forward
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(name = "org.springframework.web.servlet.DispatcherServlet")
@ConditionalOnBean(Engine.class)
@Conditional(WorkersWebConfiguration.Enabled.class)
class WorkersWebConfiguration {
    static final String ROUTES = "dispatchWorkersRoutes";

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    @Bean
    ApplicationRoutes dispatchApplicationRoutes(Environment settings, ObjectProvider<HandlerMapping> mappings) {
        return new ApplicationRoutes(path(settings), mappings);
    }

    @Bean(ROUTES)
    RouterFunction<?> dispatchWorkersRoutes(ApplicationContext application, Engine engine, ApplicationRoutes own) {
        Environment settings = application.getEnvironment();
        ConsoleRoutes console = new ConsoleRoutes(
                path(settings),
                settings.getProperty("spring.application.name", ""),
                access(settings, new Authorities(application)),
                traceUrl(settings),
                new KindLookup(
                        engine::clusterKinds,
                        engine.ownKinds()::containsKey,
                        kind -> engine.kind(kind).strandedShards(),
                        kind -> engine.survey().failedCalls(kind)),
                engine::store,
                engine::instances,
                engine::overview,
                engine::survey,
                engine::pauses);
        return RouterFunctions.nest(own.negate(), console.routes());
    }

    /** Null without API versioning. A condition could not tell, because a {@code WebMvcConfigurer} can turn it on. */
    @Bean("dispatch.consoleMapping")
    @Nullable
    ConsoleMapping dispatchConsoleMapping(
            @Qualifier(ROUTES) RouterFunction<?> console,
            @Qualifier("routerFunctionMapping") ObjectProvider<RouterFunctionMapping> mapping) {
        RouterFunctionMapping original = mapping.getIfAvailable();
        if (original == null) {
            return null;
        }
        ApiVersionStrategy versions = original.getApiVersionStrategy();
        return versions == null ? null : new ConsoleMapping(console, original, versions);
    }

    private static ConsoleAccess access(Environment settings, Authorities authorities) {
        String role = WEB_ROLE.valueIn(settings).strip();
        if (role.isEmpty()) {
            throw new InvalidSettingsException(WEB_ROLE.name(), role, "must be a role, or * for each logged-in user");
        }
        String readOnlyRole = WEB_READ_ONLY_ROLE.valueIn(settings).strip();
        if (!readOnlyRole.isEmpty() && (role.equals("*") || role.equals(readOnlyRole))) {
            throw new InvalidSettingsException(
                    WEB_READ_ONLY_ROLE.name(),
                    readOnlyRole,
                    "%s=%s would let these users change workers; set it to another role"
                            .formatted(WEB_ROLE.name(), role));
        }
        String authority = WEB_AUTHORITY.valueIn(settings).strip();
        if (!authority.isEmpty()) {
            checkAuthority(authority, role, readOnlyRole, authorities);
        }
        boolean local = WEB_LOCAL.valueIn(settings);
        CloudPlatform platform = CloudPlatform.getActive(settings);
        boolean forwardsHeaders = LibrarySetting.bind(settings, "server.forward-headers-strategy", String.class)
                .map(strategy -> !strategy.equalsIgnoreCase("none"))
                .orElse(platform != null && platform.isUsingForwardHeaders());
        if (local && !forwardsHeaders) {
            log.warn(
                    "{}=true: the console needs no login from this machine; set it to false if a proxy runs here",
                    WEB_LOCAL.name());
        }
        return new ConsoleAccess(role, authority, readOnlyRole, local, forwardsHeaders, authorities);
    }

    private static void checkAuthority(String authority, String role, String readOnlyRole, Authorities authorities) {
        String rule = null;
        if (!authorities.areAvailable()) {
            rule = "needs Spring Security; without it, use " + WEB_ROLE.name();
        } else if (authority.equals("*")) {
            rule = "must be an authority such as SCOPE_jobs; %s=* admits each logged-in user"
                    .formatted(WEB_ROLE.name());
        } else if (role.equals("*")) {
            rule = "restricts nobody, because %s=* admits each logged-in user; set that to a role such as DISPATCH"
                    .formatted(WEB_ROLE.name());
        } else if (authority.equals("ROLE_" + readOnlyRole)) {
            rule = "must differ from %s=%s, whose users may only read"
                    .formatted(WEB_READ_ONLY_ROLE.name(), readOnlyRole);
        }
        if (rule != null) {
            throw new InvalidSettingsException(WEB_AUTHORITY.name(), authority, rule);
        }
    }

    private static @Nullable String traceUrl(Environment settings) {
        String url = WEB_TRACE_URL.valueIn(settings).strip();
        if (!url.isEmpty() && !(url.matches("https?://\\S+") && url.contains(ConsoleRoutes.TRACE_ID))) {
            throw new InvalidSettingsException(
                    WEB_TRACE_URL.name(), url, "must be a URL such as https://jaeger.example.com/trace/{traceId}");
        }
        return url.isEmpty() ? null : url;
    }

    private static String path(Environment settings) {
        String path = WEB_PATH.valueIn(settings);
        if (!path.matches("(/[\\w-][\\w.-]*)+/?")) {
            throw new InvalidSettingsException(WEB_PATH.name(), path, "must be a path such as /admin/dispatch");
        }
        return path.replaceFirst("/$", "");
    }

    /** Replaces {@code @ConditionalOnProperty}, which treats {@code off}, {@code no} and {@code 0} as true. */
    static class Enabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return WEB_ENABLED.valueIn(context.getEnvironment());
        }
    }
}
