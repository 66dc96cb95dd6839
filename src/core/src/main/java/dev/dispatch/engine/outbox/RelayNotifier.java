package dev.dispatch.engine.outbox;

import dev.dispatch.engine.registry.Rosters;
import dev.dispatch.engine.roster.RosterId;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Tells the owners of rosters that the outbox has rows for them. Never blocks. Thread-safe. */
public final class RelayNotifier {

    /** An owner that does not answer must not delay the calls to the others. */
    private static final long ANSWER_MILLIS = 50;

    private final Rosters rosters;

    /** Collects rosters while a wake-up call is under way, so that many commits share the next call. */
    private final Set<Integer> rostersToWake = new HashSet<>();

    private boolean isSending;

    public RelayNotifier(Rosters rosters) {
        this.rosters = rosters;
    }

    public void wake(Set<RosterId> targets) {
        synchronized (this) {
            targets.forEach(target -> rostersToWake.add(target.key()));
            if (isSending) {
                return;
            }
            isSending = true;
        }
        sendWakeUps();
    }

    /** Best effort: each owner also polls. */
    private void sendWakeUps() {
        Set<Integer> keys;
        synchronized (this) {
            keys = Set.copyOf(rostersToWake);
            rostersToWake.clear();
            isSending = !keys.isEmpty();
        }
        if (!keys.isEmpty()) {
            var unused = rosters.submit(keys, new WakeRelay())
                    .toCompletableFuture()
                    .completeOnTimeout(Map.of(), ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                    .whenComplete((answers, failure) -> sendWakeUps());
        }
    }
}
