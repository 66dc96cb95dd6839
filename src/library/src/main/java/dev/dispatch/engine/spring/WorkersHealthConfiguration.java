package dev.dispatch.engine.spring;

import dev.dispatch.engine.spring.lifecycle.Engine;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/** Adds the health indicator {@code dispatch} to an application with Spring Boot's health. */
@AutoConfiguration(after = WorkersAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE) // or "after" would pull that configuration forward
@ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
@ConditionalOnBean(Engine.class)
@ConditionalOnEnabledHealthIndicator("dispatch")
class WorkersHealthConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "dispatchHealthIndicator")
    DispatchHealthIndicator dispatchHealthIndicator(Engine engine) {
        return new DispatchHealthIndicator(engine);
    }
}
