package dev.dispatch.grid.cluster;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.member.LifecyclePhase;
import dev.dispatch.grid.member.MemberReset;
import dev.dispatch.grid.member.ProcessShutdown;
import dev.dispatch.grid.settings.DispatchProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.stereotype.Component;

/**
 * Makes this instance join and leave the cluster. In between, {@link MembershipEvents} follows the other members, and
 * {@link LivenessCheck} watches the own member and its address. After a split, {@link MergeListener} or
 * {@link ResetListener} rejoins.
 *
 * <p>In a center, it stops after the web server and before the turns, so workers take turns here until they have
 * migrated.
 */
@Component
class MemberLifecycle implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final Drain drain;
    private final Handover handover;
    private final MembershipEvents membership;
    private final LivenessCheck liveness;
    private final MergeListener merges;
    private final ResetListener resets;
    private final int backups;
    private volatile boolean running;

    MemberLifecycle(
            HazelcastInstance hazelcast,
            Instances instances,
            Drain drain,
            Handover handover,
            MembershipEvents membership,
            LivenessCheck liveness,
            MergeListener merges,
            ResetListener resets,
            DispatchProperties properties) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.drain = drain;
        this.handover = handover;
        this.membership = membership;
        this.liveness = liveness;
        this.merges = merges;
        this.resets = resets;
        this.backups = properties.cluster().backups();
    }

    @Override
    public void start() {
        ProcessShutdown.refuseStartIfInProgress();
        CompactType.replicateSchemas(hazelcast);
        // The loops have started by now, so the turns of arriving rosters are not late
        drain.join();
        running = true;
        LocalInstance self = instances.self();
        hazelcast.getCluster().addMembershipListener(membership);
        boolean hasMemberList = MemberReset.isEnabled(hazelcast.getConfig());
        hazelcast.getPartitionService().addPartitionLostListener(event -> {
            // With a member list, the store has the workers
            if (event.getLostBackupCount() >= backups && !hasMemberList) {
                self.noteLoss();
            }
        });
        hazelcast.getLifecycleService().addLifecycleListener(hasMemberList ? resets : merges);
        liveness.start();
        self.announce();
        membership.publish(new InstanceEvent.Joined(self.name()));
    }

    /**
     * Announces the shutdown before the web server stops, so that open pages show it. A drained instance announces it
     * later.
     */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (running) {
            handover.announceStop();
        }
    }

    /** Migrates all data to other instances and leaves the cluster. */
    @Override
    public void stop() {
        running = false;
        liveness.stop();
        handover.leave();
        hazelcast.shutdown();
        membership.stop();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return LifecyclePhase.MEMBERSHIP;
    }
}
