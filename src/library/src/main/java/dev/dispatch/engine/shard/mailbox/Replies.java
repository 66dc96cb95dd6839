package dev.dispatch.engine.shard.mailbox;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The recent replies of a shard, for callers that have missed theirs, such as in a failover. Not thread-safe. */
public final class Replies {

    private static final long RETENTION_MILLIS = 20_000;

    /** Above this size, replies are kept only for {@link #MIN_RETENTION_MILLIS}. */
    private static final long MAX_BYTES = 256_000;

    private static final long MIN_RETENTION_MILLIS = 2_000;

    /** The oldest comes first. */
    private final Map<UUID, Reply> byMessage = new LinkedHashMap<>();

    private long bytes;

    public void add(Reply reply) {
        remove(reply.message());
        byMessage.put(reply.message(), reply);
        bytes += reply.heapBytes();
    }

    public @Nullable Reply find(UUID message) {
        return byMessage.get(message);
    }

    public void remove(UUID message) {
        Reply reply = byMessage.remove(message);
        bytes -= reply == null ? 0 : reply.heapBytes();
    }

    /** Removes the replies that are too old, and passes each of them on. */
    public void expire(long now, Consumer<Reply> expired) {
        while (nextExpiry() <= now) {
            Reply oldest = byMessage.values().iterator().next();
            remove(oldest.message());
            expired.accept(oldest);
        }
    }

    public void shift(long millis) {
        byMessage.replaceAll((id, old) ->
                new Reply(id, old.name(), old.caller(), old.token(), old.state(), old.failure(), old.at() + millis));
    }

    /** {@link Long#MAX_VALUE} without replies. */
    public long nextExpiry() {
        long retention = bytes > MAX_BYTES ? MIN_RETENTION_MILLIS : RETENTION_MILLIS;
        return byMessage.isEmpty()
                ? Long.MAX_VALUE
                : byMessage.values().iterator().next().at() + retention;
    }

    public List<Reply> all() {
        return List.copyOf(byMessage.values());
    }

    public long heapBytes() {
        return bytes;
    }
}
