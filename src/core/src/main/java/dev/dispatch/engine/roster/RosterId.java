package dev.dispatch.engine.roster;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A roster among those of all kinds, in the order of the primary key of its table. */
public record RosterId(String kind, int key) implements Comparable<RosterId> {
    @Override
    public int compareTo(RosterId other) {
        return kind.equals(other.kind)
                ? Integer.compare(key, other.key)
                : Arrays.compareUnsigned(
                        kind.getBytes(StandardCharsets.UTF_8), other.kind.getBytes(StandardCharsets.UTF_8));
    }
}
