package dev.dispatch.engine.client.watch;

import dev.dispatch.worker.Workers;
import java.util.Objects;
import org.springframework.test.util.ReflectionTestUtils;

/** Gives tests of whole applications access to the package-private parts of this package. */
public final class WatchInternals {
    private WatchInternals() {}

    public static boolean isWatched(Workers<?> workers, String name) {
        Watches watches = (Watches) Objects.requireNonNull(ReflectionTestUtils.getField(workers, "watches"));
        return watches.all().stream().anyMatch(watch -> watch.name.equals(name));
    }
}
