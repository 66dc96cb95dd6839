package dev.dispatch.center.history;

import static dev.dispatch.engine.cluster.member.RecordCodec.recordType;

import com.hazelcast.config.MapConfig;
import dev.dispatch.engine.cluster.member.CompactType;
import dev.dispatch.engine.cluster.member.MemberConfigCustomizer;
import dev.dispatch.engine.settings.DispatchProperties;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class HistoryConfiguration {
    @Bean
    MemberConfigCustomizer historyData(DispatchProperties properties) {
        return config -> {
            config.addMapConfig(new MapConfig(History.MAP)
                    .setBackupCount(properties.cluster().backups())
                    .setTimeToLiveSeconds((int) (Sample.WINDOWS * Sample.WINDOW_MILLIS / 1_000)));
            CompactType.register(config, List.of(recordType("dispatch.sample", Sample.class)));
        };
    }
}
