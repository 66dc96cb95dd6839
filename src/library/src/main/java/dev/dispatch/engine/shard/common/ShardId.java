package dev.dispatch.engine.shard.common;

import org.jspecify.annotations.Nullable;

/** Identifies a shard by its kind and its key. Sorts like the primary key in the store. */
public record ShardId(String kind, int key) implements Comparable<ShardId> {
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ShardId id && key == id.key && kind.equals(id.kind);
    }

    /** With the default hash of a record, the shards of kinds with similar names would collide. */
    @Override
    public int hashCode() {
        return kind.hashCode() * 0x9E3779B9 + key;
    }

    @Override
    public int compareTo(ShardId other) {
        return kind.equals(other.kind) ? Integer.compare(key, other.key) : compareCodePoints(kind, other.kind);
    }

    /** Code points sort like their bytes in UTF-8, but the characters of a string do not. */
    private static int compareCodePoints(String one, String other) {
        for (int index = 0; index < Math.min(one.length(), other.length()); index++) {
            if (one.charAt(index) != other.charAt(index)) {
                return Integer.compare(one.codePointAt(index), other.codePointAt(index));
            }
        }
        return Integer.compare(one.length(), other.length());
    }
}
