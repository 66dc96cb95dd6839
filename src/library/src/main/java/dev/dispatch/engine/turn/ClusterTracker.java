package dev.dispatch.engine.turn;

import dev.dispatch.engine.cluster.ReplicatingClient;
import dev.dispatch.engine.model.value.Exchange;
import dev.dispatch.grid.cluster.Permit;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Compares the gate and the members of the cluster with what the {@link TurnLoop} saw in its last step. After a change,
 * it interrupts the turns that another instance will repeat, and requests an exchange with each roster. Only the thread
 * of the loop calls it.
 */
final class ClusterTracker {
    private final ReplicatingClient client;
    private final RosterLinks links;
    private final Consumer<String> interruptTurns;
    private Permit permit = Permit.PENDING;
    private boolean isSuspended;
    private Set<UUID> processes = Set.of();
    private boolean isOutnumbered;
    private long clockOffset;

    /** {@code interruptTurns} takes the reason. */
    ClusterTracker(ReplicatingClient client, RosterLinks links, Consumer<String> interruptTurns) {
        this.client = client;
        this.links = links;
        this.interruptTurns = interruptTurns;
    }

    /** Reads the gate, and returns whether it is open. */
    boolean checkGate() {
        boolean suspends = client.gate().isSuspended();
        if (suspends && !isSuspended) {
            interruptTurns.accept("Interrupted, as its instance was frozen");
        }
        Permit current = client.gate().permit();
        if (current.isDenied() && !permit.isDenied()) {
            interruptTurns.accept("Interrupted, as its instance was no longer allowed to act");
        }
        if (suspends != isSuspended || current.since() != permit.since()) {
            links.forEach(RosterLink::resync);
        }
        isSuspended = suspends;
        permit = current;
        return permit.isGranted() && client.gate().isOpen();
    }

    /**
     * Requests an exchange with each roster if processes have come or gone, because a roster may wait for the result of
     * a lost process. That also replaces the exchanges in flight, which would wait some seconds for a lost backup.
     */
    void checkMembers() {
        Set<UUID> current = client.instances().processes();
        if (!current.equals(processes)) {
            processes = current;
            isOutnumbered = client.instances().isOutnumbered();
            links.forEach(RosterLink::resync);
            links.invalidate();
        }
    }

    /** Tells the rosters of a step of the wall clock, so that their holds and retries keep their lengths. */
    void checkClock(long now) {
        long offset = now - TimeUnit.NANOSECONDS.toMillis(client.nanoTime().getAsLong());
        if (Math.abs(offset - clockOffset) > Exchange.MIN_CLOCK_STEP_MILLIS) {
            clockOffset = offset;
            links.forEach(RosterLink::resync);
        }
    }

    Permit permit() {
        return permit;
    }

    boolean isSuspended() {
        return isSuspended;
    }

    Set<UUID> processes() {
        return processes;
    }

    /**
     * Whether this instance may be on the smaller side of a split. It must assume so after a freeze. Otherwise a
     * caller's change here would win the merge against all that the other instances did meanwhile.
     */
    boolean mayBeOutnumbered() {
        return isOutnumbered || isSuspended;
    }
}
