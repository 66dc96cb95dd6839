package dev.dispatch.engine.call;

import dev.dispatch.worker.Workers;

/** Gives tests of whole applications access to the package-private parts of this package. */
public final class CallInternals {
    private CallInternals() {}

    public static boolean isWatched(Workers<?> workers, String name) {
        return ((KindWorkers<?>) workers).watches.all().stream().anyMatch(watch -> watch.name.equals(name));
    }
}
