package dev.dispatch.engine.model.roster;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Identifies a roster by its kind and its key. Sorts like the primary key in the store. */
public record RosterId(String kind, int key) implements Comparable<RosterId> {
    @Override
    public int compareTo(RosterId other) {
        return kind.equals(other.kind)
                ? Integer.compare(key, other.key)
                : Arrays.compareUnsigned(
                        kind.getBytes(StandardCharsets.UTF_8), other.kind.getBytes(StandardCharsets.UTF_8));
    }
}
