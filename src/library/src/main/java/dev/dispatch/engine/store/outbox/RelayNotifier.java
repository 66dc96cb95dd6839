package dev.dispatch.engine.store.outbox;

import com.hazelcast.cluster.Member;
import dev.dispatch.engine.cluster.KindRosters;
import dev.dispatch.engine.cluster.protocol.CommitterQuery.WakeRelay;
import dev.dispatch.grid.roster.RosterId;
import java.util.Collection;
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

/** Tells the owners of rosters that the outbox has rows for them. Never blocks. Thread-safe. */
public final class RelayNotifier {

    /** The pause after a call that an owner has not needed, or does not answer. */
    private static final long PAUSE_MILLIS = 50;

    private final KindRosters rosters;

    /**
     * Has an entry for each owner to which a call is under way. The entry collects the rosters for the next call, so that many commits share it.
     */
    private final Map<Optional<Member>, Set<Integer>> waiting = new HashMap<>();

    public RelayNotifier(KindRosters rosters) {
        this.rosters = rosters;
    }

    /** Wakes the owners of these rosters. Best effort, because each owner also polls. */
    public void wake(Set<RosterId> targets) {
        wakeOwners(targets.stream().map(RosterId::key).toList());
    }

    private void wakeOwners(Collection<Integer> keys) {
        keys.stream().collect(Collectors.groupingBy(rosters::owner)).forEach((owner, owned) -> {
            if (beginCall(owner, owned)) {
                call(owner, owned.get(0));
            }
        });
    }

    /** Returns false if a call to this owner is under way. The rosters then wait for the next call. */
    private synchronized boolean beginCall(Optional<Member> owner, List<Integer> keys) {
        Set<Integer> next = waiting.putIfAbsent(owner, new HashSet<>());
        if (next != null) {
            next.addAll(keys);
        }
        return next == null;
    }

    /** Returns the rosters that have waited. */
    private synchronized Set<Integer> endCall(Optional<Member> owner) {
        return Objects.requireNonNull(waiting.remove(owner));
    }

    /** A call ends when the owner answers that the call was needed, or else after the pause. */
    private void call(Optional<Member> owner, int key) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        var unused = end.completeOnTimeout(false, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                .thenRun(() -> wakeOwners(endCall(owner)));
        var unusedAnswer = rosters.submit(key, new WakeRelay()).thenAccept(wasNeeded -> {
            if (wasNeeded) {
                end.complete(true);
            }
        });
    }
}
