package dev.dispatch.engine.model;

import dev.dispatch.engine.model.value.NewWorker;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The trace contexts of the calls that have enlisted workers. Each is kept until its worker has completed a turn, so
 * that every attempt of the first turn continues the trace. Best effort: a merge and a cold start lose the traces.
 */
final class CallerTraces {
    private final Map<String, String> byName = new TreeMap<>();

    void add(NewWorker worker) {
        if (worker.trace() != null) {
            byName.put(worker.name(), worker.trace());
        }
    }

    @Nullable
    String find(String name) {
        return byName.get(name);
    }

    void remove(String name) {
        byName.remove(name);
    }

    int size() {
        return byName.size();
    }

    String[] names() {
        return byName.keySet().toArray(String[]::new);
    }

    String[] contexts() {
        return byName.values().toArray(String[]::new);
    }

    void restore(WorkerRosterSnapshot snapshot) {
        for (int i = 0; i < snapshot.traces().length; i++) {
            byName.put(snapshot.tracedNames()[i], snapshot.traces()[i]);
        }
    }
}
