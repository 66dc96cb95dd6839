package dev.dispatch.engine.boot;

import dev.dispatch.engine.settings.WorkerSettings;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.worker.Worker;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.test.util.ReflectionTestUtils;

/** An application with the kind {@code devices} that reads its settings, but starts no member. */
@AutoConfigurationPackage
@ImportAutoConfiguration({
    WorkersAutoConfiguration.class,
    WorkersWebConfiguration.class,
    WorkersHealthConfiguration.class
})
public class UnstartedApplication {
    public static SpringApplicationBuilder builder() {
        return new SpringApplicationBuilder(UnstartedApplication.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.config.name=none",
                        "spring.main.banner-mode=off",
                        "logging.level.dev.dispatch.grid.settings=warn");
    }

    public static SpringApplicationBuilder builder(Map<String, Object> variables) {
        return builder().environment(environment(variables));
    }

    /** Has these variables instead of those of the process. */
    static ConfigurableEnvironment environment(Map<String, Object> variables) {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        return environment;
    }

    /** The context of the engine of any application. */
    static ApplicationContext engine(ApplicationContext application) {
        return (ApplicationContext) Objects.requireNonNull(
                ReflectionTestUtils.getField(application.getBean(WorkerEngine.class), "context"));
    }

    /** The settings that the engine would start with. */
    static DispatchProperties properties(ApplicationContext application) {
        return Binder.get(engine(application).getEnvironment()).bindOrCreate("dispatch", DispatchProperties.class);
    }

    static WorkerSettings settings(ApplicationContext application, String kind) {
        return WorkerSettings.of(Binder.get(application.getEnvironment()), kind);
    }

    @Bean
    Worker<String> devices() {
        return (state, turn) -> state;
    }

    @Bean
    LifecycleProcessor lifecycleProcessor() {
        return new DefaultLifecycleProcessor() {
            @Override
            public void onRefresh() {}
        };
    }
}
