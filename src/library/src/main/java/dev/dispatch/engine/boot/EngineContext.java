package dev.dispatch.engine.boot;

import static dev.dispatch.engine.settings.LibrarySetting.bind;

import dev.dispatch.engine.settings.LibrarySetting;
import dev.dispatch.engine.settings.TestEnvironment;
import dev.dispatch.engine.store.membership.MembershipService;
import dev.dispatch.engine.store.membership.Overview;
import dev.dispatch.grid.cluster.Meters;
import dev.dispatch.grid.cluster.MicrometerMeters;
import dev.dispatch.grid.cluster.TaskFailures;
import dev.dispatch.grid.member.InstanceDirectory;
import dev.dispatch.grid.member.MemberConfig;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.InvalidSettingsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.info.BuildProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The Spring context of the engine. It has the settings of the application and the beans of
 * {@link EngineConfiguration}. It starts in two steps: {@link #startMember} creates the beans, and {@link #start} joins
 * the cluster.
 */
final class EngineContext extends AnnotationConfigApplicationContext {

    private static final String STORE = "dispatch.store.type";

    /** The starter relocates this name, so the loggers of an application's own Hazelcast keep their levels. */
    static final String HAZELCAST_LOGGER = "com.hazelcast";

    /**
     * The values of {@code dispatch.store.type} in an application. {@link DispatchProperties} sees {@code application}
     * as {@code none}.
     */
    private enum StoreType {
        APPLICATION,
        SQLITE,
        NONE
    }

    private final TestEnvironment test;
    private final StoreType storeType;
    private final DispatchProperties properties;
    private final boolean isCallerOnly;

    /** Resolved only at the start, because the registry of meters may depend on beans that inject {@code Workers}. */
    private final Supplier<Meters> meters;

    /**
     * Reads the settings, and starts nothing.
     *
     * @throws InvalidSettingsException if a setting is invalid
     */
    EngineContext(ConfigurableApplicationContext application, LoggingSystem loggers) {
        silenceHazelcast(loggers);
        test = new TestEnvironment(application.getEnvironment());
        StoreType chosen =
                bind(application.getEnvironment(), STORE, StoreType.class).orElse(StoreType.NONE);
        storeType = test.dropsStore() ? StoreType.NONE : chosen;
        setEnvironment(environment(application, storeType));
        new TestIsolation(test).apply(this);
        properties =
                bind(getEnvironment(), "dispatch", DispatchProperties.class).get();
        isCallerOnly = LibrarySetting.CALLER_ONLY.valueIn(getEnvironment());
        boolean hasMicrometer = ClassUtils.isPresent(
                "io.micrometer.core.instrument.MeterRegistry", getClass().getClassLoader());
        meters = SingletonSupplier.of(() -> hasMicrometer ? MicrometerMeters.of(application) : Meters.NONE);

        registerBean(LoggingSystem.class, () -> loggers);
        application
                .getBeanProvider(SslBundles.class)
                .ifAvailable(bundles -> registerBean(SslBundles.class, () -> bundles));
        registerBean(Meters.class, meters);
        registerBean(InstanceEventLog.class, () -> new InstanceEventLog(application));
        registerBean(
                WorkerEvents.class,
                () -> new WorkerEvents(application, failures().of("worker-events")));
        registerBean(
                "description",
                MemberConfigCustomizer.class,
                () -> config -> Overview.configure(config, version(application)));
        registerBean(LIFECYCLE_PROCESSOR_BEAN_NAME, ExplicitStart.class, ExplicitStart::new);
        register(EngineConfiguration.class);
    }

    /** Creates all beans, and with them the Hazelcast member. */
    void startMember(List<KindDirectory.Description> kinds, Set<String> jobs, Optional<MembershipService> membership) {
        registerBean(MemberConfigCustomizer.class, () -> config -> {
            MemberKinds.publish(config, kinds, jobs);
            config.getMemberAttributeConfig()
                    .setAttribute(MemberConfig.CALLER_ONLY, String.valueOf(isCallerOnly))
                    .setAttribute("dispatch.store.type=application", String.valueOf(usesApplicationDatabase()));
        });
        membership.ifPresent(service -> registerBean(MembershipService.class, () -> service));
        membership.ifPresent(service -> registerBean(InstanceDirectory.class, service::directory));
        refresh();
    }

    /** Calls the listener if the member ends without a stop of the application. */
    void onMemberFailure(Runnable listener) {
        addApplicationListener(event -> {
            if (event instanceof AvailabilityChangeEvent<?> change && change.getState() == LivenessState.BROKEN) {
                listener.run();
            }
        });
    }

    DispatchProperties properties() {
        return properties;
    }

    TaskFailures failures() {
        return new TaskFailures(meters.get());
    }

    TestEnvironment test() {
        return test;
    }

    boolean isCallerOnly() {
        return isCallerOnly;
    }

    boolean usesApplicationDatabase() {
        return storeType == StoreType.APPLICATION;
    }

    /** The version of the application, from its settings, its manifest or its build information. */
    private static @Nullable String version(ConfigurableApplicationContext application) {
        BuildProperties build =
                application.getBeanProvider(BuildProperties.class).getIfUnique();
        String version = bind(application.getEnvironment(), "spring.application.version", String.class)
                .orElse("");
        return !version.isBlank() ? version : build == null ? null : build.getVersion();
    }

    /**
     * Turns the log of Hazelcast off unless the application configures it, because Hazelcast logs expected events with
     * stack traces.
     */
    private static void silenceHazelcast(LoggingSystem loggers) {
        // Asks the logging system, because the level can also come from a group of loggers or from logback.xml
        LoggerConfiguration logger = loggers.getLoggerConfiguration(HAZELCAST_LOGGER);
        if (logger == null || logger.getConfiguredLevel() == null) {
            loggers.setLogLevel(HAZELCAST_LOGGER, LogLevel.OFF);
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

    /** Starts the lifecycle beans on {@link EngineContext#start}, and not already on the refresh. */
    private static final class ExplicitStart extends DefaultLifecycleProcessor {
        @Override
        public void onRefresh() {}
    }
}
