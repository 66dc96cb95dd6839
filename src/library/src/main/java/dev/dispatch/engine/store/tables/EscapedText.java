package dev.dispatch.engine.store.tables;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Escapes the characters that some databases cannot store: NUL and unpaired surrogates. Part of the store's format. */
final class EscapedText {

    private static final Pattern ESCAPE = Pattern.compile("\\\\u(\\p{XDigit}{4})");

    private EscapedText() {}

    /** Null for null. */
    static @Nullable String escape(@Nullable String text) {
        if (text == null) {
            return null;
        }
        StringBuilder escaped = new StringBuilder(text.length());
        text.codePoints().forEach(next -> {
            if (next == 0 || next == '\\' || Character.getType(next) == Character.SURROGATE) {
                escaped.append("\\u").append(HexFormat.of().toHexDigits((char) next));
            } else {
                escaped.appendCodePoint(next);
            }
        });
        return escaped.toString();
    }

    /** Null for null. */
    static @Nullable String unescape(@Nullable String stored) {
        return stored == null
                ? null
                : ESCAPE.matcher(stored)
                        .replaceAll(escape ->
                                Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
    }
}
