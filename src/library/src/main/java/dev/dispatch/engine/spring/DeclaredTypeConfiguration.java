package dev.dispatch.engine.spring;

import dev.dispatch.engine.client.beans.DeclaredTypeCheck;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/**
 * Adds the {@link DeclaredTypeCheck} without a condition, because a hidden job may be the only one of its application.
 */
@AutoConfiguration
class DeclaredTypeConfiguration {
    @Bean(DeclaredTypeCheck.BEAN)
    static DeclaredTypeCheck declaredTypeCheck(ConfigurableListableBeanFactory beans) {
        return new DeclaredTypeCheck(beans);
    }
}
