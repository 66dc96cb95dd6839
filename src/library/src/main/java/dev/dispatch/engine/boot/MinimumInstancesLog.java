package dev.dispatch.engine.boot;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.grid.cluster.Instance;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.worker.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;

/** Logs when this instance may not act because too few instances are active. The member list logs its own reasons. */
final class MinimumInstancesLog extends MembershipAdapter {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Instances instances;
    private volatile boolean isStarted;
    private boolean isLogged;

    MinimumInstancesLog(HazelcastInstance hazelcast, Instances instances) {
        this.instances = instances;
        hazelcast.getCluster().addMembershipListener(this);
    }

    /** Must follow the join. Before it, this instance holds no data but is not marked as joining, so it looks drained. */
    void start() {
        isStarted = true;
        instances.gate().subscribe(this::check);
        check();
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        check();
    }

    /** Each instance announces its status when it has joined, drained or resumed. */
    @EventListener(Instance.class)
    synchronized void check() {
        Instance.State state = instances.self().state();
        if (!isStarted
                || !instances.gate().permit().isGranted()
                || state == Instance.State.JOINING
                || state == Instance.State.LEAVING) {
            return;
        }
        boolean isShort = !instances.gate().hasEnoughInstances();
        if (isShort == isLogged) {
            return;
        }
        isLogged = isShort;
        if (isShort) {
            log.warn(
                    "{}; no turn runs and changes are refused until another instance starts or resumes",
                    instances.gate().shortage());
        } else {
            log.info("Enough instances are active again");
        }
    }
}
