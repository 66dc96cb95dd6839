package dev.dispatch.engine.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Decides whether this instance may act. With a store, only one side of a split may. No method blocks, and any thread may call them. */
public interface Gate {

    /** The gate of centers, and of instances without a member list. */
    Gate OPEN = () -> Permit.ALWAYS;

    /** A cheap local read. It knows of each loss of a member and each freeze before the call. */
    Permit permit();

    /** Has the member list read soon, because a save has met another epoch. */
    default void refresh() {}

    /**
     * Asks all listed instances whether they still act together with this one. The requests are sent after this call, and need no database.
     * Completes with false if an instance says no, or does not answer within two seconds.
     */
    default CompletionStage<Boolean> pingListed() {
        return CompletableFuture.completedStage(true);
    }

    /** Calls a listener after each change of the permit. It must neither block nor take a lock, because any caller of {@link #permit} may run it. */
    default void subscribe(Runnable listener) {}
}
