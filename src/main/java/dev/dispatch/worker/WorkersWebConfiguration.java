package dev.dispatch.worker;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.servlet.function.RouterFunction;

/** Adds the console and the API of workers to an application with Spring MVC, unless {@code dispatch.web.enabled} is false. */
@AutoConfiguration(after = WorkersAutoConfiguration.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(name = "org.springframework.web.servlet.DispatcherServlet")
@ConditionalOnBean(WorkerEngine.class)
@ConditionalOnProperty(name = "dispatch.web.enabled", matchIfMissing = true)
class WorkersWebConfiguration {
    @Bean
    RouterFunction<?> dispatchWorkersRoutes(WorkerEngine engine) {
        return new WorkersController(engine).routes();
    }
}
