package dev.dispatch.center.cluster;

import com.hazelcast.spring.context.SpringAware;
import dev.dispatch.grid.member.CompactType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;

/**
 * Shuts down the center on which it runs. In the article, this is the remote call {@code :rpc.call}.
 *
 * <p>Hazelcast sends the task to the chosen center, where {@link SpringAware} connects it to that center's application.
 * It has no {@code @Autowired}, because a center starts with Spring AOT, which does not process that annotation at run
 * time.
 */
@SpringAware
final class ShutdownTask implements Runnable, ApplicationEventPublisherAware {

    static final CompactType<ShutdownTask> TYPE = new CompactType<>(
            "dispatch.shutdown-task", new ShutdownTask(), in -> new ShutdownTask(), (out, task) -> {});

    private @Nullable ApplicationEventPublisher events;

    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher events) {
        this.events = events;
    }

    @Override
    public void run() {
        Objects.requireNonNull(events).publishEvent(new ShutdownRequested());
    }
}
