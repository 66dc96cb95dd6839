package dev.dispatch.engine.model.roster;

import java.text.Normalizer;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The identity of a worker, unique in the cluster: 1 to 255 code points in NFC, with single spaces between words and
 * without control, format, line-separating or unpaired surrogate characters. Joiners between two visible characters are
 * allowed: they are part of emoji and of words in some languages.
 */
public record WorkerName(String value) {
    /** In code points. */
    public static final int MAX_LENGTH = 255;

    /** Matches all kinds of spaces, such as the no-break spaces in text that was copied from a web page. */
    private static final Pattern BLANKS = Pattern.compile("\\p{Zs}+");

    private static final String VISIBLE = "[^\\p{Cc}\\p{Cf}\\p{Cs}\\p{Z}]";

    /** Spaces and visible characters, which a joiner can follow if the next one is visible, too. */
    private static final Pattern ALLOWED =
            Pattern.compile("(?: |" + VISIBLE + "(?:[\\u200C\\u200D](?=" + VISIBLE + "))?)*+");

    /**
     * Trims and normalizes a name.
     *
     * @throws IllegalArgumentException if the name is empty, too long or contains a forbidden character; the message
     *     says which
     */
    public WorkerName {
        value = withSpaces(value);
        int length = value.codePointCount(0, value.length());
        if (length == 0) {
            throw new IllegalArgumentException("A name must have at least one character that is not white space");
        }
        if (length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "A name has at most " + MAX_LENGTH + " characters, but this one has " + length);
        }
        String rest = isPlain(value) ? "" : ALLOWED.matcher(value).replaceFirst("");
        if (!rest.isEmpty()) {
            throw new IllegalArgumentException(
                    "A name has no control, format or line-separating characters, but this one has U+%04X"
                            .formatted(rest.codePointAt(0)));
        }
    }

    /**
     * Returns a name as it is, if it is valid and in its normal form. A program uses a name as a key, so a silent
     * change could merge two of its keys.
     *
     * @throws IllegalArgumentException otherwise; the message has the normal form
     */
    public static String requireNormal(String name) {
        String normal = new WorkerName(name).value();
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
     * Like {@link #requireNormal}, for a lookup. A name that is only too long, for example, passes and finds nothing.
     */
    public static String requireUnchanged(String name) {
        return withSpaces(name).equals(name) ? name : requireNormal(name);
    }

    /**
     * Trims and normalizes a name, without validating it. Keeps inner blanks, because earlier versions allowed any kind
     * of space.
     */
    public static String normalize(String name) {
        return Normalizer.normalize(name.strip(), Normalizer.Form.NFC);
    }

    /** Like {@link #normalize}, with one space for each run of blanks, as in the names of new workers. */
    public static String withSpaces(String name) {
        return isPlain(name)
                ? name
                : BLANKS.matcher(normalize(name)).replaceAll(" ").strip();
    }

    /**
     * The normal form of a part of a name. It keeps a blank at its start or end, where the rest of the name may follow.
     */
    public static String normalizePart(String part) {
        return BLANKS.matcher(Normalizer.normalize(part, Normalizer.Form.NFC)).replaceAll(" ");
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

    /**
     * The names to try in a lookup: first with the given blanks, then with the single spaces that a new worker gets.
     */
    public static Stream<String> spellings(String name) {
        return Stream.of(normalize(name), withSpaces(name)).distinct();
    }

    @Override
    public String toString() {
        return value;
    }
}
