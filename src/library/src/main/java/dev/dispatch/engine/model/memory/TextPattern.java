package dev.dispatch.engine.model.memory;

import java.nio.charset.StandardCharsets;

/**
 * Finds a text in UTF-8 by the shift-and algorithm, which is several times as fast as a comparison at each position.
 * Ignores only the case of ASCII letters, so that replicas agree even if their JDKs have different Unicode versions.
 */
public final class TextPattern {
    private final byte[] text;

    /** The algorithm finds so many bytes of the text. The rest is compared. */
    private final int prefixLength;

    /** For each value of a byte, one bit for each position at which the prefix has that byte. */
    private final long[] positions = new long[1 << Byte.SIZE];

    /** The text must not be empty. */
    public TextPattern(String wanted) {
        text = wanted.getBytes(StandardCharsets.UTF_8);
        prefixLength = Math.min(text.length, Long.SIZE);
        for (int index = 0; index < prefixLength; index++) {
            positions[lowerCase(text[index])] |= 1L << index;
        }
        System.arraycopy(positions, 'a', positions, 'A', 'z' - 'a' + 1);
    }

    public boolean occursIn(byte[] utf8) {
        long wholePrefix = 1L << (prefixLength - 1);
        long matched = 0; // bit n says that the last n + 1 bytes equal the start of the text
        int end = utf8.length - (text.length - prefixLength);
        for (int index = 0; index < end; index++) {
            matched = ((matched << 1) | 1) & positions[Byte.toUnsignedInt(utf8[index])];
            if ((matched & wholePrefix) != 0 && restMatches(utf8, index + 1 - prefixLength)) {
                return true;
            }
        }
        return false;
    }

    private boolean restMatches(byte[] utf8, int start) {
        for (int index = prefixLength; index < text.length; index++) {
            if (lowerCase(utf8[start + index]) != lowerCase(text[index])) {
                return false;
            }
        }
        return true;
    }

    private static int lowerCase(byte value) {
        return value >= 'A' && value <= 'Z' ? value - 'A' + 'a' : Byte.toUnsignedInt(value);
    }
}
