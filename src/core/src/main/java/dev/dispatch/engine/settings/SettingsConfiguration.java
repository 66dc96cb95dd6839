package dev.dispatch.engine.settings;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Warns of the unknown settings of a center. */
@Configuration(proxyBeanMethods = false)
class SettingsConfiguration {
    /** Before all other beans: a mistyped setting may be why one of them refuses the start. */
    @Bean
    static BeanFactoryPostProcessor unknownSettingsCheck() {
        return beans -> UnknownSettings.warnInCenter(beans.getBean(Environment.class));
    }
}
