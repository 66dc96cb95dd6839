package dev.dispatch.engine.spring.settings;

import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/** Detects whether the application runs in a Spring Boot test, and which settings come from the test itself. */
public final class TestEnvironment {

    /** Spring Boot adds this source to the context of each test. */
    private static final String TEST_PROPERTIES = "Inlined Test Properties";

    /**
     * The sources that rank above the system properties, but do not come from the test. The first is a view of all
     * others.
     */
    private static final Set<String> FOREIGN = Set.of("configurationProperties", "spring.application.json");

    private final MutablePropertySources sources;

    private final Binder test;

    private final boolean isIsolated;

    public TestEnvironment(ConfigurableEnvironment application) {
        sources = application.getPropertySources();
        test = new Binder(ConfigurationPropertySources.from(sources.stream()
                .takeWhile(
                        source -> !source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME))
                .filter(source -> !FOREIGN.contains(source.getName()))
                .toList()));
        isIsolated = isTest() && !isSetByTest("dispatch.cluster.name", "dispatch.cluster.members");
    }

    /** For a program, which never counts as a test. */
    static TestEnvironment none() {
        return new TestEnvironment(new StandardEnvironment());
    }

    /** Whether the test itself sets one of these properties. */
    public boolean isSetByTest(String... names) {
        return Stream.of(names).anyMatch(name -> test.bind(name, String[].class).isBound());
    }

    public boolean isTest() {
        return sources.contains(TEST_PROPERTIES);
    }

    /** Whether this is a test that asks for no cluster, so that its instance runs alone. */
    public boolean isIsolated() {
        return isIsolated;
    }

    /** Whether this is an isolated test that asks for no store, so that the store of the application is ignored. */
    boolean dropsStore() {
        return isIsolated && !isSetByTest("dispatch.store.type", "dispatch.store.file", "dispatch.store.url");
    }
}
