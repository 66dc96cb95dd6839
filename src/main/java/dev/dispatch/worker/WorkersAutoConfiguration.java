package dev.dispatch.worker;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.settings.StartRefusedException;
import dev.dispatch.state.StateCodec;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/** Runs the {@link Worker} beans of an application, and adds {@link Workers} for each. */
@AutoConfiguration
@ConditionalOnBean(Worker.class)
class WorkersAutoConfiguration {
    private static final String STORE = "dispatch.store.type";
    private static final String HAZELCAST_LOG = "logging.level.com.hazelcast";

    @Bean
    WorkerEngine workerEngine(
            ConfigurableApplicationContext application,
            ObjectProvider<LoggingSystem> logging,
            ObjectProvider<MeterRegistry> meters) {
        LoggingSystem loggers =
                logging.getIfAvailable(() -> LoggingSystem.get(getClass().getClassLoader()));
        if (application.getBeanNamesForType(HazelcastInstance.class).length == 0
                && !application.getEnvironment().containsProperty(HAZELCAST_LOG)) {
            // Hazelcast logs each connection to a lost center, and more that is expected, with stack traces
            loggers.setLogLevel("com.hazelcast", LogLevel.OFF);
        }
        AnnotationConfigApplicationContext center = new AnnotationConfigApplicationContext();
        center.setEnvironment(environment(application));
        center.registerBean(LoggingSystem.class, () -> loggers);
        center.registerBean(MeterRegistry.class, () -> meters.getIfAvailable(SimpleMeterRegistry::new));
        center.registerBean(CenterEvents.class, () -> new CenterEvents(application));
        return new WorkerEngine(center, isStoredInApplication(application.getEnvironment()) ? application : null);
    }

    /** Centers that are no part of an application do not know this value. */
    private static boolean isStoredInApplication(Environment settings) {
        String type = settings.getProperty(STORE, "none").toLowerCase(Locale.ROOT);
        if (!Set.of("application", "sqlite", "none").contains(type)) {
            throw new StartRefusedException("%s=%s: must be application, sqlite or none".formatted(STORE, type));
        }
        return type.equals("application");
    }

    /** The settings of the application. By default, only its own instances form a cluster. */
    private static ConfigurableEnvironment environment(ConfigurableApplicationContext application) {
        ConfigurableEnvironment settings = application.getEnvironment();
        BeanFactory beans = application.getBeanFactory();
        String packages =
                AutoConfigurationPackages.has(beans) ? String.join(",", AutoConfigurationPackages.get(beans)) : "";
        String name = settings.getProperty("spring.application.name", packages.isEmpty() ? "workers" : packages);
        StandardEnvironment environment = new StandardEnvironment();
        environment.merge(settings);
        environment.getPropertySources().remove("configurationProperties"); // has only the sources of the application
        environment
                .getPropertySources()
                .addLast(new MapPropertySource("dispatch", Map.of("dispatch.cluster.name", name, STORE, "none")));
        if (isStoredInApplication(settings)) {
            environment.getPropertySources().addFirst(new MapPropertySource("application", Map.of(STORE, "none")));
        }
        ConfigurationPropertySources.attach(environment);
        return environment;
    }

    @Bean
    static BeanDefinitionRegistryPostProcessor workersRegistrar() {
        return registry -> register((ConfigurableListableBeanFactory) registry, registry);
    }

    private static void register(ConfigurableListableBeanFactory beans, BeanDefinitionRegistry registry) {
        for (String kind : beans.getBeanNamesForType(Worker.class, true, false)) {
            ResolvableType state = beans.getMergedBeanDefinition(kind)
                    .getResolvableType()
                    .as(Worker.class)
                    .getGeneric(0);
            if (state.resolve() == null) {
                throw new IllegalStateException(
                        "The bean '%s' must declare the type of its state, as in Worker<Site>".formatted(kind));
            }
            RootBeanDefinition workers = new RootBeanDefinition();
            workers.setTargetType(ResolvableType.forClassWithGenerics(Workers.class, state));
            workers.setInstanceSupplier(() -> workers(beans, kind, state));
            workers.setLazyInit(false); // the engine must know all kinds when it starts
            workers.addQualifier(new AutowireCandidateQualifier(Qualifier.class, kind));
            registry.registerBeanDefinition(kind + "Workers", workers);
        }
    }

    @SuppressWarnings("unchecked") // the bean has declared its type
    private static <S> Workers<S> workers(ConfigurableListableBeanFactory beans, String kind, ResolvableType state) {
        JsonMapper mapper = beans.getBeanProvider(JsonMapper.class)
                .getIfUnique(() -> JsonMapper.builder().findAndAddModules().build());
        WorkerSettings settings = WorkerSettings.of(Binder.get(beans.getBean(ConfigurableEnvironment.class)), kind);
        return beans.getBean(WorkerEngine.class)
                .add(new WorkerKind<>(
                        kind,
                        SingletonSupplier.of(() -> (Worker<S>) beans.getBean(kind, Worker.class)),
                        new StateCodec<>(mapper, mapper.constructType(state.getType())),
                        settings));
    }
}
