package dev.dispatch.grid.cluster;

import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleListener;
import dev.dispatch.grid.settings.StartRefusedException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.stereotype.Component;

/** Rejoins the cluster after Hazelcast has merged the sides of a split. The member then has a new id. */
@Component
class MergeListener implements LifecycleListener {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(MergeListener.class);

    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final NameClaims claims;
    private final MembershipEvents membership;
    private final ApplicationEventPublisher events;

    MergeListener(
            HazelcastInstance hazelcast,
            Instances instances,
            NameClaims claims,
            MembershipEvents membership,
            ApplicationEventPublisher events) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.claims = claims;
        this.membership = membership;
        this.events = events;
    }

    @Override
    public void stateChanged(LifecycleEvent event) {
        if (event.getState() == LifecycleState.MERGED) {
            reportRejoin();
            membership.execute(this::renewClaim);
        }
    }

    /** Reports nothing if a reset has left the member alone. */
    void reportRejoin() {
        if (hazelcast.getCluster().getMembers().size() > 1) {
            String name = instances.self().name();
            log.warn("{} rejoined the cluster after a split", name);
            membership.publish(new InstanceEvent.Rejoined(name));
        }
    }

    /**
     * Renews the claim to the name. The two sides may have started separately, with different settings or the same
     * name.
     */
    void renewClaim() {
        try {
            claims.renew(instances.self());
        } catch (StartRefusedException e) {
            events.publishEvent(e);
        } catch (HazelcastException e) {
            // such as in a second split
            membership.schedule(this::renewClaim, RETRY_INTERVAL);
            throw e;
        }
    }
}
