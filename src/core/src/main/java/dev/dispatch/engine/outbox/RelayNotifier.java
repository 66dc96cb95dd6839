package dev.dispatch.engine.outbox;

import com.hazelcast.cluster.Member;
import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.RosterId;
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

    private final Rosters rosters;

    /**
     * Has an entry for each owner to which a call is under way. The entry collects the rosters for the next call, so that many commits share it.
     */
    private final Map<Optional<Member>, Set<Integer>> waiting = new HashMap<>();

    public RelayNotifier(Rosters rosters) {
        this.rosters = rosters;
    }

    /** Best effort: each owner also polls. */
    public void wake(Set<RosterId> targets) {
        wakeOwners(targets.stream().map(RosterId::key).toList());
    }

    private void wakeOwners(Collection<Integer> keys) {
        keys.stream().collect(Collectors.groupingBy(rosters::owner)).forEach((owner, owned) -> {
            if (beginCall(owner, owned)) {
                var unused = wakeOwner(owned.get(0)).thenRun(() -> wakeOwners(endCall(owner)));
            }
        });
    }

    /** Returns false if a call to this owner is under way. The rosters then wait for its end. */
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

    /** The future completes when the next call may follow. */
    private CompletableFuture<Boolean> wakeOwner(int key) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        var unused = rosters.submit(key, new WakeRelay()).thenAccept(wasNeeded -> {
            if (wasNeeded) {
                done.complete(true);
            }
        });
        return done.completeOnTimeout(false, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
