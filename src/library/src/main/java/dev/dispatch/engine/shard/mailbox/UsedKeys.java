package dev.dispatch.engine.shard.mailbox;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The idempotency keys of a shard without a store. Not thread-safe. */
public final class UsedKeys {

    /** The oldest comes first. */
    private final Map<Object, UsedKey> keys = new LinkedHashMap<>();

    private long bytes;

    public void add(UsedKey key) {
        UsedKey before = keys.remove(key.identity());
        keys.put(key.identity(), key);
        bytes += key.heapBytes() - (before == null ? 0 : before.heapBytes());
    }

    public @Nullable UsedKey find(String name, String key) {
        return keys.get(UsedKey.identity(name, key));
    }

    public void remove(String name, String key) {
        UsedKey removed = keys.remove(UsedKey.identity(name, key));
        bytes -= removed == null ? 0 : removed.heapBytes();
    }

    public void removeAll(Set<String> names) {
        all().stream().filter(used -> names.contains(used.name())).forEach(used -> remove(used.name(), used.key()));
    }

    public void expire(long now) {
        while (nextExpiry() <= now) {
            UsedKey oldest = keys.values().iterator().next();
            remove(oldest.name(), oldest.key());
        }
    }

    /** {@link Long#MAX_VALUE} without keys. */
    public long nextExpiry() {
        return keys.isEmpty() ? Long.MAX_VALUE : keys.values().iterator().next().expiresAt();
    }

    public List<UsedKey> all() {
        return List.copyOf(keys.values());
    }

    public long heapBytes() {
        return bytes;
    }
}
