package dev.dispatch.center.feed;

import com.hazelcast.config.RingbufferConfig;
import dev.dispatch.center.cluster.SharedData;
import dev.dispatch.hook.Program;
import dev.dispatch.settings.DispatchProperties;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class FeedConfiguration {
    @Bean
    SharedData feedData(DispatchProperties properties) {
        return config -> {
            int backups = properties.cluster().backups();
            List.of(
                            new RingbufferConfig(EventFeed.HEROES).setCapacity(EventFeed.CAPACITY),
                            new RingbufferConfig(EventFeed.CENTERS).setCapacity(200),
                            new RingbufferConfig(AuditTrail.CHANGES).setCapacity(2_000),
                            new RingbufferConfig(AuditTrail.FAILURES).setCapacity(500))
                    .forEach(ring -> config.addRingBufferConfig(ring.setBackupCount(backups)));
            Program.register(config, "dispatch.event", FeedEvent.class);
            Program.register(config, "dispatch.audit-entry", AuditEntry.class);
        };
    }
}
