package dev.dispatch.engine.store.outbox;

import dev.dispatch.engine.cluster.shards.Shards;
import dev.dispatch.engine.shard.common.WorkerId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells the owners of workers that the outbox has rows for them. Best effort, because each owner also polls. Never
 * blocks. Thread-safe.
 *
 * @param shards of any kind, because all kinds share the same partitions
 */
public record RelayNotifier(Shards shards) {

    /**
     * The most workers that one wake-up call names. With more, the commit is a fan-out. Its call names no workers, so
     * that it does not delay other commits.
     */
    public static final int MAX_NAMED = 100;

    /** A wake-up call for the rows of these workers, or of all workers if it names none. */
    public record WakeUp(List<WorkerId> workers) {}

    /** Wakes the owners of workers that have new rows. */
    public void wake(Set<WorkerId> targets) {
        targets.stream()
                .collect(Collectors.groupingBy(
                        worker -> shards.owner(worker.shard().key())))
                .forEach((owner, owned) -> owner.ifPresent(
                        member -> shards.tell(member, new WakeUp(owned.size() > MAX_NAMED ? List.of() : owned))));
    }
}
