package dev.dispatch.engine.boot;

import dev.dispatch.engine.cluster.KindRosters;
import dev.dispatch.engine.store.WorkerStore;
import dev.dispatch.engine.store.outbox.OutboxRelay;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The kinds that the store of this instance serves. Kinds can be added while the store runs. Thread-safe. */
final class StoreRegistrations {
    private final Map<String, Duration> keepEnded = new ConcurrentHashMap<>();
    private final Map<String, OutboxRelay.Kind> relayed = new ConcurrentHashMap<>();
    private final Map<String, KindRosters> rosters = new ConcurrentHashMap<>();

    /** Adds a kind, or updates its description. */
    void put(KindDirectory.Description description, KindRosters kindRosters, OutboxRelay.Kind kind) {
        keepEnded.put(description.name(), Duration.ofMillis(description.keepEndedMillis()));
        relayed.put(description.name(), kind);
        // Last, because the store finds a kind by its rosters
        rosters.put(description.name(), kindRosters);
    }

    void start(WorkerStore store) {
        store.startRelay(relayed);
        store.start(rosters, keepEnded);
    }
}
