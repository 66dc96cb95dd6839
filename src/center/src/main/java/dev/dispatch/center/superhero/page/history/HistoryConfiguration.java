package dev.dispatch.center.superhero.page.history;

import static dev.dispatch.grid.member.RecordCodec.recordType;

import com.hazelcast.config.MapConfig;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.settings.DispatchProperties;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class HistoryConfiguration {
    @Bean
    MemberConfigCustomizer historyData(DispatchProperties properties) {
        return config -> {
            for (String map : List.of(History.MAP, History.TOTALS_MAP)) {
                config.addMapConfig(new MapConfig(map)
                        .setBackupCount(properties.cluster().backups())
                        .setTimeToLiveSeconds((int) (Sample.WINDOWS * Sample.WINDOW_MILLIS / 1_000)));
            }
            CompactType.register(config, List.of(recordType("dispatch.sample", Sample.class)));
        };
    }
}
