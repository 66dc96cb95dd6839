package dev.dispatch.grid.member;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.metrics.impl.MetricsRegistryImpl;
import com.hazelcast.spi.properties.ClusterProperty;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.concurrent.ThreadPoolExecutor;
import org.springframework.util.ReflectionUtils;

/**
 * Stops the periodic statistics of a member if nothing reads them. Hazelcast 5.7 collects them even with its metrics off, and wakes all
 * network threads for that once a second. Best effort: a task that is just running stays, and a reset of the member starts some again.
 */
final class UnreadStatistics {

    private UnreadStatistics() {}

    static void stop(Node node) {
        boolean hasReader = node.getNodeEngine().getDiagnostics().isEnabled()
                || !"OFF".equals(node.getProperties().getString(ClusterProperty.HEALTH_MONITORING_LEVEL));
        if (!hasReader) {
            // After a shutdown of this scheduler, the member could not restart its network
            scheduler(node).getQueue().clear();
        }
    }

    private static ThreadPoolExecutor scheduler(Node node) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(MetricsRegistryImpl.class, "scheduler"));
        ReflectionUtils.makeAccessible(field);
        return (ThreadPoolExecutor) Objects.requireNonNull(
                ReflectionUtils.getField(field, node.getNodeEngine().getMetricsRegistry()));
    }
}
