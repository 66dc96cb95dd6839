package dev.dispatch.engine.store.outbox;

import com.hazelcast.cluster.Member;
import dev.dispatch.engine.cluster.KindRosters;
import dev.dispatch.engine.cluster.protocol.CommitterQuery.WakeRelay;
import dev.dispatch.engine.model.WorkerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Tells the owners of workers that the outbox has rows for them. Never blocks. Thread-safe. */
public final class RelayNotifier {

    /** The pause after a call that an owner has not needed, or does not answer. */
    private static final long PAUSE_MILLIS = 50;

    private final KindRosters rosters;

    /**
     * Has an entry for each owner to which a call is under way. The entry collects the workers for the next call, so that many commits share it.
     */
    private final Map<Optional<Member>, Set<WorkerId>> waiting = new HashMap<>();

    public RelayNotifier(KindRosters rosters) {
        this.rosters = rosters;
    }

    /** Wakes the owners of these workers. Best effort, because each owner also polls. */
    public void wake(Set<WorkerId> targets) {
        targets.stream()
                .collect(Collectors.groupingBy(
                        worker -> rosters.owner(worker.roster().key())))
                .forEach((owner, owned) -> {
                    if (beginCall(owner, owned)) {
                        call(
                                owner,
                                owned.stream().limit(OutboxSweep.MAX_QUERIES).toList());
                    }
                });
    }

    /** Returns false if a call to this owner is under way. The workers then wait for the next call. */
    private synchronized boolean beginCall(Optional<Member> owner, List<WorkerId> workers) {
        Set<WorkerId> next = waiting.putIfAbsent(owner, new HashSet<>());
        if (next != null) {
            next.addAll(workers);
        }
        return next == null;
    }

    /** Returns the workers that have waited. */
    private synchronized Set<WorkerId> endCall(Optional<Member> owner) {
        return Objects.requireNonNull(waiting.remove(owner));
    }

    /** A call ends when the owner answers that the call was needed, or else after the pause. */
    private void call(Optional<Member> owner, List<WorkerId> workers) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        var unused = end.completeOnTimeout(false, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                .thenRun(() -> wake(endCall(owner)));
        var unusedAnswer = rosters.submit(workers.get(0).roster().key(), new WakeRelay(workers))
                .thenAccept(wasNeeded -> {
                    if (wasNeeded) {
                        end.complete(true);
                    }
                });
    }
}
