package dev.dispatch.engine.boot;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.cluster.Instance;
import dev.dispatch.engine.cluster.Instances;
import dev.dispatch.worker.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;

/** Logs when this instance may not act because too few instances are active. The gate logs all other reasons. */
final class ShortageLog extends MembershipAdapter {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);

    private final Instances instances;
    private boolean isLogged;

    ShortageLog(HazelcastInstance hazelcast, Instances instances) {
        this.instances = instances;
        hazelcast.getCluster().addMembershipListener(this);
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        check();
    }

    /** Each instance announces its status when it has joined, drained or resumed. */
    @EventListener(Instance.class)
    synchronized void check() {
        boolean isShort = instances.areTooFew();
        if (isShort == isLogged || instances.self().state() == Instance.State.LEAVING) {
            return;
        }
        isLogged = isShort;
        if (isShort) {
            log.warn(
                    "{}; no turn runs and changes are refused until another instance starts or resumes",
                    instances.shortage());
        } else {
            log.info("Enough instances are active again");
        }
    }
}
