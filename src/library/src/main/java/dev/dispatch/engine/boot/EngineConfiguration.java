package dev.dispatch.engine.boot;

import com.hazelcast.config.EvictionPolicy;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MaxSizePolicy;
import dev.dispatch.engine.cluster.InstanceSurvey;
import dev.dispatch.engine.cluster.KindPauses;
import dev.dispatch.engine.cluster.protocol.WorkerProtocol;
import dev.dispatch.engine.console.ConsoleTypes;
import dev.dispatch.engine.store.outbox.OutboxTypes;
import dev.dispatch.engine.turn.TurnLoopLifecycle;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.member.transport.Transport;
import dev.dispatch.grid.registry.RosterMergePolicy;
import dev.dispatch.grid.registry.Rosters;
import dev.dispatch.grid.settings.DispatchProperties;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;

/**
 * The beans of the engine inside an application. Not annotated as a configuration, so that only {@link WorkerEngine}
 * uses it.
 */
@EnableConfigurationProperties(DispatchProperties.class)
@ComponentScan({"dev.dispatch.grid.cluster", "dev.dispatch.grid.member"})
class EngineConfiguration {

    /** That makes about 500 stack traces in the cluster, each of 30 kB at most. */
    private static final int STACK_TRACES_PER_PARTITION = 10;

    @Bean
    MemberConfigCustomizer rosterData(DispatchProperties properties) {
        return config -> {
            config.addMapConfig(Rosters.mapConfig(
                    RunningKinds.ROSTER_MAP_PREFIX + "*", properties.cluster().backups(), RosterMergePolicy.class));

            MapConfig stackTraces = new MapConfig(RunningKinds.STACK_TRACE_MAP);
            stackTraces
                    .getEvictionConfig()
                    .setEvictionPolicy(EvictionPolicy.LRU)
                    .setMaxSizePolicy(MaxSizePolicy.PER_PARTITION)
                    .setSize(STACK_TRACES_PER_PARTITION);
            config.addMapConfig(stackTraces);
            // A reservation of a rate limit must not wait for a lost backup
            config.addMapConfig(
                    new MapConfig(TurnLoopLifecycle.RATES).setBackupCount(0).setAsyncBackupCount(1));
            CompactType.register(config, WorkerProtocol.types());
            CompactType.register(config, OutboxTypes.all());
            CompactType.register(config, ConsoleTypes.all());
            InstanceSurvey.configure(config);
            KindPauses.configure(config);

            Transport.configure(config);
        };
    }

    /** Uses few network threads, because waking a thread is a large part of the cost of an exchange. */
    @Bean
    MemberConfigCustomizer fewThreads() {
        int threads = Math.max(1, Math.min(3, Runtime.getRuntime().availableProcessors() / 4));
        return config -> config.setProperty("hazelcast.io.thread.count", "" + threads)
                .setProperty("hazelcast.operation.response.thread.count", "0"); // the threads for input do that work
    }

    /**
     * Retries operations sooner. A roster refuses operations while it migrates, and Hazelcast would retry them only
     * after up to 500 ms. The higher count keeps the total time of the retries at two minutes.
     */
    @Bean
    MemberConfigCustomizer promptRetries() {
        return config -> config.setProperty("hazelcast.invocation.retry.pause.millis", "100")
                .setProperty("hazelcast.invocation.max.retry.count", "1250");
    }

    /** Turns off two monitors that only write to the log of Hazelcast, unless the application has enabled that log. */
    @Bean
    MemberConfigCustomizer noUnreadMonitors() {
        return config -> {
            if (!LoggerFactory.getLogger(EngineContext.HAZELCAST_LOGGER).isWarnEnabled()) {
                config.setProperty("hazelcast.health.monitoring.level", "OFF")
                        .setProperty("hazelcast.slow.operation.detector.enabled", "false");
            }
        };
    }
}
