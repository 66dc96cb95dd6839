package dev.dispatch.grid.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import dev.dispatch.grid.member.CompactType;
import dev.dispatch.grid.member.LifecyclePhase;
import dev.dispatch.grid.member.MemberConfig;
import dev.dispatch.grid.member.MemberNetwork;
import dev.dispatch.grid.member.MemberReset;
import dev.dispatch.grid.member.ProcessShutdown;
import dev.dispatch.grid.settings.DispatchProperties;
import dev.dispatch.grid.settings.ListenAddress;
import dev.dispatch.grid.settings.StartRefusedException;
import dev.dispatch.grid.settings.Terms;
import java.net.Inet6Address;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;

/**
 * Makes this instance join and leave the cluster, watches its Hazelcast member in between, and publishes {@link
 * InstanceEvent}s.
 *
 * <p>In a center, it stops after the web server and before the turns, so workers take turns here until they have
 * migrated.
 */
@Component
class MemberLifecycle implements SmartLifecycle, MembershipListener, ApplicationListener<ContextClosedEvent> {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(MemberLifecycle.class);

    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final NameClaims claims;
    private final AloneCheck alone;
    private final Drain drain;
    private final Handover handover;
    private final int backups;
    private final long maxChecksWithoutAddress;
    private final boolean choosesAddress;
    private final boolean hasMemberList;
    private final ApplicationEventPublisher events;
    // Event listeners may wait for other instances, which Hazelcast's event threads must not do
    private final ThreadPoolTaskScheduler listeners;
    // Checks have their own thread, because they may wait for DNS
    private final ThreadPoolTaskScheduler checks;
    private volatile boolean running;
    private boolean hadOthers;
    private int checksWithoutAddress;

    MemberLifecycle(
            HazelcastInstance hazelcast,
            Instances instances,
            NameClaims claims,
            AloneCheck alone,
            Drain drain,
            Handover handover,
            DispatchProperties properties,
            ApplicationEventPublisher events,
            TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.claims = claims;
        this.alone = alone;
        this.drain = drain;
        this.handover = handover;
        this.backups = properties.cluster().backups();
        this.maxChecksWithoutAddress = properties.cluster().failureDetection().dividedBy(CHECK_INTERVAL);
        this.choosesAddress = ListenAddress.bindAddress(properties).isAnyLocalAddress();
        this.hasMemberList = MemberReset.isEnabled(hazelcast.getConfig());
        this.events = events;
        this.listeners = thread("membership-events-", failures);
        this.checks = thread("membership-checks-", failures);
    }

    private static ThreadPoolTaskScheduler thread(String name, TaskFailures failures) {
        ThreadPoolTaskScheduler thread = failures.scheduler(name, "membership");
        thread.setWaitForTasksToCompleteOnShutdown(true); // does not interrupt them; a check ends its own thread

        return thread;
    }

    @Override
    public void start() {
        ProcessShutdown.refuseStartIfInProgress();
        CompactType.replicateSchemas(hazelcast);
        // The loops have started by now, so the turns of arriving rosters are not late
        drain.join();
        running = true;
        LocalInstance self = instances.self();
        hazelcast.getCluster().addMembershipListener(this);
        hazelcast.getPartitionService().addPartitionLostListener(event -> {
            // With a member list, the store has the workers
            if (event.getLostBackupCount() >= backups && !hasMemberList) {
                self.noteLoss();
            }
        });
        hazelcast.getLifecycleService().addLifecycleListener(event -> {
            if (event.getState() == LifecycleState.MERGING && hasMemberList) {
                listeners.execute(self::onReset);
            } else if (event.getState() == LifecycleState.MERGED) {
                onMerged(self);
            }
        });
        var unused = checks.scheduleWithFixedDelay(this::checkMember, CHECK_INTERVAL);
        self.announce();
        publish(new InstanceEvent.Joined(self.name()));
    }

    /** Announces the shutdown before the web server stops, so that open pages show it. A drained instance announces it later. */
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
        handover.leave();
        hazelcast.shutdown();
        checks.shutdown();
        listeners.shutdown();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return LifecyclePhase.MEMBERSHIP;
    }

    /** Announces this instance: if it has rejoined the others after a split, they do not know its new id yet. */
    @Override
    public void memberAdded(MembershipEvent event) {
        listeners.execute(instances.self()::announceAgain);
    }

    /** Publishes the event on the oldest remaining instance only. */
    @Override
    public void memberRemoved(MembershipEvent event) {
        listeners.execute(drain::cancelIfLast);
        boolean oldest = event.getMembers().stream()
                .filter(member -> !member.isLiteMember())
                .findFirst()
                .filter(member -> member.localMember())
                .isPresent();
        if (oldest) {
            instances
                    .status(event.getMember().getUuid())
                    .map(status -> status.state() == Instance.State.LEAVING
                            ? new InstanceEvent.Left(status.name())
                            : new InstanceEvent.Lost(status.name()))
                    .ifPresent(this::publish);
        }
    }

    /** After a merge or a reset, the member has a new id. A reset can also leave it alone. */
    private void onMerged(LocalInstance self) {
        if (hazelcast.getCluster().getMembers().size() > 1) {
            log.warn("{} rejoined the cluster after a split", self.name());
            publish(new InstanceEvent.Rejoined(self.name()));
        }
        if (hasMemberList) {
            drain.wake();
            listeners.execute(self::announceAgain);
        }
        Member local = hazelcast.getCluster().getLocalMember();
        boolean isForeign = !MemberConfig.haveSameProtocol(
                local, hazelcast.getCluster().getMembers().iterator().next());
        // With a member list, the promotion renews the claim. Among members of another protocol, no promotion comes
        if (!hasMemberList
                || isForeign
                || self.state() == Instance.State.DRAINING
                || self.state() == Instance.State.DRAINED) {
            listeners.execute(() -> rejoin(self));
        }
    }

    /**
     * Renews the claim to the name. The two sides may have started separately, with different settings or the same
     * name.
     */
    void rejoin(LocalInstance self) {
        try {
            claims.renew(self);
        } catch (StartRefusedException e) {
            events.publishEvent(e);
        } catch (HazelcastException e) {
            // such as in a second split
            var unused = listeners.schedule(() -> rejoin(self), Instant.now().plus(CHECK_INTERVAL));
            throw e;
        }
    }

    private void checkMember() {
        if (!running || ProcessShutdown.inProgress()) {
            return;
        }
        // Hazelcast stops the member in some cases without an event, for example when it runs out of memory
        if (!hazelcast.getLifecycleService().isRunning()) {
            end("is no longer a member of the cluster");
        } else {
            if (hasMemberList) {
                instances.self().repeatOnce(); // it can be joining for only a moment
            }
            checkAddress(instances.self());
            alone.run();
        }
    }

    /**
     * Ends this instance if its IP address is gone and a restart would get another one, because a member cannot change
     * its address. It first waits for the time of the failure detection, as the address may come back. An instance
     * that was alone never ends, because it has the only copy of the workers.
     */
    private void checkAddress(LocalInstance self) {
        if (self.hasAddress()) {
            checksWithoutAddress = 0;
            hadOthers = hazelcast.getCluster().getMembers().size() > 1;
            return;
        }
        checksWithoutAddress++;
        if (checksWithoutAddress == 1) {
            log.warn("{} lost its address {}; it is not ready until the address is back", self.name(), self.address());
        }
        if (checksWithoutAddress > maxChecksWithoutAddress && choosesAddress && hadOthers) {
            boolean isIpv6 =
                    hazelcast.getCluster().getLocalMember().getAddress().isIPv6();
            MemberNetwork.addressTowards(
                            hazelcast.getConfig().getAdvancedNetworkConfig().getJoin())
                    // Otherwise a dual-stack machine would move to IPv6 while IPv4 is away
                    .filter(other -> !other.isLinkLocalAddress() && (other instanceof Inet6Address) == isIpv6)
                    // Resolving the names of the others can take so long that the address is back
                    .filter(other -> running && !other.isLoopbackAddress() && !self.hasAddress())
                    .ifPresent(other -> end("lost its address %s and needs a new start to use %s"
                            .formatted(self.address(), other.getHostAddress())));
        }
    }

    private void end(String reason) {
        checks.shutdown();
        log.error(Terms.of("{} {}; this instance ends"), instances.self().name(), reason);
        AvailabilityChangeEvent.publish(events, this, LivenessState.BROKEN);
    }

    private void publish(InstanceEvent event) {
        listeners.execute(() -> events.publishEvent(event));
    }
}
