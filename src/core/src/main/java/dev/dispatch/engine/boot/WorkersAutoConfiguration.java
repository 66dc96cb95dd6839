package dev.dispatch.engine.boot;

import dev.dispatch.engine.cluster.Meters;
import dev.dispatch.engine.cluster.MicrometerMeters;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.InvalidSettingsException;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.settings.UnknownSettings;
import dev.dispatch.engine.state.StateCodec;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.engine.turn.WorkerSettings;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.databind.json.JsonMapper;

/** Runs the {@link Worker} beans of an application, and adds {@link Workers} for each. */
@AutoConfiguration
@ConditionalOnBean(Worker.class)
class WorkersAutoConfiguration {
    private static final String STORE = "dispatch.store.type";

    /** The starter relocates this name, so the loggers of an application's own Hazelcast keep their levels. */
    private static final String HAZELCAST_LOGGER = "com.hazelcast";

    /** The values of {@code dispatch.store.type} in an application. The engine does not know the first. */
    private enum StoreType {
        APPLICATION,
        SQLITE,
        NONE
    }

    @Bean
    WorkerEngine workerEngine(ConfigurableApplicationContext application, ObjectProvider<LoggingSystem> logging) {
        LoggingSystem loggers =
                logging.getIfAvailable(() -> LoggingSystem.get(getClass().getClassLoader()));
        silenceHazelcast(loggers);
        StoreType store =
                bind(application.getEnvironment(), STORE, StoreType.class).orElse(StoreType.NONE);
        ConfigurableEnvironment environment = environment(application, store);
        bind(environment, "dispatch", DispatchProperties.class); // refuses an invalid setting before anything starts
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.setEnvironment(environment);
        context.registerBean(LoggingSystem.class, () -> loggers);
        boolean hasMicrometer = ClassUtils.isPresent(
                "io.micrometer.core.instrument.MeterRegistry", getClass().getClassLoader());
        context.registerBean(Meters.class, () -> hasMicrometer ? MicrometerMeters.of(application) : Meters.NONE);
        context.registerBean(InstanceEventLog.class, () -> new InstanceEventLog(application));
        return new WorkerEngine(context, store == StoreType.APPLICATION ? application : null);
    }

    /** Hazelcast logs each connection to a lost member, and more that is expected, with stack traces. */
    private static void silenceHazelcast(LoggingSystem loggers) {
        // Not a property: the level can also come from a group of loggers or from logback.xml
        LoggerConfiguration logger = loggers.getLoggerConfiguration(HAZELCAST_LOGGER);
        if (logger == null || logger.getConfiguredLevel() == null) {
            loggers.setLogLevel(HAZELCAST_LOGGER, LogLevel.OFF);
        }
    }

    static <T> BindResult<T> bind(Environment settings, String name, Class<T> type) {
        try {
            return Binder.get(settings).bind(name, type);
        } catch (BindException e) {
            throw InvalidSettingsException.of(e);
        }
    }

    /** The property sources of the application, in its order. */
    private static ConfigurableEnvironment environment(ConfigurableApplicationContext application, StoreType store) {
        // Not merge(): a new environment has system properties and variables of its own, which would come first
        MutablePropertySources sources =
                new MutablePropertySources(application.getEnvironment().getPropertySources());
        sources.addFirst(
                new MapPropertySource("dispatchStore", Map.of(STORE, store == StoreType.SQLITE ? "sqlite" : "none")));
        sources.addLast(
                new MapPropertySource("dispatchDefaults", Map.of("dispatch.cluster.name", clusterName(application))));
        ConfigurableEnvironment environment = new AbstractEnvironment(sources) {};
        ConfigurationPropertySources.attach(environment);
        return environment;
    }

    /** By default, only the instances of one application form a cluster. */
    private static String clusterName(ConfigurableApplicationContext application) {
        String name = application.getEnvironment().getProperty("spring.application.name", "");
        BeanFactory beans = application.getBeanFactory();
        String packages =
                AutoConfigurationPackages.has(beans) ? String.join(",", AutoConfigurationPackages.get(beans)) : "";
        return !name.isBlank() ? name : packages.isEmpty() ? "workers" : packages;
    }

    @Bean
    static BeanDefinitionRegistryPostProcessor workersRegistrar() {
        return registry -> register((ConfigurableListableBeanFactory) registry, registry);
    }

    private static void register(ConfigurableListableBeanFactory beans, BeanDefinitionRegistry registry) {
        requireSpringBoot4();
        // A bean behind a scoped proxy has a second definition, and only that one has its type
        Map<String, String> definitions = new LinkedHashMap<>();
        for (String name : beans.getBeanNamesForType(Worker.class, true, false)) {
            if (ScopedProxyUtils.isScopedTarget(name)) {
                definitions.put(ScopedProxyUtils.getOriginalBeanName(name), name);
            } else {
                definitions.putIfAbsent(name, name);
            }
        }
        List<String> kinds = List.copyOf(definitions.keySet());
        UnknownSettings.warnInApplication(beans.getBean(Environment.class), kinds, WorkerSettings.class);
        definitions.forEach((kind, definition) -> {
            ResolvableType state = beans.getMergedBeanDefinition(definition)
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
            // Ahead-of-time processing cannot generate code for a supplier; this method runs again at the start
            workers.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
            registry.registerBeanDefinition(kind + "Workers", workers);
        });
    }

    /** Runs before the application creates its beans, so nothing has touched its database yet. */
    private static void requireSpringBoot4() {
        String version = SpringBootVersion.getVersion();
        if (version.startsWith("3.")) {
            throw new StartRefusedException(
                    "Dispatch needs Spring Boot 4.0 or later, but this application has " + version);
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
