package dev.dispatch.center.superhero.page.history;

import com.hazelcast.config.MapConfig;
import dev.dispatch.center.cluster.SharedData;
import dev.dispatch.hook.Program;
import dev.dispatch.settings.DispatchProperties;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class HistoryConfiguration {
    @Bean
    SharedData historyData(DispatchProperties properties) {
        return config -> {
            for (String map : List.of(History.MAP, History.TOTALS_MAP)) {
                config.addMapConfig(new MapConfig(map)
                        .setBackupCount(properties.cluster().backups())
                        .setTimeToLiveSeconds((int) (Sample.WINDOWS * Sample.WINDOW_MILLIS / 1_000)));
            }
            Program.register(config, "dispatch.sample", Sample.class);
        };
    }
}
