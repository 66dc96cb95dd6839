package com.example.host;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import dev.dispatch.worker.Schedule;
import dev.dispatch.worker.Turn;
import dev.dispatch.worker.Worker;
import dev.dispatch.worker.Workers;
import java.time.Duration;
import java.util.stream.IntStream;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * An application that runs with and without Dispatch, on each version of Spring Boot, and prints its {@link Inventory}.
 */
@SpringBootApplication
@RestController
public class HostApplication {
    public static final String CREATED = "The host has created a bean";
    public static final String READY = "The host is ready";

    HostApplication() {
        System.out.println(CREATED);
    }

    public static void main(String[] args) throws ReflectiveOperationException {
        Inventory.print(SpringApplication.run(HostApplication.class, args));
        System.out.println(READY);
    }

    @GetMapping("/dispatch")
    String dispatch() {
        return "parcels";
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "javax.cache.Caching")
    @EnableCaching
    static class Caches {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty("host.hazelcast.port")
    static class OwnHazelcast {
        /** Starts after the member of Dispatch, so it would get whatever that has left behind. */
        @Bean
        ApplicationRunner ownMember(Environment settings) {
            return arguments -> {
                Config config = new Config()
                        .setProperty("hazelcast.phone.home.enabled", "false")
                        .setProperty("hazelcast.socket.bind.any", "false")
                        .setProperty("hazelcast.local.localAddress", "127.0.0.1")
                        .setInstanceName("own");
                config.getNetworkConfig().setPort(settings.getRequiredProperty("host.hazelcast.port", Integer.class));
                config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
                // Their MBeans appear after some seconds, so only a slow start would list them
                config.getMetricsConfig().setEnabled(false);
                Hazelcast.newHazelcastInstance(config);
            };
        }
    }

    /** The names of these beans begin with "counter". */
    @Configuration(value = "counterConfiguration", proxyBeanMethods = false)
    @ConditionalOnClass(name = "dev.dispatch.worker.Worker")
    static class Counters {
        @Bean
        @Scope(value = "prototype", proxyMode = ScopedProxyMode.INTERFACES)
        Worker<Count> counter() {
            return new Worker<>() {
                @Override
                public Count turn(Count count, Turn turn) {
                    System.out.println("Turn of a worker from " + count.origin());
                    return new Count(count.origin(), count.turns() + 1, count.unit());
                }

                @Override
                public Schedule schedule(Count count) {
                    return Schedule.every(Duration.ofSeconds(1));
                }
            };
        }

        @Bean
        ApplicationRunner counterEnlistment(Workers<Count> counters) {
            String version = SpringBootVersion.getVersion();
            return arguments -> {
                IntStream.range(0, 50)
                        .forEach(n -> counters.enlist(version + "-" + n, new Count(version, 0, Unit.TURN)));
                try {
                    counters.enlist("refused", new Count(version, 0, Unit.LAP));
                } catch (IllegalArgumentException e) {
                    System.out.println(e.getMessage());
                }
            };
        }
    }

    public record Count(String origin, int turns, Unit unit) {}

    /** Only one of its labels is pinned, so Dispatch refuses the other. */
    public enum Unit {
        @JsonProperty("turns")
        TURN,
        LAP;

        @Override
        public String toString() {
            return this == TURN ? "turns" : "laps";
        }
    }
}
