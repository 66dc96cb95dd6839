package dev.dispatch.engine.registry;

import dev.dispatch.engine.cluster.Gate;
import dev.dispatch.engine.registry.protocol.RosterQuery;
import dev.dispatch.worker.WorkersUnavailableException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Waits until the write-behind store of a center has saved a change, as {@code dispatch.store.acknowledge=stored} demands. */
record WriteBehindWait(Rosters rosters, RequestRetrier retrier) {

    /** Waits until the store has all changes of a roster that were made since it was at a position. */
    void awaitSaved(long start, int key, long before) {
        long position = awaitLoaded(start, key, new RosterQuery.FindPosition());
        while (!awaitLoaded(start, key, new RosterQuery.IsSaved(position))) {
            retrier.pause(start, "The change is made, but the store has not confirmed it yet");
        }
        // a roster that has lost all its copies is loaded again, perhaps without the change
        if (!awaitLoaded(start, key, new RosterQuery.IsSaved(before))) {
            throw reloaded();
        }
    }

    private <R> R awaitLoaded(long start, int key, RosterQuery<R> query) {
        return retrier.<@Nullable R>await(start, () -> rosters.submit(key, query), Objects::nonNull);
    }

    private static WorkersUnavailableException reloaded() {
        return new WorkersUnavailableException(
                "The workers were loaded again from the store, or merged after a split; " + Gate.UNKNOWN, null);
    }
}
