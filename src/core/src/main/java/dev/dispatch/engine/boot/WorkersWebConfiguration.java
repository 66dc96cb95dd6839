package dev.dispatch.engine.boot;

import dev.dispatch.engine.console.ConsoleRoutes;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.web.servlet.function.RouterFunction;

/** Adds the console and the API of workers to an application with Spring MVC, unless {@code dispatch.web.enabled} is false. */
@AutoConfiguration(after = WorkersAutoConfiguration.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(name = "org.springframework.web.servlet.DispatcherServlet")
@ConditionalOnBean(WorkerEngine.class)
@Conditional(WorkersWebConfiguration.Enabled.class)
class WorkersWebConfiguration {
    @Bean
    RouterFunction<?> dispatchWorkersRoutes(WorkerEngine engine) {
        return new ConsoleRoutes(engine.kinds(), engine::centers, engine::alone).routes();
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
