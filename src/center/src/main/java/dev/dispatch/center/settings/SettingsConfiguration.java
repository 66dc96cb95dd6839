package dev.dispatch.center.settings;

import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.InvalidSettingsException;
import dev.dispatch.settings.SettingNames;
import dev.dispatch.settings.UnitCheck;
import dev.dispatch.settings.UnknownSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Checks the settings of a center before it joins the cluster. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({DispatchProperties.class, CenterProperties.class})
class SettingsConfiguration {
    /** Before all other beans: a mistyped setting may be why one of them refuses the start. */
    @Bean
    static BeanFactoryPostProcessor unknownSettingsCheck() {
        List<String> own = new ArrayList<>(SettingNames.of(CenterProperties.class));
        // application.yaml maps these to store.type, instance-name and cluster.minimum-instances
        own.addAll(List.of("store", "city", "cluster.minimum-centers", "web.enabled"));
        return beans -> UnknownSettings.warn(beans.getBean(Environment.class), own);
    }

    /** If one record of settings is invalid, the same line reports the other one, too. */
    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor allViolations(Environment environment) {
        return handler -> new AbstractBindHandler(handler) {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                boolean isOwn = name.toString().startsWith("dispatch.");
                return isOwn
                        ? new UnitCheck(handler).onStart(name, target, context)
                        : handler.onStart(name, target, context);
            }

            @Override
            public @Nullable Object onFailure(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
                    throws Exception {
                if (name.toString().equals("dispatch")) {
                    throw violations(environment).orElseThrow(() -> error);
                }
                return super.onFailure(name, target, context, error);
            }
        };
    }

    private static Optional<InvalidSettingsException> violations(Environment environment) {
        List<InvalidSettingsException> found = new ArrayList<>();
        for (Class<?> type : List.of(DispatchProperties.class, CenterProperties.class)) {
            try {
                Binder.get(environment).bindOrCreate("dispatch", Bindable.of(type), new UnitCheck(BindHandler.DEFAULT));
            } catch (BindException e) {
                found.add(InvalidSettingsException.of(e));
            }
        }
        return found.stream().reduce(InvalidSettingsException::and);
    }
}
