package dev.dispatch.engine.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tells the {@link Gate} whether this instance is on the side of the cluster that may act. In an application with a
 * store, the member list decides that. No method blocks, and any thread may call them.
 */
public interface PermitSource {

    /** For instances without a store, where both sides of a split go on. */
    PermitSource ALWAYS = () -> Permit.ALWAYS;

    /**
     * Returns the current permit, which reflects each member loss and each freeze before this call. A cheap local read.
     */
    Permit permit();

    /** Requests a new read of the member list, because a save has found another epoch in the database. */
    default void refresh() {}

    /**
     * Asks all listed instances whether they still act together with this one. The requests are sent after this call,
     * and need no database. Completes with false if an instance says no, or does not answer within two seconds.
     */
    default CompletionStage<Boolean> pingListed() {
        return CompletableFuture.completedStage(true);
    }

    /**
     * Calls a listener after each change of the permit. It must neither block nor take a lock, because any caller of
     * {@link #permit} may run it.
     */
    default void subscribe(Runnable listener) {}
}
