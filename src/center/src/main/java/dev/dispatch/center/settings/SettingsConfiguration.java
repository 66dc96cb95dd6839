package dev.dispatch.center.settings;

import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.ListenAddress;
import dev.dispatch.engine.settings.SettingNames;
import dev.dispatch.engine.settings.UnknownSettings;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Checks the settings of a center before it joins the cluster. */
@Configuration(proxyBeanMethods = false)
class SettingsConfiguration {
    /** Before all other beans: a mistyped setting may be why one of them refuses the start. */
    @Bean
    static BeanFactoryPostProcessor unknownSettingsCheck() {
        List<String> own = new ArrayList<>(SettingNames.of(CenterProperties.class));
        own.add("store"); // short for store.type
        return beans -> UnknownSettings.warnInProgram(beans.getBean(Environment.class), own);
    }

    /** The member starts after its customizers. */
    @Bean
    MemberConfigCustomizer portCheck(DispatchProperties properties, CenterProperties settings) {
        return config -> {
            ListenAddress.requireUsable(properties);
            HttpAddress.requireFree(settings, ListenAddress.bindAddress(properties));
        };
    }
}
