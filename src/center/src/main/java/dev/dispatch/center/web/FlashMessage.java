package dev.dispatch.center.web;

import dev.dispatch.center.superhero.registry.Terminations;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.web.util.UriUtils;

/**
 * A message that the next page shows once. A cookie carries it, because another center may serve that page; it holds a
 * code and a subject instead of text, and the subject is escaped like any other input.
 *
 * @param subject the name or number that the text mentions
 * @param undo the id of the planned termination, if the form planned one
 * @param typed the name that was refused, to be corrected in the form
 * @param leaving the id of the center that is shutting down, if the form shut one down
 */
public record FlashMessage(
        FormResult result,
        String subject,
        @Nullable UUID undo,
        String typed,
        @Nullable UUID leaving) {
    private static final String COOKIE = "flash";
    private static final Duration MAX_AGE = Duration.ofSeconds(30);
    /** In UTF-16 units, which take up to 9 bytes encoded; browsers accept cookies of 4096 bytes. */
    private static final int MAX_LENGTH = 200;

    public FlashMessage(FormResult result, String subject) {
        this(result, subject, null, "");
    }

    public FlashMessage(FormResult result, String subject, @Nullable UUID undo, String typed) {
        this(result, subject, undo, typed, null);
    }

    /** The key of the text in {@code messages.properties}. */
    public String message() {
        return "flash." + result;
    }

    /** The grace period of a termination in seconds. */
    public long grace() {
        return Terminations.GRACE.toSeconds();
    }

    /**
     * A CSS selector that matches as soon as the live page shows that this message is out of date; null if the message
     * stays true.
     */
    public @Nullable String until() {
        if (leaving != null) {
            return "#centers:not(:has(#center-%s:not(.lost)))".formatted(leaving);
        }
        return undo == null ? null : "#undone-" + undo;
    }

    public void send(Cookies cookies) {
        String value = String.join(
                ":",
                result.name(),
                encode(subject),
                Objects.toString(undo, ""),
                encode(typed),
                Objects.toString(leaving, ""));
        cookies.send(COOKIE, value, MAX_AGE);
    }

    /** Returns the message of a request, if it has one, and deletes the cookie. */
    public static @Nullable FlashMessage receive(Cookies cookies) {
        String value = cookies.read(COOKIE);
        if (value == null) {
            return null;
        }
        cookies.delete(COOKIE);
        return parse(value);
    }

    private static @Nullable FlashMessage parse(String value) {
        String[] parts = (value + "::::").split(":", -1);
        try {
            return new FlashMessage(
                    FormResult.valueOf(parts[0]),
                    UriUtils.decode(parts[1], StandardCharsets.UTF_8),
                    parts[2].isEmpty() ? null : UUID.fromString(parts[2]),
                    UriUtils.decode(parts[3], StandardCharsets.UTF_8),
                    parts[4].isEmpty() ? null : UUID.fromString(parts[4]));
        } catch (IllegalArgumentException e) {
            return null; // not written by a center
        }
    }

    private static String encode(String text) {
        int end = Math.min(MAX_LENGTH, text.length());
        boolean splitsPair = end < text.length() && Character.isSurrogatePair(text.charAt(end - 1), text.charAt(end));
        return UriUtils.encode(text.substring(0, splitsPair ? end - 1 : end), StandardCharsets.UTF_8);
    }
}
