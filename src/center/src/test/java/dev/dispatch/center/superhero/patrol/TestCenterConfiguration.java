package dev.dispatch.center.superhero.patrol;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.center.settings.CenterProperties;
import dev.dispatch.grid.settings.DispatchProperties;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.InstantSource;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.ComponentScan.Filter;

/** All of a center but its edges, on the test's network, and with its clock instead of a schedule. */
@TestConfiguration(proxyBeanMethods = false)
@EnableConfigurationProperties({DispatchProperties.class, CenterProperties.class})
@ComponentScan(
        basePackages = {
            "dev.dispatch.center.cluster",
            "dev.dispatch.center.superhero.registry",
            "dev.dispatch.center.store",
            "dev.dispatch.center.superhero.patrol",
            "dev.dispatch.center.feed",
            "dev.dispatch.center.superhero.page.history"
        },
        excludeFilters = @Filter(TestConfiguration.class))
class TestCenterConfiguration {

    @Bean(destroyMethod = "")
    HazelcastInstance hazelcastInstance(Config config, TestCluster cluster) {
        return cluster.newMember(config.setLiteMember(true));
    }

    @Bean
    MeterRegistry meterRegistry() {
        return new SimpleMeterRegistry();
    }

    @Bean
    InstantSource clusterClock(TestCluster cluster) {
        return cluster.clock();
    }

    @Bean
    Object patrolLifecycle() {
        return "none: the test beats";
    }
}
