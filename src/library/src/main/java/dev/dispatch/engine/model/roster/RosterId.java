package dev.dispatch.engine.model.roster;

/** Identifies a roster by its kind and its key. Sorts like the primary key in the store. */
public record RosterId(String kind, int key) implements Comparable<RosterId> {
    @Override
    public int compareTo(RosterId other) {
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
