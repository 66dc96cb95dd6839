package dev.dispatch.center.settings;

import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.InvalidSettingsException;
import dev.dispatch.grid.settings.ListenAddress;
import dev.dispatch.grid.settings.SettingNames;
import dev.dispatch.grid.settings.UnitCheck;
import dev.dispatch.grid.settings.UnknownSettings;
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
        own.addAll(List.of("store", "city", "cluster.minimum-centers"));
        return beans -> UnknownSettings.warnInProgram(beans.getBean(Environment.class), own);
    }

    /** A center would else treat prefer-stored as memory, and lose what the operator takes for stored. */
    @Bean
    static BeanFactoryPostProcessor acknowledgeCheck() {
        String setting = "dispatch.store.acknowledge";
        return beans -> {
            String value = beans.getBean(Environment.class).getProperty(setting, "");
            if (!value.strip().matches("(?i)(memory|stored)?")) {
                throw new InvalidSettingsException(setting, value, "must be one of memory, stored");
            }
        };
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

    /** The member starts after its customizers. */
    @Bean
    MemberConfigCustomizer addressCheck(DispatchProperties properties, CenterProperties settings) {
        return config -> {
            ListenAddress.requireUsable(properties);
            requireChoiceOfStore(properties);
            HttpAddress.requireFree(settings, ListenAddress.bindAddress(properties));
        };
    }

    /** The default store is a file, which centers on other machines cannot share. */
    private static void requireChoiceOfStore(DispatchProperties properties) {
        boolean isChosen =
                properties.store().url() != null || properties.store().type() != null;
        if (!isChosen && !ListenAddress.bindAddress(properties).isLoopbackAddress()) {
            throw new InvalidSettingsException(
                    "dispatch.bind-address",
                    properties.bindAddress(),
                    "needs a store; set DISPATCH_STORE_URL to a PostgreSQL database, or set DISPATCH_STORE=none"
                            + " if all heroes may be lost when the last center stops");
        }
    }
}
