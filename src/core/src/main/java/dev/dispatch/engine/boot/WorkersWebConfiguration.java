package dev.dispatch.engine.boot;

import dev.dispatch.engine.console.ConsoleRoutes;
import dev.dispatch.engine.settings.InvalidSettingsException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;

/** Adds the console and the API of workers to an application with Spring MVC, unless {@code dispatch.web.enabled} is false. */
@AutoConfiguration(after = WorkersAutoConfiguration.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(name = "org.springframework.web.servlet.DispatcherServlet")
@ConditionalOnBean(WorkerEngine.class)
@Conditional(WorkersWebConfiguration.Enabled.class)
class WorkersWebConfiguration {
    private static final String PATH = "dispatch.web.path";

    @Bean
    ApplicationRoutes dispatchApplicationRoutes(Environment settings, ObjectProvider<HandlerMapping> mappings) {
        return new ApplicationRoutes(path(settings), mappings);
    }

    @Bean
    RouterFunction<?> dispatchWorkersRoutes(Environment settings, WorkerEngine engine, ApplicationRoutes own) {
        ConsoleRoutes console = new ConsoleRoutes(path(settings), engine.kinds(), engine::instances, engine::alone);
        return RouterFunctions.nest(own.negate(), console.routes());
    }

    private static String path(Environment settings) {
        String path =
                WorkersAutoConfiguration.bind(settings, PATH, String.class).orElse("/dispatch");
        if (!path.matches("(/[\\w-][\\w.-]*)+/?")) {
            throw new InvalidSettingsException(PATH, path, "must be a path such as /admin/dispatch");
        }
        return path.replaceFirst("/$", "");
    }

    /** Not {@code @ConditionalOnProperty}, which takes {@code off}, {@code no} and {@code 0} for true. */
    static class Enabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return WorkersAutoConfiguration.bind(context.getEnvironment(), "dispatch.web.enabled", Boolean.class)
                    .orElse(true);
        }
    }
}
