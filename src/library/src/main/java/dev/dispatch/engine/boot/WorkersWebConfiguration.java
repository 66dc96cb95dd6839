package dev.dispatch.engine.boot;

import dev.dispatch.engine.console.ConsoleAccess;
import dev.dispatch.engine.console.ConsoleRoutes;
import dev.dispatch.engine.console.KindLookup;
import dev.dispatch.grid.settings.InvalidSettingsException;
import dev.dispatch.worker.Workers;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;

/** Adds the console and the API of workers to an application with Spring MVC, unless {@code dispatch.web.enabled} is false. */
@AutoConfiguration(after = WorkersAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE) // or "after" would pull that configuration forward
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(name = "org.springframework.web.servlet.DispatcherServlet")
@ConditionalOnBean(WorkerEngine.class)
@Conditional(WorkersWebConfiguration.Enabled.class)
class WorkersWebConfiguration {
    static final String ROUTES = "dispatchWorkersRoutes";

    private static final String PATH = "dispatch.web.path";
    private static final String ROLE = "dispatch.web.role";
    private static final String LOCAL = "dispatch.web.local";
    private static final String TRACE_URL = "dispatch.web.trace-url";

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    @Bean
    ApplicationRoutes dispatchApplicationRoutes(Environment settings, ObjectProvider<HandlerMapping> mappings) {
        return new ApplicationRoutes(path(settings), mappings);
    }

    @Bean(ROUTES)
    RouterFunction<?> dispatchWorkersRoutes(Environment settings, WorkerEngine engine, ApplicationRoutes own) {
        ConsoleRoutes console = new ConsoleRoutes(
                path(settings),
                settings.getProperty("spring.application.name", ""),
                access(settings),
                traceUrl(settings),
                new KindLookup(
                        engine::clusterKinds,
                        engine.kinds()::containsKey,
                        kind -> engine.runningKinds().strandedRosters(kind)),
                engine::store,
                engine::instances,
                engine::overview,
                () -> engine.runningKinds().delays());
        return RouterFunctions.nest(own.negate(), console.routes());
    }

    private static ConsoleAccess access(Environment settings) {
        Properties defaults = EngineContext.releasedDefaults();
        String role = WorkersAutoConfiguration.bind(settings, ROLE, String.class)
                .orElse(defaults.getProperty(ROLE, "DISPATCH"))
                .strip();
        if (role.isEmpty()) {
            throw new InvalidSettingsException(ROLE, role, "must be a role, or * for each logged-in user");
        }
        boolean local = WorkersAutoConfiguration.bind(settings, LOCAL, Boolean.class)
                .orElse(Boolean.parseBoolean(defaults.getProperty(LOCAL)));
        CloudPlatform platform = CloudPlatform.getActive(settings);
        boolean forwardsHeaders = WorkersAutoConfiguration.bind(
                        settings, "server.forward-headers-strategy", String.class)
                .map(strategy -> !strategy.equalsIgnoreCase("none"))
                .orElse(platform != null && platform.isUsingForwardHeaders());
        if (local && !forwardsHeaders) {
            log.warn(
                    "{}=true: the console needs no login from this machine; set it to false if a proxy runs here",
                    LOCAL);
        }
        return new ConsoleAccess(role, local, forwardsHeaders);
    }

    private static @Nullable String traceUrl(Environment settings) {
        String url = WorkersAutoConfiguration.bind(settings, TRACE_URL, String.class)
                .orElse("")
                .strip();
        if (!url.isEmpty() && !(url.matches("https?://\\S+") && url.contains(ConsoleRoutes.TRACE_ID))) {
            throw new InvalidSettingsException(
                    TRACE_URL, url, "must be a URL such as https://jaeger.example.com/trace/{traceId}");
        }
        return url.isEmpty() ? null : url;
    }

    private static String path(Environment settings) {
        String path =
                WorkersAutoConfiguration.bind(settings, PATH, String.class).orElse("/dispatch");
        if (!path.matches("(/[\\w-][\\w.-]*)+/?")) {
            throw new InvalidSettingsException(PATH, path, "must be a path such as /admin/dispatch");
        }
        return path.replaceFirst("/$", "");
    }

    /** Replaces {@code @ConditionalOnProperty}, which treats {@code off}, {@code no} and {@code 0} as true. */
    static class Enabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return WorkersAutoConfiguration.bind(context.getEnvironment(), "dispatch.web.enabled", Boolean.class)
                    .orElse(true);
        }
    }
}
