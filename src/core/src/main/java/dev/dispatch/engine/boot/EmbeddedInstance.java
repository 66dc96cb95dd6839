package dev.dispatch.engine.boot;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.EvictionPolicy;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MaxSizePolicy;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.registry.protocol.Acknowledgments;
import dev.dispatch.engine.registry.protocol.ProtocolTypes;
import dev.dispatch.engine.registry.protocol.RosterMergePolicy;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.turn.KindRunner;
import dev.dispatch.worker.Workers;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;

/** The beans of the engine inside an application. Not annotated as a configuration, so that only {@link WorkerEngine} uses it. */
@EnableConfigurationProperties(DispatchProperties.class)
@ComponentScan("dev.dispatch.engine.cluster")
class EmbeddedInstance {

    /** Some 500 in all, of 30 kB at most. */
    private static final int STACK_TRACES_PER_PARTITION = 10;

    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    @Bean
    MemberConfigCustomizer rosterData(DispatchProperties properties) {
        return config -> {
            config.addMapConfig(Rosters.mapConfig(
                    KindRunner.MAPS + "*", properties.cluster().backups(), RosterMergePolicy.class));

            MapConfig stackTraces = new MapConfig(KindRunner.STACK_TRACES);
            stackTraces
                    .getEvictionConfig()
                    .setEvictionPolicy(EvictionPolicy.LRU)
                    .setMaxSizePolicy(MaxSizePolicy.PER_PARTITION)
                    .setSize(STACK_TRACES_PER_PARTITION);
            config.addMapConfig(stackTraces);
            CompactType.register(config, ProtocolTypes.ofWorkers());
            KindDirectory.configure(config);
            Acknowledgments.configure(config);
        };
    }

    /** Waking threads is much of the cost of an exchange. */
    @Bean
    MemberConfigCustomizer fewThreads() {
        int threads = Math.max(1, Math.min(3, Runtime.getRuntime().availableProcessors() / 4));
        return config -> config.setProperty("hazelcast.io.thread.count", "" + threads)
                .setProperty("hazelcast.operation.response.thread.count", "0"); // the threads for input do that work
    }

    /** A roster refuses operations while it moves. By default, Hazelcast retries them after up to 500 ms; the total of two minutes stays. */
    @Bean
    MemberConfigCustomizer promptRetries() {
        return config -> config.setProperty("hazelcast.invocation.retry.pause.millis", "100")
                .setProperty("hazelcast.invocation.max.retry.count", "1250");
    }

    /** Warns of each other instance that lacks a kind of this one. */
    @Bean
    SmartInitializingSingleton kindCheck(HazelcastInstance hazelcast) {
        Cluster cluster = hazelcast.getCluster();
        Consumer<Member> check = other -> missingKinds(cluster, other)
                .forEach(kind -> log.warn(
                        "The instance at {} has no Worker bean {}; the turns of its share of these workers wait until it stops or is drained",
                        other.getAddress(),
                        kind));
        return () -> {
            cluster.addMembershipListener(new MembershipAdapter() {
                @Override
                public void memberAdded(MembershipEvent event) {
                    check.accept(event.getMember());
                }
            });
            cluster.getMembers().forEach(check);
        };
    }

    /** The processes of the instances that have a kind, the youngest last. */
    static List<UUID> processes(Cluster cluster, String kind) {
        return cluster.getMembers().stream()
                .filter(member -> kinds(member).contains(kind))
                .map(member -> UUID.fromString(member.getAttribute(MemberConfig.PROCESS)))
                .toList();
    }

    /** The kinds of this instance that another one lacks. */
    private static Stream<String> missingKinds(Cluster cluster, Member other) {
        return kinds(cluster.getLocalMember()).stream()
                .filter(kind -> !kinds(other).contains(kind));
    }

    /** The kinds whose Worker beans an instance has. */
    static List<String> kinds(Member member) {
        return member.getAttributes()
                .getOrDefault(MemberConfig.KINDS, "")
                .lines()
                .toList();
    }
}
