package dev.dispatch.center.feed;

import static dev.dispatch.grid.member.RecordCodec.recordType;

import com.hazelcast.config.RingbufferConfig;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.member.MemberConfigCustomizer;
import dev.dispatch.grid.settings.DispatchProperties;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration(proxyBeanMethods = false)
class FeedConfiguration {
    @Bean
    MemberConfigCustomizer feedData(DispatchProperties properties) {
        return config -> {
            int backups = properties.cluster().backups();
            List.of(
                            new RingbufferConfig(EventFeed.HEROES).setCapacity(EventFeed.CAPACITY),
                            new RingbufferConfig(EventFeed.CENTERS).setCapacity(200),
                            new RingbufferConfig(AuditTrail.CHANGES).setCapacity(2_000),
                            new RingbufferConfig(AuditTrail.FAILURES).setCapacity(500))
                    .forEach(ring -> config.addRingBufferConfig(ring.setBackupCount(backups)));
            CompactType.register(
                    config,
                    List.of(
                            recordType("dispatch.event", FeedEvent.class),
                            recordType("dispatch.audit-entry", AuditEntry.class)));
        };
    }
}
