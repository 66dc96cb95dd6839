package dev.dispatch.engine.cluster.shards;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why the turns and messages of a kind wait at an instance.
 *
 * @param waitMillis the longest present wait for a thread or a connection
 * @param reason the probable bottleneck, with the setting that controls it; null if none is known
 * @param connections the attempts that have begun, but wait for a connection
 */
public record Delay(
        String kind,
        String instance,
        long waitMillis,
        @Nullable String reason,
        List<ConnectionWait> connections) {
    /** {@code pool} is the name of a bean. */
    public record ConnectionWait(String worker, String pool, long waitMillis) {}
}
