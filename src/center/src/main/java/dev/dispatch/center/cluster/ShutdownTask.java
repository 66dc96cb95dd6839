package dev.dispatch.center.cluster;

import com.hazelcast.nio.serialization.compact.CompactReader;
import com.hazelcast.nio.serialization.compact.CompactSerializer;
import com.hazelcast.nio.serialization.compact.CompactWriter;
import com.hazelcast.spring.context.SpringAware;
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

    private @Nullable ApplicationEventPublisher events;

    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher events) {
        this.events = events;
    }

    @Override
    public void run() {
        Objects.requireNonNull(events).publishEvent(new ShutdownRequested());
    }

    /** Members build only the types that have a serializer. This task has no fields. */
    static final class Serializer implements CompactSerializer<ShutdownTask> {
        @Override
        public ShutdownTask read(CompactReader in) {
            return new ShutdownTask();
        }

        @Override
        public void write(CompactWriter out, ShutdownTask task) {}

        @Override
        public String getTypeName() {
            return "dispatch.shutdown-task";
        }

        @Override
        public Class<ShutdownTask> getCompactClass() {
            return ShutdownTask.class;
        }
    }
}
