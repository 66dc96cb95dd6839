package dev.dispatch.center.feed;

import com.hazelcast.config.RingbufferConfig;
import dev.dispatch.center.cluster.SharedData;
import dev.dispatch.hook.ClusterMember;
import dev.dispatch.hook.Program;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.worker.InstanceChangedEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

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

    // Spring publishes the event that a listener returns

    @EventListener
    @Nullable
    SidesMerged onOwnChange(ClusterMember.Event event) {
        return event == ClusterMember.Event.REJOINED ? new SidesMerged() : null;
    }

    @EventListener
    @Nullable
    SidesMerged onOtherChange(InstanceChangedEvent event) {
        return event.change() == InstanceChangedEvent.Change.JOINED ? new SidesMerged() : null;
    }
}
