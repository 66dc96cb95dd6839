package dev.dispatch.engine.shard.query;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds a {@link SearchText} in UTF-8 by the shift-and algorithm. It allocates nothing, because a search reads each
 * state of a kind.
 */
final class Utf8Search implements Predicate<byte[]> {
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    private final List<String> spellings;
    private final boolean resolvesEscapes;

    /** The algorithm finds so many characters of the text. The rest is compared. */
    private final int prefixLength;

    /** The characters of the prefix in all their spellings, sorted. */
    private final int[] characters;

    /** For each of these characters, one bit for each position at which the prefix has it. */
    private final long[] positions;

    private final long[] positionsOfAscii = new long[128];

    /** With {@code resolvesEscapes}, the bytes must be JSON. */
    Utf8Search(List<String> spellings, boolean resolvesEscapes) {
        this.spellings = spellings;
        this.resolvesEscapes = resolvesEscapes;
        prefixLength = Math.min(spellings.size(), Long.SIZE);
        characters = String.join("", spellings.subList(0, prefixLength))
                .codePoints()
                .distinct()
                .sorted()
                .toArray();
        positions = new long[characters.length];
        for (int index = 0; index < prefixLength; index++) {
            long bit = 1L << index;
            spellings.get(index).codePoints().forEach(each -> positions[Arrays.binarySearch(characters, each)] |= bit);
        }
        Arrays.setAll(positionsOfAscii, this::positionsOf);
    }

    private long positionsOf(int character) {
        int index = Arrays.binarySearch(characters, character);
        return index < 0 ? 0 : positions[index];
    }

    @Override
    public boolean test(byte[] utf8) {
        long wholePrefix = 1L << (prefixLength - 1);
        long matched = 0; // bit n says that the last n + 1 characters equal the start of the text
        for (int at = 0; at < utf8.length; ) {
            matched = (matched << 1) | 1;
            if (utf8[at] >= 0 && utf8[at] != '\\') {
                matched &= positionsOfAscii[utf8[at++]];
            } else {
                matched &= positionsOf(characterAt(utf8, at));
                at += lengthAt(utf8, at);
            }
            if ((matched & wholePrefix) != 0 && restMatches(utf8, at)) {
                return true;
            }
        }
        return false;
    }

    private boolean restMatches(byte[] utf8, int start) {
        for (int index = prefixLength, at = start; index < spellings.size(); index++, at += lengthAt(utf8, at)) {
            if (at >= utf8.length || spellings.get(index).indexOf(characterAt(utf8, at)) < 0) {
                return false;
            }
        }
        return true;
    }

    private int lengthAt(byte[] utf8, int at) {
        if (utf8[at] != '\\' || !resolvesEscapes) {
            return Math.max(1, Integer.numberOfLeadingZeros(~utf8[at] << 24)); // the leading ones give the length
        }
        if (!isUnicodeEscape(utf8, at)) {
            // Somebody may have edited a stored state by hand
            return at + 1 < utf8.length && ESCAPES.indexOf(utf8[at + 1]) >= 0 ? 2 : 1;
        }
        boolean isPair = isUnicodeEscape(utf8, at + 6)
                && Character.isSurrogatePair(escapedAt(utf8, at), escapedAt(utf8, at + 6));
        return isPair ? 12 : 6;
    }

    private int characterAt(byte[] utf8, int at) {
        int length = lengthAt(utf8, at);
        if (utf8[at] < 0) {
            int character = utf8[at] & (0x7f >> length);
            for (int next = at + 1; next < at + length; next++) {
                character = (character << 6) | (utf8[next] & 0x3f);
            }
            return character;
        }
        return switch (length) {
            case 1 -> utf8[at];
            case 2 -> ESCAPED.charAt(ESCAPES.indexOf(utf8[at + 1]));
            case 6 -> escapedAt(utf8, at);
            default -> Character.toCodePoint(escapedAt(utf8, at), escapedAt(utf8, at + 6));
        };
    }

    private static boolean isUnicodeEscape(byte[] json, int at) {
        return at + 6 <= json.length && json[at] == '\\' && json[at + 1] == 'u';
    }

    private static char escapedAt(byte[] json, int at) {
        int character = 0;
        for (int digit = 2; digit < 6; digit++) {
            character = 16 * character + Character.digit(json[at + digit], 16);
        }
        return (char) character;
    }
}
