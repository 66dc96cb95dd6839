package dev.dispatch.engine.store.tables;

import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites JSON so that PostgreSQL's {@code jsonb} accepts it. U+0000 and unpaired surrogates become U+FFFD. Numbers
 * beyond {@code numeric} become strings, as do words such as NaN.
 *
 * <p>The result is part of the store's format: a load compares it with a stored one.
 */
final class QueryableJson {
    static final char REPLACEMENT = '\uFFFD';

    // The limits of numeric
    private static final int DIGITS_BEFORE_POINT = 131_072;
    private static final int DIGITS_AFTER_POINT = 16_383;

    private static final int ESCAPE_LENGTH = 6;

    private static final Set<String> LITERALS = Set.of("true", "false", "null");
    private static final Pattern NUMBER = Pattern.compile("-?(\\d+)(?:\\.(\\d+))?(?:[eE]([+-]?\\d{1,10}))?");

    private final String json;
    private final StringBuilder result = new StringBuilder(0);

    /** The result has the JSON before this index. */
    private int copied;

    private QueryableJson(String json) {
        this.json = json;
    }

    /** Takes one pass, and returns the same string if nothing must change. */
    static String of(String json) {
        return new QueryableJson(json).rewrite();
    }

    private String rewrite() {
        int at = 0;
        while (at < json.length()) {
            char next = json.charAt(at);
            at = next == '"' ? string(at + 1) : isSeparator(next) ? at + 1 : word(at);
        }
        return copied == 0 ? json : result.append(json, copied, json.length()).toString();
    }

    /** Returns the index after the closing quote. */
    private int string(int start) {
        int at = start;
        while (at < json.length() && json.charAt(at) != '"') {
            at = json.charAt(at) == '\\' ? escape(at) : at + 1;
        }
        return at + 1;
    }

    /** Returns the index after the escape sequence, or after both of a surrogate pair. */
    private int escape(int start) {
        int unit = codeUnit(start);
        if (unit < 0) {
            return start + 2;
        }
        int end = start + ESCAPE_LENGTH;
        if (Character.isSurrogatePair((char) unit, (char) codeUnit(end))) {
            return end + ESCAPE_LENGTH;
        }
        if (unit == 0 || Character.isSurrogate((char) unit)) {
            replace(start, end, String.valueOf(REPLACEMENT));
        }
        return end;
    }

    /** The value of a Unicode escape sequence; -1 if none begins at the index. */
    private int codeUnit(int start) {
        int end = start + ESCAPE_LENGTH;
        boolean isEscape = json.startsWith("\\u", start)
                && end <= json.length()
                && json.substring(start + 2, end).chars().allMatch(HexFormat::isHexDigit);
        return isEscape ? HexFormat.fromHexDigits(json, start + 2, end) : -1;
    }

    /** Returns the index after a number or another word without quotes. */
    private int word(int start) {
        int end = start;
        boolean isPlainNumber = true;
        for (; end < json.length() && !isSeparator(json.charAt(end)); end++) {
            isPlainNumber &= json.charAt(end) <= '9';
        }
        if (!isPlainNumber || end - start > DIGITS_AFTER_POINT) {
            String word = json.substring(start, end);
            if (!LITERALS.contains(word) && !isNumeric(word)) {
                replace(start, end, '"' + word + '"');
            }
        }
        return end;
    }

    private static boolean isSeparator(char character) {
        return switch (character) {
            case '{', '}', '[', ']', ',', ':', '"', ' ', '\t', '\r', '\n' -> true;
            default -> false;
        };
    }

    private static boolean isNumeric(String word) {
        Matcher number = NUMBER.matcher(word);
        if (!number.matches()) {
            return false;
        }
        int fraction = number.group(2) == null ? 0 : number.group(2).length();
        long exponent = number.group(3) == null ? 0 : Long.parseLong(number.group(3));
        return number.group(1).length() + exponent <= DIGITS_BEFORE_POINT && fraction - exponent <= DIGITS_AFTER_POINT;
    }

    private void replace(int start, int end, String replacement) {
        result.append(json, copied, start).append(replacement);
        copied = end;
    }
}
