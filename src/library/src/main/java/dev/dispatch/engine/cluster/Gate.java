package dev.dispatch.engine.cluster;

import dev.dispatch.engine.cluster.checks.FreezeDetector;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this instance may act. Turns, calls, the outbox, health and the console all ask this one gate.
 *
 * <p>The gate {@linkplain #isOpen is open} while three conditions hold:
 *
 * <ol>
 *   <li>The instance has a {@link Permit}. Reads and saves need only this condition.
 *   <li>At least {@code dispatch.cluster.minimum-instances} instances hold data.
 *   <li>The instance is not merging its shards into the cluster after a split.
 * </ol>
 *
 * <p>With a member list, a freeze of the process ends the permit. Without one, a freeze {@linkplain #isSuspended
 * suspends} the instance. Thread-safe, and never blocks.
 */
public class Gate {

    /** Ends the message for a call that has changed nothing. */
    public static final String REFUSED = "the call is refused";

    /** Ends the message for a call whose outcome is unknown. */
    public static final String UNKNOWN = "the change may or may not have been made";

    /** The progress of merges after splits. An application has one for each kind. */
    public interface MergeProgress {

        /** The number of merges that have started, complete or not. */
        int started();

        /** Whether this instance is rejoining a cluster, or has data that is not merged into that cluster yet. */
        boolean inProgress();
    }

    private final int minimumInstances;
    private final boolean isCallerOnly;
    private final LongSupplier dataMembers;
    private final Supplier<Instance.State> ownState;
    private final Supplier<PermitSource> permits;

    private volatile BooleanSupplier freezeCheck = () -> false;
    private volatile MergeProgress[] merges = {}; // an array, so that a check allocates no iterator

    /**
     * Creates a gate that knows of no freeze and no merge yet.
     *
     * @param dataMembers counts the instances that hold data, so neither drained nor joining ones
     * @param permits must return its final source before the first {@link PermitSource#subscribe}
     * @param isCallerOnly whether this instance never holds workers; it only changes the text of a {@link #shortage}
     */
    public Gate(
            int minimumInstances,
            LongSupplier dataMembers,
            Supplier<Instance.State> ownState,
            Supplier<PermitSource> permits,
            boolean isCallerOnly) {
        this.permits = permits;
        this.isCallerOnly = isCallerOnly;
        this.minimumInstances = minimumInstances;
        this.dataMembers = dataMembers;
        this.ownState = ownState;
    }

    /**
     * Sets the check behind {@link #isSuspended}. No constructor can do that, because the {@link FreezeDetector} asks
     * the other instances through the shards, and the shards need this gate.
     */
    public void setFreezeCheck(BooleanSupplier isSuspended) {
        this.freezeCheck = isSuspended;
    }

    /** Keeps the gate closed while one of these merges is in progress. */
    public synchronized void closeDuring(MergeProgress progress) {
        merges = Stream.concat(Stream.of(merges), Stream.of(progress)).toArray(MergeProgress[]::new);
    }

    /** Whether this instance may change shards now. */
    public boolean isOpen() {
        return hasEnoughInstances() && permit().isGranted() && !isMerging();
    }

    /** The present permit, which reflects each loss of a member and each freeze before this call. */
    public Permit permit() {
        return permits.get().permit();
    }

    public boolean hasEnoughInstances() {
        return dataMembers.getAsLong() >= minimumInstances;
    }

    /** Whether too few instances hold data while this one is still joining. Its promotion may end that shortage. */
    public boolean awaitsOwnPromotion() {
        return !hasEnoughInstances() && ownState.get() == Instance.State.JOINING;
    }

    /** Whether the cluster may have removed this instance during a freeze. A suspended instance starts no turns. */
    public boolean isSuspended() {
        return freezeCheck.getAsBoolean();
    }

    /** Whether this instance is suspended or merging. Its reads can then miss workers that the other instances have. */
    public boolean isRejoining() {
        return isSuspended() || isMerging();
    }

    /** Describes the shortage while there are not {@linkplain #hasEnoughInstances enough instances}. */
    public String shortage() {
        if (isCallerOnly && dataMembers.getAsLong() == 0) {
            return "No instance runs workers, and this one has dispatch.caller-only=true";
        }
        return minimumInstances == 1
                ? "All remaining instances are drained"
                : "Fewer than %d instances are active".formatted(minimumInstances);
    }

    /**
     * Says why this instance may not act, for health and the console. Null if it may act, or only has to finish a
     * merge.
     */
    public @Nullable String closedReason() {
        Permit permit = permit();
        if (!permit.isGranted()) {
            return permit.reason();
        }
        return hasEnoughInstances() || ownState.get() == Instance.State.JOINING ? null : shortage();
    }

    /**
     * Admits a change before it is sent, and returns a ticket for {@link #confirmChange}. A caller with a member list
     * must have waited for its permit.
     *
     * @throws WorkersUnavailableException if there are too few instances, or during a merge
     */
    public int admitChange() {
        int ticket = startedMerges();
        if (!hasEnoughInstances()) {
            throw unavailable(shortage(), "changes are refused until there are enough");
        }
        if (isMerging()) {
            throw unavailable(rejoining(), "changes are refused until its workers are merged");
        }
        return ticket;
    }

    /**
     * Checks that an admitted change may be sent again, or acknowledged.
     *
     * @throws WorkersUnavailableException if there are too few instances now, or a merge has started since the
     *     admission
     */
    public void confirmChange(int ticket) {
        // A command waits for its backups until unreachable members are removed. So it can succeed on a side of a
        // split that is too small, while the other side accepts conflicting changes
        if (!hasEnoughInstances()) {
            throw unavailable(shortage(), UNKNOWN);
        }
        // The merged copies may lack the change. Or the other side has executed it before the copies arrived
        if (startedMerges() != ticket) {
            throw unavailable(rejoining(), UNKNOWN);
        }
    }

    /**
     * Refuses a change of an application while this instance is suspended. The coming merge would undo either that
     * change, or all that the other instances have done to the worker meanwhile.
     */
    public void requireNotSuspended() {
        if (isSuspended()) {
            throw unavailable("This instance was frozen", "changes are refused until it has rejoined the others");
        }
    }

    /** Where the {@link #permit} comes from, for callers that must follow or verify it. */
    public PermitSource permits() {
        return permits.get();
    }

    private boolean isMerging() {
        for (MergeProgress progress : merges) {
            if (progress.inProgress()) {
                return true;
            }
        }
        return false;
    }

    private int startedMerges() {
        int started = 0;
        for (MergeProgress progress : merges) {
            started += progress.started();
        }
        return started;
    }

    private static String rejoining() {
        return "This instance rejoins the others after a split";
    }

    private static WorkersUnavailableException unavailable(String reason, String effect) {
        return new WorkersUnavailableException(reason + "; " + effect, null);
    }
}
