package dev.dispatch.engine.store.save;

import dev.dispatch.engine.cluster.heap.HeapBudget;
import dev.dispatch.engine.cluster.protocol.Acknowledgments;
import dev.dispatch.engine.model.value.WorkerId;
import dev.dispatch.grid.cluster.Instances;
import dev.dispatch.grid.cluster.Permit;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What a {@link CommitLoop} needs of its cluster.
 *
 * @param followUpListener wakes the owners of workers for which a save has written rows to the outbox. It must not
 *     block
 */
public record CommitContext(
        Instances instances,
        Acknowledgments acknowledgments,
        HeapBudget heap,
        CrashCheck crashes,
        Consumer<Set<WorkerId>> followUpListener) {

    Permit permit() {
        return instances.gate().permit();
    }
}
