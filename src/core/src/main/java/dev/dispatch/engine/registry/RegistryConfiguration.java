package dev.dispatch.engine.registry;

import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MergePolicyConfig;
import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.registry.protocol.ProtocolTypes;
import dev.dispatch.engine.registry.protocol.RegistryMergePolicy;
import dev.dispatch.engine.roster.Kind;
import dev.dispatch.engine.settings.DispatchProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class RegistryConfiguration {
    @Bean
    MemberConfigCustomizer rosterData(DispatchProperties properties, Kind<?> kind) {
        int backups = properties.cluster().backups();
        MergePolicyConfig merge = new MergePolicyConfig(RegistryMergePolicy.class.getName(), 1);
        return config -> {
            config.addMapConfig(new MapConfig(Rosters.MAP)
                    .setInMemoryFormat(InMemoryFormat.OBJECT)
                    .setBackupCount(backups)
                    .setStatisticsEnabled(false)
                    .setMergePolicyConfig(merge));
            config.addMapConfig(new MapConfig(PlannedTerminations.MAP)
                    .setBackupCount(backups)
                    .setTimeToLiveSeconds((int) PlannedTerminations.RETENTION.toSeconds())
                    .setMergePolicyConfig(merge));
            CompactType.register(config, ProtocolTypes.of(kind));
        };
    }
}
