package dev.dispatch.engine.spring;

import dev.dispatch.engine.spring.lifecycle.Engine;
import dev.dispatch.engine.turn.settings.WorkerSettings;
import dev.dispatch.fixtures.DispatchExtension;
import dev.dispatch.fixtures.InstanceBuilder;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.worker.Worker;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** An application with the kind {@code devices} that reads its settings, but starts no member. */
@AutoConfigurationPackage
@ImportAutoConfiguration({
    WorkersAutoConfiguration.class,
    WorkersWebConfiguration.class,
    WorkersHealthConfiguration.class
})
public class UnstartedApplication {
    public static InstanceBuilder in(DispatchExtension dispatch) {
        return dispatch.applicationWithoutCluster(UnstartedApplication.class)
                .properties(
                        "logging.level.dev.dispatch.settings=warn", "logging.level.dev.dispatch.worker.Workers=warn");
    }

    public static SpringApplicationBuilder in(DispatchExtension dispatch, Map<String, Object> variables) {
        return in(dispatch).environment(environment(variables));
    }

    /** Has these variables instead of those of the process. */
    public static ConfigurableEnvironment environment(Map<String, Object> variables) {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        return environment;
    }

    /** The settings that the engine would start with. */
    public static DispatchProperties properties(ApplicationContext application) {
        return EngineInternals.settings(application).properties();
    }

    public static WorkerSettings settings(ApplicationContext application, String kind) {
        return Objects.requireNonNull(
                        application.getBean(Engine.class).ownKinds().get(kind))
                .kind()
                .settings();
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
