package dev.dispatch.engine.settings;

import static dev.dispatch.engine.settings.LibrarySetting.bind;

import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.InvalidSettingsException;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * The settings of the engine. They are those of its application, plus defaults that depend on the application, plus the
 * overrides that isolate a test. The environment of the application stays as it is.
 */
public final class EngineSettings {

    /** The setting of Spring Boot that also limits how long a stop waits for running turns. */
    public static final String STOP_TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase";

    private static final Duration DEFAULT_STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final String STORE = "dispatch.store.type";

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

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
    private final ConfigurableEnvironment environment;
    private final DispatchProperties properties;
    private final boolean isCallerOnly;

    /** @throws InvalidSettingsException if a setting is invalid */
    public EngineSettings(ConfigurableApplicationContext application) {
        refuseMinimumCenters(application.getEnvironment());
        test = new TestEnvironment(application.getEnvironment());
        StoreType chosen =
                bind(application.getEnvironment(), STORE, StoreType.class).orElse(StoreType.NONE);
        storeType = test.dropsStore() ? StoreType.NONE : chosen;
        environment = environment(application, storeType);
        if (test.isIsolated()) {
            environment.getPropertySources().addFirst(new MapPropertySource("dispatchTest", isolation(test)));
        }
        properties = bindAgain();
        isCallerOnly = LibrarySetting.CALLER_ONLY.valueIn(environment);
    }

    /** The values from the time when the application created the engine. The store uses these. */
    public DispatchProperties properties() {
        return properties;
    }

    /** The present values, because a bean may have found out since, for example, where the other members are. */
    public DispatchProperties bindAgain() {
        return bind(environment, "dispatch", DispatchProperties.class).get();
    }

    public Duration stopTimeout() {
        return bind(environment, STOP_TIMEOUT, Duration.class).orElse(DEFAULT_STOP_TIMEOUT);
    }

    public TestEnvironment test() {
        return test;
    }

    public boolean isCallerOnly() {
        return isCallerOnly;
    }

    public boolean usesApplicationDatabase() {
        return storeType == StoreType.APPLICATION;
    }

    /**
     * Other unknown settings only get a warning, but an application that ignored this one would run without a quorum.
     */
    private static void refuseMinimumCenters(Environment settings) {
        String name = "dispatch.cluster.minimum-centers";
        String value = bind(settings, name, String.class).orElse("");
        if (!value.isBlank()) {
            throw new InvalidSettingsException(
                    name, value, "is a setting of dispatch centers; rename it to dispatch.cluster.minimum-instances");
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

    /**
     * Isolates the instance of a Spring Boot test from all others, regardless of the application's settings and of
     * environment variables. The instance gets no store either, because it would run the workers of each application
     * that shares that store. Only the test's own settings can ask for a cluster or a store.
     */
    private static Map<String, Object> isolation(TestEnvironment test) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                LibrarySetting.CALLER_ONLY.name(),
                false,
                "dispatch.bind-address",
                "127.0.0.1",
                "dispatch.cluster.tls",
                false,
                "dispatch.cluster.members",
                "127.0.0.1",
                "dispatch.cluster.minimum-instances",
                1));
        if (test.dropsStore()) { // else the store knows the cluster by its name
            settings.put("dispatch.cluster.name", "test-" + UUID.randomUUID());
            settings.put("dispatch.store.url", "");
            log.info(
                    "This test runs its workers alone, and in memory; set dispatch.store.type in the test itself to use a store");
        }
        settings.keySet().removeIf(test::isSetByTest);
        settings.put("dispatch.cluster.discovery", "tcp"); // which MemberSetup turns off
        return settings;
    }
}
