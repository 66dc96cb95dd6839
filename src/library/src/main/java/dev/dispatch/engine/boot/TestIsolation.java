package dev.dispatch.engine.boot;

import com.hazelcast.config.AdvancedNetworkConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.instance.EndpointQualifier;
import dev.dispatch.engine.settings.LibrarySetting;
import dev.dispatch.engine.settings.TestEnvironment;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.worker.Workers;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;

/**
 * Isolates the instance of a Spring Boot test from all others, regardless of the application's settings and of
 * environment variables. The instance gets no store either, because it would run the workers of each application that
 * shares that store. Only the test's own settings can ask for a cluster or a store.
 */
record TestIsolation(TestEnvironment test) {

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    /** Changes the context of the engine, if the application runs in a test. */
    void apply(GenericApplicationContext engine) {
        if (!test.isIsolated()) {
            return;
        }
        Map<String, Object> settings = new HashMap<>(Map.of(
                LibrarySetting.CALLER_ONLY.name(),
                false,
                "dispatch.bind-address",
                "127.0.0.1",
                "dispatch.cluster.tls",
                false,
                "dispatch.cluster.members",
                "127.0.0.1"));
        settings.put(
                "dispatch.cluster.minimum-instances",
                test.isSetByTest("dispatch.cluster.minimum-centers") ? "${dispatch.cluster.minimum-centers}" : 1);
        if (test.dropsStore()) { // else the store knows the cluster by its name
            settings.put("dispatch.cluster.name", "test-" + UUID.randomUUID());
            settings.put("dispatch.store.url", "");
            log.info(
                    "This test runs its workers alone, and in memory; set dispatch.store.type in the test itself to use a store");
        }
        settings.keySet().removeIf(test::isSetByTest);
        settings.put("dispatch.cluster.discovery", "tcp"); // which standAlone turns off
        engine.getEnvironment().getPropertySources().addFirst(new MapPropertySource("dispatchTest", settings));
        engine.registerBean("testMember", MemberConfigCustomizer.class, () -> this::standAlone);
    }

    /** Searches for no other member, and leaves the port of the application to the application. */
    private void standAlone(Config config) {
        AdvancedNetworkConfig network = config.getAdvancedNetworkConfig();
        network.getJoin().getTcpIpConfig().setEnabled(false);
        if (!test.isSetByTest("dispatch.cluster.port")
                && network.getEndpointConfigs().get(EndpointQualifier.MEMBER)
                        instanceof ServerSocketEndpointConfig member) {
            member.setPort(0);
        }
    }
}
