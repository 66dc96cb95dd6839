package dev.dispatch.engine.boot;

import dev.dispatch.engine.cluster.Meters;
import dev.dispatch.engine.cluster.MicrometerMeters;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.membership.Overview;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.InvalidSettingsException;
import dev.dispatch.engine.settings.StartRefusedException;
import dev.dispatch.engine.testkit.ManualClock;
import dev.dispatch.engine.turn.KindRunner;
import dev.dispatch.engine.turn.WorkerKind;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.info.BuildProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/** Runs the {@link Worker} beans of an application, and adds {@link Workers} for each. */
@AutoConfiguration
@ConditionalOnBean(Worker.class)
@ConditionalOnMissingBean(ManualClock.class)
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
    @Conditional(Enabled.class)
    WorkerEngine workerEngine(ConfigurableApplicationContext application, ObjectProvider<LoggingSystem> logging) {
        LoggingSystem loggers =
                logging.getIfAvailable(() -> LoggingSystem.get(getClass().getClassLoader()));
        silenceHazelcast(loggers);
        TestIsolation test = new TestIsolation(application.getEnvironment());
        StoreType chosen =
                bind(application.getEnvironment(), STORE, StoreType.class).orElse(StoreType.NONE);
        StoreType store = test.dropsStore() ? StoreType.NONE : chosen;
        ConfigurableEnvironment environment = environment(application, store);
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.setEnvironment(environment);
        test.apply(context);
        bind(environment, "dispatch", DispatchProperties.class); // refuses an invalid setting before anything starts
        context.registerBean(LoggingSystem.class, () -> loggers);
        application
                .getBeanProvider(SslBundles.class)
                .ifAvailable(bundles -> context.registerBean(SslBundles.class, () -> bundles));
        boolean hasMicrometer = ClassUtils.isPresent(
                "io.micrometer.core.instrument.MeterRegistry", getClass().getClassLoader());
        context.registerBean(Meters.class, () -> hasMicrometer ? MicrometerMeters.of(application) : Meters.NONE);
        context.registerBean(InstanceEventLog.class, () -> new InstanceEventLog(application));
        context.registerBean(ShortageLog.class);
        context.registerBean(
                "description",
                MemberConfigCustomizer.class,
                () -> config -> Overview.configure(config, version(application)));
        return new WorkerEngine(context, store == StoreType.APPLICATION ? application : null, test.isTest());
    }

    /** Spring Boot takes the default of the property from the manifest. */
    private static @Nullable String version(ConfigurableApplicationContext application) {
        BuildProperties build =
                application.getBeanProvider(BuildProperties.class).getIfUnique();
        String version = bind(application.getEnvironment(), "spring.application.version", String.class)
                .orElse("");
        return !version.isBlank() ? version : build == null ? null : build.getVersion();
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
        sources.addLast(new PropertiesPropertySource("dispatchReleasedDefaults", releasedDefaults()));
        ConfigurableEnvironment environment = new AbstractEnvironment(sources) {};
        ConfigurationPropertySources.attach(environment);
        return environment;
    }

    /** Empty, unless the application has the coordinates of the first release, {@code dev.dispatch:dispatch}. */
    static Properties releasedDefaults() {
        try {
            return PropertiesLoaderUtils.loadAllProperties("META-INF/dispatch-defaults.properties");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
    static WorkersRegistrar workersRegistrar(Environment settings, BeanFactory beans) {
        requireSpringBoot4();
        return new WorkersRegistrar(
                Workers.class,
                kind -> isEnabled(settings) ? beans.getBean(WorkerEngine.class).add(kind) : refusing(kind));
    }

    /** Runs before the application creates its beans, so nothing has touched its database yet. */
    private static void requireSpringBoot4() {
        String version = SpringBootVersion.getVersion();
        if (version.startsWith("3.")) {
            throw new StartRefusedException(
                    "Dispatch needs Spring Boot 4.0 or later, but this application has " + version);
        }
    }

    private static Workers<?> refusing(WorkerKind<?> kind) {
        KindRunner<?> runner = new KindRunner<>(kind, InstantSource.system());
        runner.refuse("The workers of %s cannot be used, as dispatch.enabled=false".formatted(kind.name()));
        return runner.workers();
    }

    static boolean isEnabled(Environment settings) {
        return bind(settings, "dispatch.enabled", Boolean.class).orElse(true);
    }

    /** Not {@code @ConditionalOnProperty}, which takes {@code off}, {@code no} and {@code 0} for true. */
    static class Enabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isEnabled(context.getEnvironment());
        }
    }
}
