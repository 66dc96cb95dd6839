package dev.dispatch.engine.cluster.checks;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import dev.dispatch.engine.background.Watchdog;
import dev.dispatch.engine.cluster.member.MemberConfig;
import dev.dispatch.engine.cluster.member.internals.FastFailover;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this process was frozen for so long that the cluster may have removed it. Its shards may then be stale,
 * so its turns are suspended. An instance with a member list does not need this class.
 *
 * <p>The suspension ends when another instance confirms the membership, or when this instance has rejoined. It also
 * ends after {@link #MAX_SUSPENSION}, and the instance then acts alone, like one side of a split. Times are
 * {@link System#nanoTime()}. Thread-safe.
 */
public final class FreezeDetector extends MembershipAdapter {
    /** Enough for two attempts to find the cluster, and the merge. */
    static final Duration MAX_SUSPENSION =
            MemberConfig.MERGE_DELAY.multipliedBy(2).plusSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(FreezeDetector.class);

    private final Duration longestSafeFreeze;

    private Watchdog watchdog;
    private long suspendedUntil;
    private Set<?> members = Set.of();
    private volatile boolean confirming;

    /** @param failureDetection the time after which a silent instance is lost */
    public FreezeDetector(Duration failureDetection) {
        longestSafeFreeze = longestSafeFreeze(failureDetection);
        watchdog = Watchdog.start(0, longestSafeFreeze);
    }

    /**
     * The failure detection time, less one heartbeat interval and a margin. The other members count from the last
     * heartbeat, which may have been sent one interval before the freeze.
     */
    public static Duration longestSafeFreeze(Duration failureDetection) {
        return failureDetection.minus(FastFailover.HEARTBEAT_INTERVAL).minusMillis(500);
    }

    /**
     * Starts to watch a member. Returns a check of whether turns are suspended, which must be called at least once a
     * second.
     *
     * @param askOthers sends a request that other instances answer only if the sender is still a member
     */
    public BooleanSupplier watch(HazelcastInstance hazelcast, Supplier<CompletionStage<?>> askOthers) {
        Cluster cluster = hazelcast.getCluster();
        startAt(System.nanoTime(), cluster.getMembers());
        hazelcast.getLifecycleService().addLifecycleListener(event -> {
            if (event.getState() == LifecycleState.MERGED) {
                rejoined();
            }
        });
        cluster.addMembershipListener(this);
        return () -> {
            boolean suspends = suspendsTurns(System.nanoTime(), cluster.getMembers());
            if (suspends && !confirming) {
                long suspension = suspension();
                CompletionStage<?> answer = askOthers.get();
                confirming = true; // only now: a call that throws has no answer
                answer.thenRun(() -> confirmed(suspension, cluster.getMembers()))
                        .whenComplete((done, failure) -> confirming = false);
            }
            return suspends;
        };
    }

    /**
     * In a merge, only members of the smaller half get {@code MERGED}; those of the larger half see members join. An
     * instance that starts joins as a lite member, and proves nothing.
     */
    @Override
    public void memberAdded(MembershipEvent event) {
        if (!event.getMember().isLiteMember()) {
            rejoined();
        }
    }

    /** Must be called before the first check. */
    public synchronized void startAt(long nanoTime, Set<?> present) {
        members = present;
        watchdog = Watchdog.start(nanoTime, longestSafeFreeze);
        rejoined();
    }

    /** Returns whether to take no turns at this time, and otherwise remembers the present members. */
    public synchronized boolean suspendsTurns(long nanoTime, Set<?> present) {
        if (watchdog.hasExpired(nanoTime) && members.size() != 1) { // nobody removes a lone instance
            log.warn(
                    "This process was frozen for {} s and may have been removed from the cluster; it takes no turns"
                            + " until another instance confirms its membership, or for {} s",
                    Duration.ofNanos(nanoTime - watchdog.renewedAt()).toSeconds(),
                    MAX_SUSPENSION.toSeconds());
            suspendedUntil = nanoTime + MAX_SUSPENSION.toNanos();
        }
        watchdog = watchdog.renew(nanoTime, longestSafeFreeze);
        if (nanoTime - suspendedUntil < 0) {
            return true;
        }
        members = present;
        return false;
    }

    public synchronized void rejoined() {
        // Also for a thread that has read the time earlier
        suspendedUntil = watchdog.renewedAt() - longestSafeFreeze.toNanos();
    }

    /** Identifies the current suspension. */
    public synchronized long suspension() {
        return suspendedUntil;
    }

    /**
     * Ends a suspension, because other instances have answered a request that was sent during it. The answer counts
     * only if the members are the same as before the freeze. Otherwise it may come from this side of a split.
     */
    public synchronized void confirmed(long suspension, Set<?> present) {
        if (suspension == suspendedUntil && present.equals(members)) {
            rejoined();
        }
    }
}
