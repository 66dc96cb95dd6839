package dev.dispatch.engine.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.background.TaskThread;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.internals.MemberReset;
import dev.dispatch.settings.StartRefusedException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Reacts when other members come and go, and when this member rejoins the others after a split. Publishes
 * {@link InstanceEvent}s.
 */
class MembershipEvents implements MembershipListener {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(MembershipEvents.class);

    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final NameClaims claims;
    private final Drain drain;
    private final ApplicationEventPublisher events;

    /** Event listeners may wait for other instances, which Hazelcast's event threads must not do. */
    private final TaskThread thread;

    MembershipEvents(
            HazelcastInstance hazelcast,
            Instances instances,
            NameClaims claims,
            Drain drain,
            ApplicationEventPublisher events,
            TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.claims = claims;
        this.drain = drain;
        this.events = events;
        this.thread = new TaskThread("membership-events-", false, failures.of("membership"));
    }

    /** Announces this instance: if it has rejoined the others after a split, they do not know its new id yet. */
    @Override
    public void memberAdded(MembershipEvent event) {
        thread.execute(instances.self()::announceAgain);
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        thread.execute(drain::cancelIfLast);
    }

    /** Without a member list, Hazelcast merges the sides of a split. The member then has a new id. */
    void onMerge(LifecycleEvent event) {
        if (event.getState() == LifecycleState.MERGED) {
            reportRejoin();
            thread.execute(this::renewClaim);
        }
    }

    /** With a member list, a member rejoins by a {@link MemberReset} instead, which Hazelcast reports like a merge. */
    void onReset(LifecycleEvent event) {
        LocalInstance self = instances.self();
        if (event.getState() == LifecycleState.MERGING) {
            thread.execute(self::onReset);
        } else if (event.getState() == LifecycleState.MERGED) {
            reportRejoin();
            drain.wake();
            thread.execute(self::announceAgain);
            Member local = hazelcast.getCluster().getLocalMember();
            boolean isForeign = !MemberConfig.haveSameProtocol(
                    local, hazelcast.getCluster().getMembers().iterator().next());
            // The promotion renews the claim. But a drained instance is not promoted, and neither is an instance among
            // members of another protocol
            if (isForeign || self.state() == Instance.State.DRAINING || self.state() == Instance.State.DRAINED) {
                thread.execute(this::renewClaim);
            }
        }
    }

    /** Reports nothing if a reset has left the member alone. */
    private void reportRejoin() {
        if (hazelcast.getCluster().getMembers().size() > 1) {
            String name = instances.self().name();
            log.warn("{} rejoined the cluster after a split", name);
            publish(new InstanceEvent.Rejoined(name));
        }
    }

    /**
     * Renews the claim to the name. The two sides may have started separately, with different settings or the same
     * name.
     */
    private void renewClaim() {
        try {
            claims.renew(instances.self());
        } catch (StartRefusedException e) {
            events.publishEvent(e);
        } catch (HazelcastException e) {
            // For example, the cluster has split again
            var _ = thread.schedule(this::renewClaim, RETRY_INTERVAL);
            throw e;
        }
    }

    void stop() {
        thread.stop();
    }

    private void publish(InstanceEvent event) {
        thread.execute(() -> events.publishEvent(event));
    }
}
