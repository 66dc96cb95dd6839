package dev.dispatch.grid.cluster;

import static dev.dispatch.grid.member.RecordCodec.recordType;

import com.hazelcast.config.ExecutorConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MergePolicyConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.spi.merge.DiscardMergePolicy;
import dev.dispatch.grid.cluster.NameClaims.Claim;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.member.PeerMessage;
import dev.dispatch.grid.settings.DispatchProperties;
import java.time.InstantSource;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Turns a cluster member into an instance, and configures the data that instances share about themselves. */
@Configuration(proxyBeanMethods = false)
class InstanceConfiguration {
    private static final int MAX_BACKUPS = 6;

    @Bean
    MemberConfigCustomizer instanceData() {
        return config -> {
            // Claims are few and must survive: they get the maximum number of backups
            config.addMapConfig(new MapConfig(NameClaims.MAP).setBackupCount(MAX_BACKUPS));
            // The two sides of a split count their versions apart
            config.addMapConfig(new MapConfig(NameClaims.VERSIONS)
                    .setBackupCount(MAX_BACKUPS)
                    .setMergePolicyConfig(new MergePolicyConfig().setPolicy(DiscardMergePolicy.class.getName())));
            config.addMapConfig(new MapConfig(InstanceControl.SHUTDOWNS)
                    .setBackupCount(MAX_BACKUPS)
                    .setTimeToLiveSeconds((int) Instances.RETENTION.toSeconds()));
            // One thread, so that listeners do not run concurrently
            config.addExecutorConfig(new ExecutorConfig(Announcements.EXECUTOR, 1).setStatisticsEnabled(false));
            CompactType.register(
                    config,
                    List.of(
                            recordType("dispatch.claim", Claim.class),
                            recordType("dispatch.instance-status", Instance.Plain.class),
                            recordType("dispatch.shutdown-requested", InstanceEvent.ShutdownRequested.class),
                            recordType("dispatch.drain-requested", InstanceEvent.DrainRequested.class),
                            PeerMessage.TYPE));
        };
    }

    @Bean
    PasswordKey passwordKey(DispatchProperties properties) {
        return new PasswordKey(properties.password(), properties.cluster().name());
    }

    /** Claims a name; the start is refused if that fails. */
    @Bean
    LocalInstance localInstance(
            HazelcastInstance hazelcast, NameClaims claims, InstantSource clusterClock, Announcements announcements) {
        return claims.admit(name -> new LocalInstance(hazelcast, clusterClock, name, announcements::announce));
    }
}
