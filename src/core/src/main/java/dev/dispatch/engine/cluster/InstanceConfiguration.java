package dev.dispatch.engine.cluster;

import static dev.dispatch.engine.cluster.member.RecordCodec.recordType;

import com.hazelcast.config.ExecutorConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.CityClaims.Claim;
import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.settings.DispatchProperties;
import dev.dispatch.engine.settings.ListenAddress;
import java.time.InstantSource;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Turns a cluster member into a dispatch center, and configures the data that centers share about themselves. */
@Configuration(proxyBeanMethods = false)
class InstanceConfiguration {
    private static final int MAX_BACKUPS = 6;

    @Bean
    MemberConfigCustomizer centerData() {
        return config -> {
            // Claims are few and must survive: they get the maximum number of backups
            config.addMapConfig(new MapConfig(CityClaims.MAP).setBackupCount(MAX_BACKUPS));
            config.addMapConfig(new MapConfig(Instances.SHUTDOWNS)
                    .setBackupCount(MAX_BACKUPS)
                    .setTimeToLiveSeconds((int) Instances.RETENTION.toSeconds()));
            // One thread, so that listeners do not run concurrently
            config.addExecutorConfig(new ExecutorConfig(Announcements.EXECUTOR, 1).setStatisticsEnabled(false));
            CompactType.register(
                    config,
                    List.of(
                            recordType("dispatch.claim", Claim.class),
                            recordType("dispatch.takeover", Takeover.class),
                            recordType("dispatch.center-status", Instance.class),
                            recordType("dispatch.shutdown-requested", InstanceEvent.ShutdownRequested.class),
                            recordType("dispatch.drain-requested", InstanceEvent.DrainRequested.class),
                            Announcements.TYPE));
        };
    }

    @Bean
    PasswordKey passwordKey(DispatchProperties properties) {
        return new PasswordKey(properties.password(), properties.cluster().name());
    }

    /** Claims a city; the start is refused if that fails. */
    @Bean
    LocalInstance localCenter(
            HazelcastInstance hazelcast,
            CityClaims claims,
            DispatchProperties properties,
            InstantSource clusterClock,
            Announcements announcements) {
        String city = claims.claim();
        int port = ListenAddress.choose(properties, City.port(city));
        LocalInstance center =
                new LocalInstance(hazelcast, clusterClock, properties, city, port, announcements::announce);
        claims.renew(center);
        return center;
    }
}
