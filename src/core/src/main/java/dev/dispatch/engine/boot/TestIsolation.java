package dev.dispatch.engine.boot;

import com.hazelcast.config.AdvancedNetworkConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.instance.EndpointQualifier;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.settings.SettingNames;
import dev.dispatch.worker.Workers;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/**
 * Keeps the instance of a Spring Boot test apart from all others, whatever the files of the application and the variables of the machine
 * say. The instance gets no store either: it would load and run the workers of all that share the store. Only the test's own settings can
 * ask for a cluster or a store.
 */
final class TestIsolation {
    /** The bean that the engine of an isolated test has. */
    static final String MEMBER = "testMember";

    /** Spring Boot adds this source to the context of each test. */
    private static final String TEST_PROPERTIES = "Inlined Test Properties";

    /** The sources that rank above the system properties, but do not come from the test. The first is a view of all others. */
    private static final Set<String> FOREIGN = Set.of("configurationProperties", "spring.application.json");

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final MutablePropertySources sources;
    private final Binder test;
    private final boolean isIsolated;

    TestIsolation(ConfigurableEnvironment application) {
        sources = application.getPropertySources();
        test = new Binder(ConfigurationPropertySources.from(sources.stream()
                .takeWhile(
                        source -> !source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME))
                .filter(source -> !FOREIGN.contains(source.getName()))
                .toList()));
        isIsolated = isTest() && !isSetByTest("dispatch.cluster.name", "dispatch.cluster.members");
    }

    private boolean isSetByTest(String... names) {
        return Stream.of(names).anyMatch(name -> test.bind(name, String[].class).isBound());
    }

    boolean isTest() {
        return sources.contains(TEST_PROPERTIES);
    }

    boolean dropsStore() {
        return isIsolated && !isSetByTest("dispatch.store.type", "dispatch.store.file", "dispatch.store.url");
    }

    /** The source of the settings of a kind, whose turns cannot wait for a store that is dropped. */
    Binder settingsOf(String kind) {
        MutablePropertySources all = new MutablePropertySources(sources);
        all.remove("configurationProperties");
        if (dropsStore()) {
            all.addFirst(
                    new MapPropertySource("dispatchTest", Map.of(SettingNames.ofKind(kind) + ".await-store", false)));
        }
        return Binder.get(new AbstractEnvironment(all) {});
    }

    /** Changes the context of the engine, if the application runs in a test. */
    void apply(GenericApplicationContext engine) {
        if (!isIsolated) {
            return;
        }
        Map<String, Object> settings = new HashMap<>(Map.of(
                "dispatch.bind-address",
                "127.0.0.1",
                "dispatch.cluster.tls",
                false,
                "dispatch.cluster.members",
                "127.0.0.1",
                "dispatch.cluster.minimum-centers",
                1));
        if (dropsStore()) { // else the store knows the cluster by its name
            settings.put("dispatch.cluster.name", "test-" + UUID.randomUUID());
            settings.put("dispatch.store.url", "");
            log.info(
                    "This test runs its workers alone, and in memory; set dispatch.store.type in the test itself to use a store");
        }
        settings.keySet().removeIf(this::isSetByTest);
        settings.put("dispatch.cluster.discovery", "tcp"); // which standAlone turns off
        engine.getEnvironment().getPropertySources().addFirst(new MapPropertySource("dispatchTest", settings));
        engine.registerBean(MEMBER, MemberConfigCustomizer.class, () -> this::standAlone);
    }

    /** Searches for no other member, and leaves the port of the application to the application. */
    private void standAlone(Config config) {
        AdvancedNetworkConfig network = config.getAdvancedNetworkConfig();
        network.getJoin().getTcpIpConfig().setEnabled(false);
        if (!isSetByTest("dispatch.cluster.port")
                && network.getEndpointConfigs().get(EndpointQualifier.MEMBER)
                        instanceof ServerSocketEndpointConfig member) {
            member.setPort(0);
        }
    }
}
