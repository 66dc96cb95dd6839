package dev.dispatch.engine.shard.common;

import java.text.Normalizer;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * The rules for the name of a worker. A name has 1 to 255 code points in NFC, with single spaces between its words. It
 * has no control or format characters, and no unpaired surrogates. There are two exceptions, because emoji and the
 * words of some languages need them: a joiner inside a word, and the tag characters of a flag.
 */
public final class WorkerName {
    /** In code points. The tables in MySQL and MariaDB have the same limit. */
    public static final int MAX_LENGTH = 255;

    /** Spaces of all kinds, tabs, line breaks, and the separators that {@link String#strip} removes. */
    private static final Pattern BLANKS = Pattern.compile("[\\p{IsWhite_Space}\\x1C-\\x1F]+");

    /** The flag of a region such as Scotland: a black flag, the region's code in tag characters, and a cancel tag. */
    private static final String FLAG = "\\x{1F3F4}[\\x{E0030}-\\x{E0039}\\x{E0061}-\\x{E007A}]{3,7}\\x{E007F}";

    /** Matches each invisible character but the joiners. A whole flag matches as group 1, so that its tags can stay. */
    private static final Pattern INVISIBLE =
            Pattern.compile("(" + FLAG + ")|[\\p{Cc}\\p{Cf}\\p{Cs}&&[^\\u200C\\u200D]]");

    /** Matches the joiners next to a space, and all but the last one of a run. */
    private static final Pattern STRAY_JOINERS =
            Pattern.compile("(?<= )[\\u200C\\u200D]+|[\\u200C\\u200D](?=[ \\u200C\\u200D])");

    private WorkerName() {}

    /**
     * Returns a name as it is, if it is valid and in its normal form. A program uses a name as a key, so a silent
     * change could merge two of its keys.
     *
     * @throws IllegalArgumentException otherwise; the message says why
     */
    public static String requireNormal(String name) {
        String normal = normalize(name);
        int length = normal.codePointCount(0, normal.length());
        if (length == 0) {
            throw new IllegalArgumentException("A name must have at least one character that is not white space");
        }
        if (length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "A name has at most " + MAX_LENGTH + " characters, but this one has " + length);
        }
        if (normal.equals(name)) {
            return name;
        }
        // Both forms may look the same
        int[] given = name.codePoints().toArray();
        int place = Math.min(Arrays.mismatch(given, normal.codePoints().toArray()), given.length - 1);
        throw new IllegalArgumentException(
                "This name has U+%3$04X as character %2$d, so it differs from its normal form '%1$s'; Workers.normalize returns that form"
                        .formatted(normal, place + 1, given[place]));
    }

    /**
     * Like {@link #requireNormal}, for a lookup. It refuses only other spaces and accents. Any other invalid name
     * passes, and finds nothing.
     */
    public static String requireUnchanged(String name) {
        return isPlain(name) || normalizePart(name).strip().equals(name) ? name : requireNormal(name);
    }

    /** Returns the normal form of a text, which is a valid name unless it is empty or too long. */
    public static String normalize(String text) {
        // Between two spaces, the joiners at the ends of the text are stray too
        return isPlain(text) ? text : clean(" " + text + " ").strip();
    }

    /**
     * The normal form of a part of a name. It keeps a space at its start or end, where the rest of the name may follow.
     * It also keeps invisible characters, because a bulk change would hit more workers without them.
     */
    public static String normalizePart(String part) {
        // An unpaired surrogate would reach other instances as a question mark
        return Normalizer.normalize(part, Normalizer.Form.NFC)
                .replaceAll("\\p{Zs}+", " ")
                .replaceAll("\\p{Cs}", "\0");
    }

    /** The order matters: a removal can bring two blanks together, or a letter and its accent. */
    private static String clean(String text) {
        String result = BLANKS.matcher(text).replaceAll(" ");
        result = INVISIBLE.matcher(result).replaceAll("$1");
        result = STRAY_JOINERS.matcher(result).replaceAll("");
        result = BLANKS.matcher(result).replaceAll(" ");
        return Normalizer.normalize(result, Normalizer.Form.NFC);
    }

    /**
     * Whether a name has only visible ASCII characters, and single spaces between them. Such a name needs no regular
     * expression.
     */
    private static boolean isPlain(String name) {
        char previous = ' ';
        for (int place = 0; place < name.length(); place++) {
            char next = name.charAt(place);
            if (next < ' ' || next > '~' || (next == ' ' && previous == ' ')) {
                return false;
            }
            previous = next;
        }
        return previous != ' ';
    }
}
