package dev.dispatch.engine.cluster;

import com.hazelcast.core.HazelcastInstance;
import dev.dispatch.engine.background.TaskFailures;
import dev.dispatch.engine.background.TaskThread;
import dev.dispatch.engine.cluster.checks.AloneCheck;
import dev.dispatch.engine.cluster.member.internals.MemberReset;
import dev.dispatch.engine.cluster.member.network.MemberNetwork;
import dev.dispatch.settings.DispatchProperties;
import dev.dispatch.settings.ListenAddress;
import dev.dispatch.settings.ProcessShutdown;
import java.net.Inet6Address;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Checks the own member every second. Ends this instance if that member has stopped, or has lost its address for good.
 * Otherwise it repeats a pending announcement, and runs the {@link AloneCheck}.
 *
 * <p>To end the instance, it reports a broken liveness.
 *
 * <p>While its address is gone, an instance reaches no other. It rejoins when that address is back. If the machine gets
 * another address, the instance needs a restart.
 */
class LivenessCheck {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(LivenessCheck.class);

    private final HazelcastInstance hazelcast;
    private final Instances instances;
    private final AloneCheck alone;
    private final ApplicationEventPublisher events;
    private final long maxChecksWithoutAddress;
    private final boolean choosesAddress;
    private final boolean hasMemberList;

    // Checks have their own thread, because they may wait for DNS
    private final TaskThread checks;
    private volatile boolean running;
    private boolean hadOthers;
    private int checksWithoutAddress;

    LivenessCheck(
            HazelcastInstance hazelcast,
            Instances instances,
            AloneCheck alone,
            ApplicationEventPublisher events,
            DispatchProperties properties,
            TaskFailures failures) {
        this.hazelcast = hazelcast;
        this.instances = instances;
        this.alone = alone;
        this.events = events;
        this.maxChecksWithoutAddress = properties.cluster().failureDetection().dividedBy(CHECK_INTERVAL);
        this.choosesAddress = ListenAddress.bindAddress(properties).isAnyLocalAddress();
        this.hasMemberList = MemberReset.isEnabled(hazelcast.getConfig());
        this.checks = new TaskThread("membership-checks-", false, failures.of("membership"));
    }

    void start() {
        running = true;
        var _ = checks.repeat(this::checkMember, Duration.ZERO, CHECK_INTERVAL);
    }

    void stop() {
        running = false;
        checks.stop();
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
     * its address. It first waits for the time of the failure detection, as the address may come back. An instance that
     * was alone never ends, because it has the only copy of the workers.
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
        checks.stop();
        log.error("{} {}; this instance ends", instances.self().name(), reason);
        AvailabilityChangeEvent.publish(events, this, LivenessState.BROKEN);
    }
}
