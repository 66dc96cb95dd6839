package dev.dispatch.engine.cluster.member.internals;

import static dev.dispatch.engine.cluster.member.internals.HazelcastInternals.clusterServiceField;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.logging.LogEvent;
import com.hazelcast.logging.LogListener;
import com.hazelcast.spi.impl.executionservice.ExecutionService;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Restores the address of the master after Hazelcast has cleared it by mistake.
 *
 * <p>Hazelcast 5.7 clears the address when an attempt to join takes a second, or loses its connection. If the join has
 * completed meanwhile, it warns, and clears the address all the same. The member then cannot be promoted, and the
 * master removes it with the next view, up to 60 s later. That warning is the only hook.
 */
final class MasterAddressRepair implements LogListener {

    private final Node node;
    private volatile @Nullable Thread joining;

    MasterAddressRepair(Node node) {
        this.node = node;
    }

    /** Runs a join of Hazelcast, and repairs the address afterwards. */
    void joinAndRepair(Runnable join) {
        joining = Thread.currentThread();
        try {
            join.run();
        } finally {
            joining = null;
            restore();
            while (lock().isHeldByCurrentThread()) {
                lock().unlock();
            }
        }
    }

    /** Hazelcast logs the warning with its lock held, just before it clears the address. */
    @Override
    @SuppressWarnings("LockNotBeforeTry") // joinAndRepair unlocks
    public void log(LogEvent event) {
        if (!String.valueOf(event.getLogRecord().getMessage()).contains(HazelcastInternals.MASTER_NOT_SET + "null")) {
            return;
        }
        if (Thread.currentThread().equals(joining)) {
            lock().lock(); // so that no view arrives before the repair; the joiner returns next
        } else {
            node.getNodeEngine().getExecutionService().execute(ExecutionService.SYSTEM_EXECUTOR, this::restore);
        }
    }

    private void restore() {
        ClusterServiceImpl cluster = node.getClusterService();
        ReentrantLock lock = lock();
        lock.lock();
        try {
            if (cluster.isJoined() && cluster.getMasterAddress() == null) {
                ReflectionUtils.setField(
                        clusterServiceField("masterAddress"),
                        cluster,
                        cluster.getMembers().iterator().next().getAddress());
            }
        } finally {
            lock.unlock();
        }
    }

    private ReentrantLock lock() {
        return (ReentrantLock) Objects.requireNonNull(
                ReflectionUtils.getField(clusterServiceField("clusterServiceLock"), node.getClusterService()));
    }
}
